import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { skipSynthOption } from "../command-line/deploy-options";
import { type Cluster, clustersOf, readStacks, stacksBeside, usesPolicies } from "../inspect/clusters";
import * as analysis from "../inspect/reach";
import { fullName } from "../../client/cluster/service-names";
import { synthesizeFor, type SynthOptions } from "../../client/stacks/current-stacks";
import { outputFolder, readStack, stackFolder, stackNames } from "../../client/stacks/stack-files";
import { COMMAND, print } from "../../client/terminal/print";

interface ReachOptions {
  readonly tasks?: boolean;
  readonly from?: string;
  readonly to?: analysis.Target;
}

const HELP = `
On AWS, it first reads the security groups, routes and public addresses of the synthesized stack. Where the stack does not
define them, as with the routes of an existing subnet, it assumes that everything is open. It does not check which programs
listen on the machines.

On AWS and on your own hosts, it lists each way from outside to a task, in a plan's words:
  web: route shop.example.com/admin to its port 8000: open to EVERYONE (0.0.0.0/0), with a password
  db: published port tcp 5432: open to 203.0.113.0/24
Networks in a Terraform variable appear by its name. Only a plan knows their values.

If the stack's cluster has protected tasks, it then lists the rules that a deploy sends for them:
  task web > task db: tcp 5432                a link
  network blog/back <> task blog-db: all      the tasks of a network reach each other on all ports
  task web > machines: tcp 80, 443            clusterAccess
  task cache: not protected                   or "only reports"; others need no link to it, except to hostPorts and the monitoring
Routers, health checks, connect and run reach every task, and every task reaches DNS.

Both lists cover all stacks of one environment: production, or the one in CDKTF_MESOS_ENVIRONMENT.

With --tasks, --from or --to, it shows only tasks, writes no file, and needs no folder. --from and --to together answer
whether a connection is allowed, why, and what to add. Without a port, you get an answer for each port of the task.
--from outside asks for the ways from outside the cluster, and --to alone lists them too.

The output is sorted, so that you can compare it with that of a later synth.

Exit codes:
  0  the list was printed, or the connection passes on at least one port
  1  a rule allows traffic that the security group at the other end blocks, the connection is dropped, or the stack could
     not be read

Examples:
  $ npx ${COMMAND} reach cdktf.out/stacks/mesos | diff expected.txt -
  $ npx ${COMMAND} reach --from web --to db
  $ npx ${COMMAND} reach --from web --to machines:443
  $ npx ${COMMAND} reach --from outside --to db:5432
  $ npx ${COMMAND} reach --to db`;

export const command: Command = new Command("reach")
  .description("List who can reach whom in a stack, and draw it in reachability.md in the stack's folder.")
  .argument(
    "[folder]",
    "folder of the stack, with its cdk.tf.json (default: that of the only stack, or of mesos)",
  )
  .option("--tasks", "list only what is allowed between tasks")
  .option("--from <task>", "only connections that this task or job opens, or those from outside")
  .option(
    "--to <task>",
    "only connections to this task; with --from also like db:5432, dns:53/udp or machines:443",
    target,
  )
  .addOption(skipSynthOption())
  .addHelpText("after", HELP)
  .action((folder: string | undefined, { skipSynth, ...options }: ReachOptions & SynthOptions) => {
    synthesizeFor(folder, { skipSynth });
    if (Object.keys(options).length === 0) reach(folder ?? defaultFolder());
    else reachTasks(folder, options);
  });

function target(text: string): analysis.Target {
  const [, name, digits, protocol] = /^([^:/]+)(?::(\d+)(?:\/(tcp|udp))?)?$/.exec(text) ?? [];
  const port = digits === undefined ? undefined : Number(digits);
  if (name === undefined || port === 0 || (port ?? 1) > 65_535)
    throw new InvalidArgumentError("It must be like db, db:5432 or dns:53/udp, with a port from 1 to 65535.");
  return { name, port, protocol: protocol === "udp" ? "udp" : "tcp" };
}

function defaultFolder(): string {
  const names = stackNames(".");
  if (names.length > 1 && !names.includes("mesos"))
    throw new Error(`name the folder of a stack: ${names.map((name) => stackFolder(".", name)).join(", ")}`);
  return stackFolder(".", names.length === 1 ? (names[0] as string) : "mesos");
}

function reach(folder: string): void {
  const template = readStack(folder);
  const reaches = analysis.reachability(template);
  const lines = clustersIn(folder).flatMap((cluster) => [
    ...analysis.wayLines(cluster),
    ...(usesPolicies(cluster.members) ? analysis.taskLines(cluster) : []),
  ]);
  writeFileSync(join(folder, "reachability.md"), `${analysis.reachPage(reaches, lines)}\n`);
  [...reaches.map(analysis.reachText), ...lines].forEach(print);
  const halfOpen = analysis.halfOpenRules(template);
  if (halfOpen.length > 0) throw new Error(halfOpen.join("\n"));
}

function reachTasks(folder: string | undefined, typed: ReachOptions): void {
  const all = clustersIn(folder).filter(({ members }) => members.length > 0);
  if (all.length === 0) throw new Error(`there are no tasks in ${folder ?? "the stacks of this project"}`);
  const known = all.flatMap(({ members }) =>
    members.map(({ name, task }) => ({ service: name, application: task?.application })),
  );
  const full = (name: string) =>
    [analysis.OUTSIDE, analysis.MACHINES].includes(name) ? name : (fullName(name, known) ?? name);
  const [from, to] = [typed.from && full(typed.from), typed.to && { ...typed.to, name: full(typed.to.name) }];
  // A task with that name comes first.
  const isOutside =
    from === analysis.OUTSIDE && !all.some(({ members }) => members.some(({ name }) => name === from));
  const clusters = analysis.clustersWith(all, [isOutside ? [] : (from ?? []), to?.name ?? []].flat());
  if (from === undefined || to === undefined) {
    if (to?.port !== undefined)
      throw new Error("--to takes a port only with --from; add that, or leave out the port");
    const linesOf = (cluster: Cluster) => [
      ...(isOutside || to !== undefined ? analysis.wayLines(cluster, to?.name) : []),
      ...(isOutside ? [] : analysis.taskLines(cluster, { from, to: to?.name })),
    ];
    return clusters.flatMap(linesOf).forEach(print);
  }
  for (const cluster of clusters) {
    const results = isOutside
      ? analysis.resultsFromOutside(cluster, to)
      : analysis.resultsFromTask(cluster, from, to);
    if (clusters.length > 1) print(`cluster ${cluster.name}:`);
    results.flatMap(({ lines }) => lines).forEach(print);
    if (results.every(({ outcome }) => outcome === "dropped")) process.exitCode = 1;
  }
}

/** The clusters of the stack in a folder, or of the whole project, each with the tasks of all stacks. */
function clustersIn(folder?: string): Cluster[] {
  if (folder === undefined) return clustersOf(readStacks(outputFolder("."), []));
  const { own, all } = stacksBeside(folder);
  return clustersOf(all).filter(({ stacks }) => stacks.includes(own));
}
