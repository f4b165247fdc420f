/** The provisioners of a destroy. Each succeeds if it reaches at least one master and fails on none, or if all masters are gone. */
import type { DeployProvisionerInputs } from "../../../../lib/contracts/deploy-provisioners";
import type { Successor } from "../../../../machines/protocol/requests/deploys";
import type { TaskElsewhere } from "../../../../lib/contracts/resource-metadata";
import { LauncherError } from "../../launcher/session";
import { oldFormats } from "../../old-formats";
import { type Machine, type Outcome, wasReplaced } from "../../ssh/machine";
import { report } from "../report";
import { runKind } from "../terraform-run";
import { type Connection, withLaunchers } from "./connection";
import type { Launchers } from "./launchers";
import { requireNewerCommit, signatureOf } from "./release";

export function removeTask(input: DeployProvisionerInputs["remove-task"]): Promise<void> {
  const { root, name, owner } = input;
  const successor = successorOf(name, input.elsewhere);
  const declared = input.declared?.length && runKind() !== "destroy" ? input.declared : undefined;
  return withLaunchers(input, async (connection) => {
    await requireNewerCommit(connection.launchers.results, input);
    await onMasters(connection, {
      what: `stopping ${name}`,
      // A follower that came first would wait for a task that the leader starts again.
      isAtOnce: true,
      async send(launchers, { record }) {
        const params = { name, owner, successor, declared, by: signatureOf(input) };
        const { keptFor, isOutgoing } = await launchers.on(record, "remove-task", params);
        if (isOutgoing)
          report({
            text: `${name} keeps running until the new services are healthy`,
            result: "marked for removal",
          });
        if (keptFor === undefined) return;
        const { stack, isDeployed } = keptFor;
        const fate = isDeployed
          ? `now belongs to the stack ${stack}`
          : `will belong to the stack ${stack} once that is deployed`;
        report({ text: `${name} keeps running; it ${fate}`, result: "moved to another stack" });
      },
      old: oldFormats().oldRemovals.removeTask(root, name, owner, successor),
    });
  });
}

export function successorOf(name: string, elsewhere: readonly TaskElsewhere[]): Successor | undefined {
  const other = elsewhere.find((one) => one.name === name);
  return other && { stack: other.stack, kind: other.isJob ? "job" : "service" };
}

export async function uninstallLauncher(input: DeployProvisionerInputs["uninstall-launcher"]): Promise<void> {
  const { root, owner, declared } = input;
  const { oldRemovals } = oldFormats();
  const tidy = `${oldRemovals.removeUploads(owner)}; rm -rf .cdktf-mesos/launcher; rmdir .cdktf-mesos 2>/dev/null; true`;
  const left: Machine[] = [];
  await withLaunchers(input, (connection) =>
    onMasters(connection, {
      what: "removing the launcher",
      async send(launchers, machine) {
        await launchers.on(machine.record, "uninstall-launcher", { owner, declared });
        left.push(machine);
      },
      old: `${tidy}; ${oldRemovals.uninstallLauncher(root, owner, declared)}`,
    }),
  );
  await Promise.all(left.map((machine) => machine.run(tidy)));
}

export async function drainAgent(input: DeployProvisionerInputs["drain-agent"]): Promise<void> {
  const { root, address } = input;
  const send = (launchers: Launchers, { record }: Machine) =>
    launchers.on(record, "drain-agent", { address });
  await withLaunchers(input, (connection) =>
    onMasters(connection, {
      what: `moving the tasks of ${address}`,
      send,
      old: oldFormats().oldRemovals.drainAgent(root, address),
    }),
  ).catch(({ message }: Error) =>
    report({
      text: `${message}\nits tasks end with the machine, and start elsewhere once Mesos notices that it is gone`,
    }),
  );
}

interface Removal {
  /** The subject of messages. */
  readonly what: string;
  readonly isAtOnce?: boolean;
  send(launchers: Launchers, machine: Machine): Promise<unknown>;
  /** The command for a master without the interface. A destroy needs no migration, so it may have an older format. */
  readonly old: string;
}

type Result = "done" | "failed" | "unreached";

async function onMasters(connection: Connection, removal: Removal): Promise<void> {
  const [{ machines }, { what }] = [connection, removal];
  const runs: Promise<Result>[] = [];
  for (const machine of machines) {
    runs.push(onMaster(connection, machine, removal));
    if (!removal.isAtOnce) await runs.at(-1);
  }
  const results = await Promise.all(runs);
  const unreached = machines.filter((_, index) => results[index] === "unreached");
  const hosts = unreached.map(({ address }) => address).join(" ");
  const reached = machines.length - unreached.length;
  const failed = results.filter((one) => one === "failed").length;
  if (reached === 0 && unreached.every(({ isGone }) => isGone))
    return report({ text: `${what}: skipped, because the masters (${hosts}) do not come back` });
  if (reached === 0)
    throw new Error(
      `${what}: none of the masters (${hosts}) could be reached.\nIs your address in admin_cidrs?\n` +
        "If the machines are gone: set CDKTF_MESOS_FORGET_CLUSTER=true and destroy again.",
    );
  if (unreached.length > 0)
    report({
      text: `${what}: not reached: ${hosts}; their services are still installed and may start again`,
    });
  if (failed > 0) throw new Error(`${what}: failed on ${failed} of ${reached} reached masters, see above`);
}

async function onMaster(
  { launchers, outcomes }: Connection,
  machine: Machine,
  removal: Removal,
): Promise<Result> {
  try {
    await removal.send(launchers, machine);
    return "done";
  } catch (error) {
    if (!(error instanceof LauncherError)) throw error;
    if (error.code === "no-launcher") return resultOf(machine, await machine.run(removal.old));
    const outcome = outcomes.get(machine.record);
    if (outcome?.failure !== undefined) return resultOf(machine, outcome);
    report({ text: error.message });
    return "failed";
  }
}

function resultOf(machine: Machine, outcome: Outcome): Result {
  const { failure, status, stdout } = outcome;
  if (wasReplaced(machine, outcome)) return "done";
  const text = failure?.message ?? stdout.trimEnd();
  if (text !== "") report({ text });
  if (failure !== undefined && failure.kind !== "no-shell") return "unreached";
  return status === 0 ? "done" : "failed";
}
