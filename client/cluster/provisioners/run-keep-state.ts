/** Runs `keep-state` for a provisioner, and explains its refusals. */
import * as path from "node:path";
import type { Machine, Outcome, RunOptions } from "../ssh/machine";
import { knownHostsOf } from "../ssh/ssh-args";
import { type KeepStateResponse, responsesIn, keepStateCall } from "../state-copy/keep-state";

const DEPLOY = "npx cdktf-mesos deploy";
const SHARE =
  'To run a second project on it, replace HostCluster by MesosCluster.fromProject(stack, "Mesos", "../FIRST-PROJECT").';

/** Whether the command cdktf-mesos runs Terraform, and takes care of the masters' copy. */
export function isGuarded(): boolean {
  return Boolean(process.env.CDKTF_MESOS_STATE_GUARDED);
}

export interface KeepStateRequest extends Pick<RunOptions, "isQuiet" | "failsIfRefused"> {
  readonly cluster: string;
  /** The action and its arguments. */
  readonly args: readonly string[];
  readonly data?: string;
}

/** It records no host key, because the master may still be booting. */
export async function runKeepState(
  master: Machine,
  scratch: string,
  { cluster, args, data, ...options }: KeepStateRequest,
): Promise<Outcome & { readonly response?: KeepStateResponse }> {
  const { command, input } = keepStateCall(cluster, args, data);
  const knownHosts = knownHostsOf(master.route.machine, path.join(scratch, `keys-${master.record}`));
  const outcome = await master.run(command, { failsIfRefused: true, ...options, input, knownHosts });
  return { ...outcome, response: responsesIn(outcome.stdout)[0] };
}

/** The error for a response with which `keep-state` refuses. */
export function stateRefusal(
  response: KeepStateResponse,
  cluster: string,
  state?: { stack: string; file: string },
): Error {
  const { kind, who, seconds, cluster: other }: Partial<Record<string, string>> = response;
  const copied = `If you copy the newer state here yourself, also delete ${state?.file}.refused`;
  const lines: Partial<Record<KeepStateResponse["kind"], string[]>> = {
    stateless: [
      `the cluster ${cluster} is running already, and this folder does not have its state; the cluster was not changed.`,
      ...(isGuarded() ? [] : [`To fetch the state from the masters, run: ${DEPLOY}`]),
      `The masters get their first copy when you run ${DEPLOY} in the folder that has deployed the cluster. If that is lost, see docs/second-computer.md.`,
      SHARE,
    ],
    foreign: [`this host belongs to the cluster ${other}, and was not changed. ${SHARE}`],
    passwords: [
      `the cluster ${cluster} has other passwords than this deploy, because the SSH key or 'clusterSecret' differs; none were sent.`,
      `To fetch its secret from the masters, run: ${DEPLOY}`,
      "If that stops here too, use the earlier key or 'clusterSecret', or run: npx cdktf-mesos change-passwords",
    ],
    older: [
      `the state of ${state?.stack} is older than the masters' copy; the cluster was not changed. To fetch the copy, run: ${DEPLOY}`,
      copied,
    ],
    outdated: [
      `the state of ${state?.stack} is outdated, because ${who} has changed the cluster from another folder.`,
      `Run npx cdktf-mesos status there, or deploy if it was interrupted; that uploads the new state. Then run here: ${DEPLOY}`,
      copied,
    ],
    locked: [
      `the cluster ${cluster} is locked by ${who}; if that command was killed, the lock expires in ${seconds} s. Afterwards, run: ${DEPLOY}`,
    ],
  };
  return new Error(lines[response.kind]?.join("\n") ?? `a master of ${cluster} has refused: ${kind}`);
}
