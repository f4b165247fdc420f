/** The recorded clusters of releases as the migration meets them: with today's stacks of their programs, and the answers of their machines. */
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { App } from "cdktf";
import { ModuleKind, transpileModule } from "typescript";
import { type OldStack } from "../../../cli/migration/facts";
import * as library from "../../../lib";
import { HostsStack, MesosStack, readContext, SockShopStack, StateLocation } from "../../../lib/app";
import type { ClusterPlan } from "../../../cli/migration/plan";
import { type Measure, planSurveyed, type Surveyed } from "../../../cli/migration/plan-surveyed";
import type { Survey } from "../../../cli/migration/read-facts";
import type { Files } from "../../../cli/migration/read-tasks";
import { clusterSummaries } from "../../../client/stacks/template";
import { readStack } from "../../../client/stacks/stack-files";
import { recordedCluster, type RecordedCluster, type RecordedMachine } from "../../fixtures/releases";

/** A recorded cluster after its project has got today's library. */
export interface Upgraded extends Surveyed {
  readonly survey: Survey;
}

/** Edits of a project. */
export interface Edits {
  readonly files?: Readonly<Record<string, (text: string) => string>>;
  /** For the shop, in place of the recorded variables. */
  readonly env?: Readonly<Record<string, string>>;
}

interface MesosTask {
  readonly id: string;
  readonly state: string;
  readonly container: { readonly mesos: { readonly image: { readonly docker: { readonly name: string } } } };
}

/** The `VOLUME` of the real images. */
const VOLUMES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/box:/, ["/shared"]],
  [/mongo:|user-db:/, ["/data/configdb", "/data/db"]],
  [/catalogue-db:/, ["/var/lib/mysql"]],
  [/redis:/, ["/data"]],
  [/rabbitmq:/, ["/var/lib/rabbitmq"]],
  [/prometheus-linux/, ["/prometheus"]],
  [/edge-router:/, ["/tmp"]],
];

/** Each folder has 48 MiB, and each agent 10 GiB free. */
export const measure: Measure = (_, folders) =>
  Promise.resolve([...folders.map(() => 48 * 1024), 10 * 2 ** 20]);

/** The upgrade step of the changelog is applied: `defaultsVersion` is deleted. */
export function upgraded(id: string, edits: Edits = {}): Upgraded {
  const recorded = recordedCluster(id);
  const folder = fs.mkdtempSync(join(tmpdir(), "migration-"));
  folders.push(folder);
  const outdir = join(folder, "cdktf.out");
  if (recorded.project["main.ts"] === undefined) synthesizeShop(recorded, folder, edits);
  else synthesizeProgram(recorded, folder, edits);
  const stacks = recorded.stacks.map((name): OldStack => {
    const stack = join(outdir, "stacks", name);
    return { name, folder: stack, template: readStack(stack), state: recorded.states[name] ?? {} };
  });
  const name = clusterSummaries(firstOf(stacks).template)[0]?.[1].name ?? "";
  return { name, isOwn: true, stacks, survey: surveyOf(recorded) };
}

/** The plan for a cluster on which no migration has begun. */
export function planOf(cluster: Upgraded, sizes = measure): Promise<ClusterPlan> {
  return planSurveyed(cluster, cluster.survey, sizes);
}

/** The same cluster with other files on all masters, or on all agents. */
export function withFiles(cluster: Upgraded, role: keyof Survey, change: (files: Files) => Files): Upgraded {
  const changed = new Map([...cluster.survey[role]].map(([host, files]) => [host, change(files)]));
  return { ...cluster, survey: { ...cluster.survey, [role]: changed } };
}

/** @throws Error if the list is empty */
export function firstOf<T>([first]: readonly T[]): T {
  if (first === undefined) throw new Error("the list is empty");
  return first;
}

const folders: string[] = [];
afterAll(() => folders.forEach((folder) => fs.rmSync(folder, { recursive: true, force: true })));

function synthesizeShop({ context = {}, env = {} }: RecordedCluster, folder: string, edits: Edits): void {
  const app = new App({ outdir: join(folder, "cdktf.out"), stackTraces: false, context });
  const { settings, hosts, artifacts, ...options } = readContext(edits.env ?? env, context);
  const state = StateLocation.from(folder, undefined);
  const mesos =
    hosts === undefined
      ? new MesosStack(app, "mesos", settings, state, artifacts, options)
      : new HostsStack(app, "mesos", settings, state, hosts, artifacts);
  new SockShopStack(app, "sock-shop", settings, state, options.groups, options).addDependency(mesos);
  app.synth();
}

function synthesizeProgram({ project }: RecordedCluster, folder: string, { files = {} }: Edits): void {
  const edited = (name: string) => (files[name] ?? String)(project[name] ?? "");
  for (const name of Object.keys({ ...project, ...files }))
    fs.writeFileSync(join(folder, name), edited(name));
  const program = edited("main.ts")
    .replace(/^.*DefaultsVersion\.V\d+,\n/m, "")
    .replace("applicationName:", `files: [${JSON.stringify(folder)}], $&`)
    .replace(
      "new App()",
      `new App({ outdir: ${JSON.stringify(join(folder, "cdktf.out"))}, stackTraces: false })`,
    );
  const { outputText } = transpileModule(program, { compilerOptions: { module: ModuleKind.CommonJS } });
  const load = (name: string): unknown => (name === "cdktf-mesos" ? library : jest.requireActual(name));
  (new Function("require", "exports", outputText) as (...args: unknown[]) => void)(load, {});
}

/** Each recorded cluster has one agent. */
function surveyOf({ machines, mesos }: RecordedCluster): Survey {
  const running = (mesos.frameworks as readonly { tasks: readonly MesosTask[] }[])
    .flatMap(({ tasks }) => tasks)
    .filter(({ state }) => state === "TASK_RUNNING");
  const containers = running.map(({ id, container }) => {
    const [, paths = []] = VOLUMES.find(([image]) => image.test(container.mesos.image.docker.name)) ?? [];
    const config = { Volumes: Object.fromEntries(paths.map((path) => [path, {}])) };
    return [`container/${id}/image`, JSON.stringify({ config })] as const;
  });
  const filesOf = ({ files, links, roles }: RecordedMachine): Files => ({
    ...files,
    ...Object.fromEntries(Object.keys(links).map((path) => [path, ""])),
    ...(roles.includes("master") && { "mesos/state": JSON.stringify(mesos) }),
    ...(roles.includes("agent") && Object.fromEntries(containers)),
  });
  const having = (role: string) =>
    new Map(machines.filter(({ roles }) => roles.includes(role)).map((one) => [one.address, filesOf(one)]));
  return { masters: having("master"), agents: having("agent") };
}
