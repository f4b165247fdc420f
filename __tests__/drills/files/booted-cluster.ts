import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as path from "node:path";
import type { NodeRole } from "../../../lib/machine/setup/machine-files";
import type { Lab, LabCommandResult, LabMachine } from "../../../simulation/lab";
import { storeLogs } from "../../../simulation/lab/machine-logs";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { nodeSettings } from "../../../simulation/rehearsal/mesos/node-settings";
import { readSynthesized } from "../../../client/stacks/stack-files";
import { type UserDataFile, userDataFiles } from "../../../client/stacks/user-data";
import { createInstance } from "../create-instance";
import { secretLines } from "../secret-lines";
import { fileArguments, RECEIVE_FILES } from "../receive-files";
import { type InstanceTemplate, synthesizedMachines } from "../synthesized-user-data";

/** A machine of a cluster, with its role and the files it boots with. */
export interface ClusterNode {
  readonly role: NodeRole;
  readonly machine: LabMachine;
  /** Files from its user-data. */
  readonly files: readonly UserDataFile[];
}

/** A synthesized instance. */
interface Instance {
  readonly role: NodeRole;
  readonly userData: string;
}

/** Subnets, and the address of the first machine in each. */
const PLACES = {
  master: { subnet: "subnet-1", range: "10.0.0.0/28", first: "10.0.0.4" },
  agent: { subnet: "subnet-2", range: "10.0.16.0/20", first: "10.0.16.4" },
} as const;

const JOIN_SEC = 900;

/**
 * Boots one master and two agents with the user-data of a synth, and gives them their secrets as `Join` does, without Terraform.
 *
 * @param source folder of the cdktf project
 * @throws Error when a machine does not become a node; its logs are kept
 */
export async function bootCluster(place: LabPlace, source: string): Promise<readonly ClusterNode[]> {
  const { lab } = place;
  for (const { subnet, range } of Object.values(PLACES)) {
    await lab.hooks.created?.("aws_subnet", { id: subnet, cidr_block: range });
  }
  const nodes = await Promise.all(
    synthesize(place, source).map((instance, index) => boot(lab, instance, index)),
  );
  const secret = randomBytes(32).toString("hex");
  await Promise.all(nodes.map((node) => join(node, secrets(node.role, secret), source)));
  return nodes;
}

/** Runs a bash script on a node. */
export function bash({ machine }: ClusterNode, script: string, ...args: string[]): Promise<LabCommandResult> {
  return machine.run(["/bin/bash", "-c", script, "bash", ...args]);
}

/** The stack's instances with their user-data, the master first. */
function synthesize({ directory, standIns }: LabPlace, source: string): readonly Instance[] {
  const out = path.join(directory, "cdktf.out");
  execFileSync(process.execPath, ["--require", "tsx/cjs", "main.ts"], {
    cwd: source,
    env: {
      PATH: process.env.PATH,
      CDKTF_OUTDIR: out,
      CDKTF_CONTEXT_JSON: JSON.stringify({ artifacts: standIns.routes }),
      CDKTF_MESOS_MASTER_COUNT: "1",
      CDKTF_MESOS_AGENT_COUNT: "2",
    },
  });
  const stack = readSynthesized<InstanceTemplate>(path.join(out, "stacks/mesos/cdk.tf.json"));
  return synthesizedMachines(stack)
    .map((instance) => ({
      ...instance,
      role: nodeSettings(userDataFiles(instance.userData))?.roles[0] ?? "agent",
    }))
    .sort((one, other) => (one.role < other.role ? 1 : -1));
}

async function boot(lab: Lab, { role, userData }: Instance, index: number): Promise<ClusterNode> {
  const { subnet, first } = PLACES[role];
  const id = `i-${String(index).padStart(17, "0")}`;
  const octets = first.split(".").map(Number);
  const address = [...octets.slice(0, 3), (octets[3] as number) + index].join(".");
  const name = `${role}-${index}`;
  const machine = await createInstance(lab, { id, name, role, address, subnetId: subnet, userData });
  return { role, machine, files: userDataFiles(userData) };
}

/** Lines with the secrets for a node. */
function secrets(role: NodeRole, secret: string): string {
  const auth = Buffer.from(JSON.stringify({ auths: {} })).toString("base64");
  return [...secretLines(role, secret), ...(role === "agent" ? [`REGISTRY_AUTH_JSON="${auth}"`] : [])].join(
    "\n",
  );
}

/**
 * Gives a machine its secrets once it has booted, and waits until it is a node.
 *
 * @param handed lines with its secrets
 * @throws Error when it does not become one; its logs are kept below `source`
 */
export async function join(node: ClusterNode, handed: string, source: string): Promise<void> {
  const script = `
    set -e
    timeout ${JOIN_SEC} cloud-init status --wait >/dev/null || [ $? -ne 1 ]
    ${RECEIVE_FILES}
    umask 077
    printf '%s\\n' "$1" >/run/join.env
    cp /run/join.env /run/handed.env
    /opt/cdktf-mesos/bin/join-node /run/join.env
    /opt/cdktf-mesos/bin/node-status --wait ${JOIN_SEC}`;
  const { code, stdout, stderr } = await bash(node, script, handed, ...fileArguments(node.role));
  if (code === 0) return;
  await storeLogs(node.machine, path.join(source, ".lab/logs/files", node.machine.id));
  throw new Error(`lab: machine ${node.machine.id} must become a node, got ${stdout}${stderr}`);
}
