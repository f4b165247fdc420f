/** Reads the services and jobs in the launcher's folder of any earlier format. */
import type { Amendment } from "../../lib/contracts/amendment-format";
import { LABELS, type TaskInfo, type Variable } from "../../lib/contracts/definition-format";
import { sha256 } from "../../lib/contracts/hash";
import { isTag, type Pin, tagKey } from "../../machines/protocol/pin-format";
import type { Scale } from "../../lib/contracts/scale-format";
import { parsed } from "../../lib/contracts/attempt";
import { imageIn, labelIn, variablesIn, OLD_LABELS } from "./definitions";
import type { Completion, StoredTask } from "./facts";
import { mentionedHosts } from "./mentioned-hosts";

/** The texts of a machine's files, by their paths. */
export type Files = Readonly<Record<string, string | undefined>>;

const UNITS = "/etc/systemd/system";

/** A task, with the time of the deploy that declared it. */
type Dated = readonly [declaredAt: number, task: StoredTask];

/** The launcher's folder. Every format names it in this unit. */
export function launcherRoot(files: Files): string {
  const unit = files[`${UNITS}/mesos-task@.service`] ?? "";
  return /^ExecStart=(\/.*)\/bin\/run-task /m.exec(unit)?.[1] ?? "/opt/cdktf-mesos/launcher";
}

/**
 * The tasks of all masters, in the order of their names. Where masters differ, the latest deploy counts.
 *
 * @param running the names of the services that have containers
 */
export function readTasks(masters: readonly Files[], running: ReadonlySet<string>): StoredTask[] {
  const all = masters.flatMap((files) => new LauncherFolder(files).tasks(running));
  const progress = ([, { completions }]: Dated) => Object.keys(completions).length;
  all.sort((one, other) => one[0] - other[0] || progress(one) - progress(other));
  // If a task ends within seconds, the leader may be the only master that knows its digest.
  const pins = new Map(all.flatMap(([at, { name, pin }]) => (pin ? [[`${name} ${at}`, pin] as const] : [])));
  const latest = new Map(
    all.map(([at, task]) => [task.name, { ...task, pin: pins.get(`${task.name} ${at}`) }]),
  );
  return [...latest.values()].sort((one, other) => (one.name < other.name ? -1 : 1));
}

class LauncherFolder {
  private readonly root: string;
  private readonly paths: readonly string[];

  constructor(private readonly files: Files) {
    this.root = launcherRoot(files);
    this.paths = Object.keys(files);
  }

  public tasks(running: ReadonlySet<string>): Dated[] {
    return [
      ...this.matching(/^tasks\/(.+)-1\.wanted$/).flatMap((name) => this.service(name, running.has(name))),
      ...this.matching(/^jobs\/(.+)\.job$/).flatMap((name) => this.job(name)),
    ];
  }

  /** `REPLICA.wanted` has the id of a task, its hash, and the time of its deploy. */
  private service(name: string, isRunning: boolean): Dated[] {
    const wanted = (replica: string) => this.read(`tasks/${name}-${replica}.wanted`).trim().split(" ");
    const [id = "", , declaredAt = id.slice(-14)] = wanted("1");
    const definition = parsed<TaskInfo>(this.read(`tasks/${id}.json`));
    if (definition === undefined) return [];
    const completions = this.matching(new RegExp(`^tasks/${name}-(\\d+)\\.wanted$`)).flatMap((replica) => {
      const { holds, task, framework, agent } =
        parsed<Completion & { holds: boolean }>(this.read(`tasks/${wanted(replica)[0]}.completion`)) ?? {};
      return holds ? [[replica, { task, framework, agent }] as const] : [];
    });
    const scale = parsed<Scale>(this.read(`tasks/${name}.scale`));
    const task: StoredTask = {
      ...this.common(name, definition),
      isJob: false,
      isStopped: !isRunning && this.isStopped(name),
      scale: scale?.policy === undefined && scale?.replicas !== scale?.declared ? scale?.replicas : undefined,
      completions: Object.fromEntries(completions) as StoredTask["completions"],
    };
    return [[Number(declaredAt), task]];
  }

