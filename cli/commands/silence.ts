import { Command, Option } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { jobNames } from "../../client/cluster/jobs";
import { alertmanagerOf } from "../../client/cluster/monitoring/alertmanager";
import { ALL, endSilences, silence } from "../../client/cluster/monitoring/silences";
import { declaredReplicas } from "../../client/cluster/replicas";
import { fullName } from "../../client/cluster/service-names";
import { CLUSTER_HELP } from "../command-line/help";
import { parser } from "../command-line/parsers";
import { readDuration } from "../../client/terminal/past-time";
import { isInScope } from "../../client/cluster/environment-scope";
import { PRODUCTION } from "../../lib/contracts/environment-format";
import { print } from "../../client/terminal/print";
import { userName } from "../../client/terminal/user-name";

const duration = parser("a length of time, like 30m, 2h or 7d", (text) => readDuration(text) || undefined);

export const command: Command = new Command("silence")
  .description("Send no messages about something for a time. The monitoring page still shows its alerts.")
  .argument(
    "<what>",
    `a service, machine address, volume, route or job; an alert, like DiskFillsUp; or ${ALL}`,
  )
  .addOption(new Option("--for <time>", "like 30m, 2h or 7d").argParser(duration).default(3_600, "1h"))
  .addOption(new Option("--end", "end the silence instead").conflicts("for"))
  .addHelpText("after", CLUSTER_HELP)
  .action(async (typed: string, options: { for: number; end?: boolean }) => {
    const deployed = await cluster();
    const request = alertmanagerOf(deployed);
    const what = await subjectOf(deployed, typed);
    const { chosen = PRODUCTION } = deployed.scope ?? {};
    if (chosen !== PRODUCTION && !isInScope(deployed, what))
      throw new Error(
        `${chosen} shares production's monitoring, so name one of its own services, jobs or volumes`,
      );
    if (!options.end) print(silence(request, { what, seconds: options.for, by: userName() }));
    else if (endSilences(request, what) === 0) print(`${what} was not silenced`);
    else print(`the silence of ${what} has ended`);
  });

/** The full name, if this is the short name of a service, job or volume. */
async function subjectOf(deployed: DeployedCluster, typed: string): Promise<string> {
  if (typed === ALL || !/^[a-z][\w-]*$/.test(typed)) return typed;
  // You may want a silence because the masters are down.
  const replicas = await declaredReplicas(deployed).catch(() => undefined);
  if (replicas === undefined) return typed;
  const volumes = deployed.volumes?.map(({ name }) => name) ?? [];
  return fullName(typed, [...replicas, ...(await jobNames(deployed)), ...volumes]) ?? typed;
}
