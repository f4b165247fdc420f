import { Command } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import { operating } from "../../client/cluster/operations";
import {
  declaredReplicas,
  hasCompleted,
  isStopped,
  replicasAmong,
  type ReplicaStatus,
} from "../../client/cluster/replicas";
import { restartOrder } from "../../client/cluster/restart-order";
import { restartReplicas } from "../../client/cluster/restart-replicas";
import { printDependents } from "../../client/cluster/service-control";
import { membersOf, serviceName, serviceNames } from "../../client/cluster/service-names";
import { clusterHelp } from "../command-line/help";
import type { Declarations } from "../deploy/summary/declarations";
import { declarationsOn } from "../deploy/summary/masters";
import { COMMAND, print, warn } from "../../client/terminal/print";
import { exitAtEndSignals } from "../../client/terminal/interrupt";
import { recordChange } from "../../client/cluster/releases/record";

export const command: Command = new Command("restart")
  .description(
    "Restart services, one replica at a time, each once the one before is healthy. " +
      "A stopped or completed service starts if you name it. The services that restart with one follow it. " +
      "Edits of files and variables need a deploy.",
  )
  .argument("[service...]", "or applications (default: all, except those that are stopped or have completed)")
  .option("--no-deps", "leave out the services that restart with them")
  .addHelpText(
    "after",
    clusterHelp("all are healthy again", "a replica did not become healthy, so the rest were not restarted"),
  )
  .action(restart);

async function restart(typed: readonly string[], { deps: withFollowers }: { deps: boolean }): Promise<void> {
  const deployed = await cluster();
  const [all, declarations] = await Promise.all([
    declaredReplicas(deployed),
    declarationsOn(deployed).catch(() => undefined),
  ]);
  const named = typed.filter((name) => membersOf(name, all).length === 0);
  const implied = typed.length === 0 ? all : typed.flatMap((name) => membersOf(name, all));
  const active = implied.filter((replica) => !isStopped(replica) && !hasCompleted(replica));
  const chosen = [...new Set([...named.map((name) => serviceName(name, all)), ...serviceNames([], active)])];
  for (const service of serviceNames([], implied.filter(isStopped)))
    if (!chosen.includes(service)) print(`${service} stays stopped`);
  if (chosen.length === 0)
    print(typed.length === 0 ? "no service runs" : `no service of ${typed.join(" or ")} runs`);
  const order = restartOrder(all, ...chosen).filter((name) => withFollowers || chosen.includes(name));
  mentionFiles(declarations, order);
  if (order.length === 0) return;
  await operating(deployed, { kind: "restart", names: order }, async () => {
    void recordChange(deployed, { action: "restart", names: order });
    exitAtEndSignals(
      "interrupted; a replica that was being restarted starts again, and the rest stay as they are",
    );
    let latest: readonly ReplicaStatus[] | undefined = all;
    for (const [index, next] of order.entries()) {
      if (!chosen.includes(next))
        print(
          `${next} restarts with ${chosen.filter((name) => restartOrder(all, name).includes(next)).join(", ")}`,
        );
      const tasks = replicasAmong(all, next);
      latest = await restartReplicas(deployed, next, tasks, latest);
      if (latest === undefined) {
        if (index + 1 < order.length) warn(`not restarted: ${order.slice(index + 1).join(", ")}`);
        return;
      }
      if (declarations?.get(next)?.restartsOthers ?? true) await printDependents(deployed, next);
    }
  });
}

/** Under Docker, a restart reads mounted files again. Here they are copies, which only a deploy replaces. */
function mentionFiles(declarations: Declarations | undefined, services: readonly string[]): void {
  for (const service of services) {
    const spec = declarations?.get(service)?.spec;
    if ((spec?.container?.archive ?? spec?.uploads) !== undefined)
      warn(
        `${service} keeps the files of its last deploy; if you have edited one, run: npx ${COMMAND} deploy ${service}`,
      );
  }
}
