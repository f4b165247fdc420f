/** Checks what Terraform's state cannot know: whether unchanged services and jobs still run, and whether all have their data. */
import { setTimeout as sleep } from "node:timers/promises";
import { VOLUMES_OUTPUT } from "../../../lib/contracts/terraform-names";
import { clusterOf } from "../../../client/cluster/deployed-cluster";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import type { RemoteRun } from "../../../client/cluster/ssh/run";
import { queryStorageOfMasters, storageFaults } from "../../../client/cluster/volumes/storage-faults";
import { clusterSummaries } from "../../../client/stacks/template";
import { hasStack, readStack, stackFolder } from "../../../client/stacks/stack-files";
import { COMMAND, progress } from "../../../client/terminal/print";
import { printable } from "../../../client/terminal/text";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { outputsIn } from "../deployed-clusters";
import { commandLine, type Invocation } from "../failure";
import type { Session } from "../session";
import { changesOf, resourcesOf, stopsTasks } from "../summary/changes";
import { installedIn, type Task, tasksOf } from "../summary/tasks";
import { fetchRunning } from "./query-masters";
import type { Expected } from "./findings";
import { isWorking, settle } from "./settle";
import { type Advice, type CheckReport, checkReport } from "./report";

/** A stack with the plan that was applied. */
export interface DeployedStack extends Pick<PlannedStack, "name" | "folder" | "template" | "plan"> {
  /** The services and jobs that the command line names; absent if it means all. */
  readonly only?: readonly string[];
}

type Context = Pick<Session, "project" | "all" | "stop"> & Invocation;

/**
 * Names the services and jobs that the user has stopped or rolled back.
 *
 * @throws Error with the commands to run next, if another one does not run as declared, no master manages it, a volume has lost its data, or a disk is full
 */
export async function checkServices(context: Context, stacks: readonly DeployedStack[]): Promise<void> {
  const reports: CheckReport[] = [];
  for (const stack of stacks) reports.push(...(await checkStack(context, stack)));
  const all = (part: keyof CheckReport) => reports.flatMap((one) => one[part]);
  const text = (lines: string[]) =>
    [...new Set(lines)].flatMap((line) => line.split("\n").map(printable)).join("\n");
  if (all("notes").length > 0) progress(`\n${text(all("notes"))}`);
  if (all("problems").length === 0) return;
  // a deploy that several causes need comes after all of their fixes
  const next = all("next").filter((line, index, lines) => lines.lastIndexOf(line) === index);
  throw new Error(
    [
      "Terraform has nothing left to change, but the check of the cluster has failed",
      text(all("problems")),
      text(["Next:", ...next.map((line) => `  ${line}`)]),
    ].join("\n\n"),
  );
}

async function checkStack(context: Context, stack: DeployedStack): Promise<CheckReport[]> {
  const { signal } = context.stop;
  const [unchanged, declared] = [unchangedIn(stack), unchangedIn({ ...stack, plan: undefined })];
  const hasVolumes = Object.keys(stack.template.output ?? {}).some((key) => key.startsWith(VOLUMES_OUTPUT));
  if (declared.length === 0 && !hasVolumes) return [];
  const all = await outputsIn(stack.folder, signal);
  const outputs = ownOutputs(all);
  const reports: CheckReport[] = [];
  for (const output of outputs) {
    // Resources know their cluster only by its name.
    if (outputs.filter(({ name }) => name === output.name).length > 1) continue;
    const [expected = [], own = []] = [unchanged, declared].map((some) =>
      some.filter(({ cluster }) => cluster === output.name),
    );
    const found = clusterOf(output, stack.folder, stack.only ? {} : all);
    if (own.length === 0 && !found.volumes) continue;
    const cluster = await withKeyAgents(found);
    const advice = adviceFor(context, stack.name, output.name);
    let storage: RemoteRun[] = [];
    const query = async () => {
      const both = await Promise.all([fetchRunning(cluster), queryStorageOfMasters(cluster)]);
      storage = both[1];
      return both[0];
    };
    const outcome =
      expected.length === 0
        ? undefined
        : await settle(expected, {
            query,
            now: () => performance.now() / 1000,
            sleep: (seconds) => sleep(seconds * 1000, undefined, { signal }),
            report: (awaited) => progress(`${stack.name}: waiting for ${awaited}`),
          });
    const { replicas } = (outcome?.responses ?? (await query())).find(isWorking) ?? {};
    const names = own.map(({ name }) => name);
    const problems = replicas ? await storageFaults(cluster, replicas, names, storage) : [];
    // Ctrl-C also ends ssh
    signal.throwIfAborted();
    if (problems.length > 0) reports.push({ notes: [], problems, next: [advice.command("status")] });
    if (outcome) reports.push(checkReport(outcome, advice));
  }
  return reports;
}

/** The services and jobs that a deploy is about, without those that it has installed and waited for. */
export function unchangedIn({
  template,
  plan = {},
  only,
}: Omit<DeployedStack, "name" | "folder">): (Expected & { cluster?: string })[] {
  const resources = resourcesOf(template);
  const installed = installedIn(changesOf(plan, template));
  const managed = new Set(resources.filter(stopsTasks).map(({ cluster }) => cluster));
  const expected = ({ name, resource, spec }: Task) => {
    const { address, cluster, block } = resource;
    // An override of `count` may have left it out.
    if (installed.has(address) || !managed.has(cluster) || block?.count !== undefined) return [];
    const { isJob = false, startTimeoutSec } = resource.metadata.installs ?? {};
    const builtImage = /^cdktf-mesos\.local\/.*:[0-9a-f]{16}$/.exec(spec.image ?? "")?.[0];
    return { name, cluster, isJob, builtImage, startTimeoutSec };
  };
  const { all } = tasksOf(resources);
  return all.filter(({ name }) => only?.includes(name) ?? true).flatMap(expected);
}

function adviceFor({ project, all, names, options }: Context, stack: string, cluster = ""): Advice {
  const folders = all.map(({ name }) => stackFolder(project, name)).filter(hasStack);
  const clusters = folders.flatMap((folder) => clusterSummaries(readStack(folder))).map(([, one]) => one);
  const hasSeveral = clusters.some(({ name }) => name !== cluster);
  const unique = (service: string) =>
    hasSeveral || all.some(({ name }) => name === service) ? `${stack}/${service}` : service;
  return {
    command: (args) => `npx ${COMMAND}${hasSeveral ? ` --cluster ${shellWord(cluster)}` : ""} ${args}`,
    deploy: (flag, services) =>
      commandLine(
        services?.map(unique) ?? names,
        { ...options, flags: [], ...(flag && { [flag]: true }) },
        "deploy",
      ),
    ownsMachines: clusters.some(({ name, isImported }) => name === cluster && !isImported),
  };
}
