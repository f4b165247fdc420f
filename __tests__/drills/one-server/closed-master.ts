import { DNS_PORT, MASTER_PORTS } from "../../../lib/contracts/ports";
import { inGroupOf, inNetworkOf, runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { PROBES } from "./declared";
import type { ServerStack } from "./server-stack";

/** Prints those of its arguments, each `ADDRESS/PORT`, that accept a connection. */
const CONNECT = `for one; do timeout 10 bash -c 'exec 3<>"/dev/tcp/$1"' bash "$one" 2>/dev/null && echo "$one" & done; wait`;

const ADDRESSES = `ip -oneline address | sed -En '/scope link/d; s,.* inet6? ([^/]+)/.*,\\1,p'`;

/** Prints the ports on which the units of a master listen, so that one which the table lacks is tried too. */
const LISTENERS = `ss -H -ltn --cgroup | grep -E '(zookeeper|mesos-(master|launcher|certificates)).service' | sed -E 's/^([^ ]+ +){3}[^ ]+:([0-9]+) .*/\\2/'`;

/** @throws Error if a task reaches a port of the master at any address of its machine, or sees its files or processes */
export async function checkClosedMaster(stack: ServerStack): Promise<void> {
  const { machine: server } = stack.server;
  const lines = async (script: string, ...args: string[]) =>
    (await runScript(server, script, ...args)).trim().split("\n");
  const ports = [...new Set([...MASTER_PORTS.map(String), ...(await lines(LISTENERS))])];
  const all = (await lines(ADDRESSES)).flatMap((address) => ports.map((port) => `${address}/${port}`));
  const open = await lines(CONNECT, ...all);
  requireText("the ports that the machine itself reaches", open.join(), /\/5050/);
  await Promise.all(
    PROBES.map(async (name) => {
      const { machine, id } = await stack.cluster.taskOf(name);
      // This one shows that the task can connect at all.
      const allowed = `${machine.address}/${DNS_PORT}`;
      const enter = name === "on-host" ? inGroupOf : inNetworkOf;
      const { stdout } = await enter(machine, id, "bash", "-c", CONNECT, "bash", allowed, ...open);
      requireText(`the ports that ${name} reaches`, stdout.trim(), allowed);
    }),
  );
  requireText("the output of the job", await stack.run(["run", "look"]), /visible: \[\]/);
}
