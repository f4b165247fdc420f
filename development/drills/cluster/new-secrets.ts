import { randomBytes } from "node:crypto";
import type { NodeRole } from "../../../lib/mesos/node/node-files";
import type { LabMachine } from "../../../tools/simulation/lab/machine";
import { secretLines } from "../secret-lines";
import { bash, type LabCluster, runScript } from "../lab-cluster";

/** Runs a command of the launcher for each of its services. */
const FOR_SERVICES = `
set -euo pipefail
cd /opt/cdktf-mesos/launcher
ls tasks | sed -n 's/-1[.]wanted$//p' | xargs --no-run-if-empty --max-args=1 --max-procs=20 "bin/$1"`;

/**
 * Stops Mesos and deletes ZooKeeper's data, as in docs/operations.md: only the old password can read the data, and none of it
 * must be kept.
 */
const STOP = "systemctl stop mesos-master zookeeper && rm -r /var/lib/zookeeper/version-2";

/** Gives a machine its secrets, as Terraform does. */
const JOIN = `
umask 077
cat >/run/join.env
/opt/cdktf-mesos/bin/join-node /run/join.env
/opt/cdktf-mesos/bin/node-status --wait 120`;

/**
 * Gives a running cluster the passwords of another cluster secret, and starts its services again.
 *
 * @param options whether Mesos uses TLS from then on
 * @param joined checks to run before the services start
 */
export async function giveNewSecrets(
  cluster: LabCluster,
  options: { readonly tls: boolean },
  joined: () => Promise<void>,
): Promise<void> {
  const { masters, agents } = cluster;
  const secret = randomBytes(32).toString("hex");
  cluster.deployEnv = { TF_VAR_cluster_secret: secret, CDKTF_MESOS_TLS: String(options.tls) };
  const join = (role: NodeRole) => (machine: LabMachine) =>
    joinAgain(machine, secretLines(role, secret, options));
  const onMasters = (script: string, ...args: string[]) =>
    Promise.all(masters.map((master) => runScript(master, script, ...args)));
  // Tasks would keep the old settings for TLS.
  await onMasters(FOR_SERVICES, "pause-service");
  await onMasters(STOP);
  await Promise.all(masters.map(join("master")));
  await Promise.all(agents.map(join("agent")));
  await joined();
  await onMasters(FOR_SERVICES, "resume-service");
}

async function joinAgain(machine: LabMachine, lines: readonly string[]): Promise<void> {
  const handed = lines.map((line) => `${line}\n`).join("");
  const { code, stdout, stderr } = await bash(machine, `printf %s "$1" | { ${JOIN}\n}`, handed);
  if (code !== 0) throw new Error(`${machine.address} must join again, got ${stdout}${stderr}`);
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
