import { bash, type LabCluster } from "../lab-cluster";

/** @throws Error with its output, if the command `change-passwords` fails */
export async function changePasswords(
  { project, deployEnv: env }: LabCluster,
  ...args: string[]
): Promise<void> {
  if (project === undefined) throw new Error("this drill needs the project that has deployed the cluster");
  const { code, output } = await project.cdktfMesos(["change-passwords", "--auto-approve", ...args], { env });
  if (code !== 0) throw new Error(`change-passwords must succeed, got exit code ${code}:\n${output}`);
}

/**
 * Checks with which HTTP status Mesos answers on every machine of a cluster, when asked from that machine.
 *
 * @param options content of a configuration file for curl
 * @throws Error when the status is another one; 000 means that curl got no HTTP answer
 */
export async function mesosAnswers(
  { masters, agents }: LabCluster,
  expected: string,
  options: string,
): Promise<void> {
  const ask = 'curl -s -o /dev/null -w "%{http_code}" --config <(printf %s "$2") "$1/flags"';
  for (const [machine, port] of [
    ...masters.map((master) => [master, 5050] as const),
    ...agents.map((agent) => [agent, 5051] as const),
  ]) {
    const url = `${machine.address}:${port}`;
    const { stdout } = await bash(machine, ask, url, options);
    if (stdout !== expected) throw new Error(`${url} must answer ${expected}, got ${stdout}`);
  }
}
