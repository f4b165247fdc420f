/**
 * Writes the line with which ZooKeeper's C client in Mesos reports each delay, on a busy machine several times a minute. It goes to
 * standard error, between the lines of Mesos.
 */
export function reportDelay(): void {
  const time = new Date().toISOString().replace("T", " ").replace(".", ",").replace("Z", "");
  const line = `${time}:${process.pid}(0x7f1b2c3d4700):ZOO_WARN@zookeeper_interest@1597: Exceeded deadline by 15ms`;
  process.stderr.write(`${line}\n`);
}