  /** Up to format 3, each task had a unit, and those of a stopped service were disabled. Since then the unit is only a marker. */
  private isStopped(name: string): boolean {
    if (this.files[`${UNITS}/mesos-task@.service`]?.startsWith("# This unit runs nothing"))
      return `${this.root}/tasks/${name}.paused` in this.files;
    const link = new RegExp(`^${UNITS}/multi-user.target.wants/mesos-task@${name}-\\d+-\\d{14}\\.service$`);
    return !this.paths.some((path) => link.test(path));
  }

  /** `JOB.job` begins with the hash and the time of its deploy. `JOB.runs` has a line for each run, the newest first. */
  private job(name: string): Dated[] {
    const definition = parsed<TaskInfo>(this.read(`jobs/${name}.json`));
    if (definition === undefined) return [];
    const [hash, declaredAt] = this.read(`jobs/${name}.job`).split(" ");
    const [task, , , , , agent = "-", framework = "-"] =
      this.read(`jobs/${name}.runs`)
        .split("\n")
        .map((line) => line.split("\t"))
        .find(([, state, , , ofRun]) => state === "TASK_FINISHED" && ofRun === hash) ?? [];
    const completions: StoredTask["completions"] =
      task === undefined ? {} : { 1: { task, framework, agent } };
    return [[Number(declaredAt), { ...this.common(name, definition), isJob: true, completions }]];
  }

  private common(name: string, definition: TaskInfo): Omit<StoredTask, "isJob" | "completions"> {
    const { policy = {}, address } = parsed<Amendment>(this.read(`tasks/${name}.amendment`)) ?? {};
    const variables = variablesIn(definition);
    const values = new Map(variables.map((one) => [one.name, String(valueOf(one) ?? "")]));
    const { resources, container, kill_policy, labels } = definition;
    const command = { ...definition.command, environment: { variables: variables.map(withoutSecret) } };
    return {
      name,
      definition: { resources, container, kill_policy, labels, command },
      mentions: mentionedHosts(definition, values).filter((other) => other !== name),
      policy,
      hasFixedAddress: address !== undefined,
      pin: this.pin(name, definition),
    };
  }

  /** `pins/NAME` has a file for each tag. Up to format 5, it had one for each definition with the tag `latest`. */
  private pin(name: string, definition: TaskInfo): Pin | undefined {
    const [tag = "", pulled] = imageIn(definition).split("@");
    if (!isTag(tag) || (pulled !== undefined && labelIn(definition, OLD_LABELS.declared) === undefined))
      return undefined;
    const stored = [tagKey(tag), labelIn(definition, LABELS.definition)].map((key) =>
      this.read(`pins/${name}/${key}`),
    );
    const digest = [pulled, ...stored].find((one = "") => /^sha256:[0-9a-f]{64}$/.test(one));
    return digest === undefined ? undefined : { tag, digest, isPulled: pulled !== undefined };
  }

  private read(path: string): string {
    return this.files[`${this.root}/${path}`] ?? "";
  }

  /** The first group of a pattern in each path below the launcher's folder. */
  private matching(pattern: RegExp): string[] {
    return this.paths
      .filter((path) => path.startsWith(`${this.root}/`))
      .flatMap((path) => pattern.exec(path.slice(this.root.length + 1))?.[1] ?? []);
  }
}

function valueOf({ value, secret }: Variable): Buffer | string | undefined {
  return secret?.type === "VALUE" ? Buffer.from(secret.value.data, "base64") : value;
}

function withoutSecret(variable: Variable): Variable {
  if (variable.secret?.type !== "VALUE") return variable;
  return { ...variable, secret: { type: "VALUE", value: { data: sha256(valueOf(variable) ?? "") } } };
}
