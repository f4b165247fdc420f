import { Annotations, type ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../errors";
import { invalid } from "../private/value-checks";
import { TaskRegistry } from "../deployment/task-registry";
import { MesosJob } from "../workloads/jobs/mesos-job";
import { MesosTask } from "../workloads/mesos-task";
import type { IVolume } from "../task/volumes/volume";
import { checkedProps } from "../private/checked-props";
import { fqnOfAll } from "../private/dependable";
import { plural } from "../contracts/plural";
import { type ApplicationPlan, applicationPlan } from "./application-plan";
import type { ComposeApplicationProps } from "./compose-application-props";
import { type Declaration, declareApplication } from "./declaration";
import { DataRecord } from "../workloads/image-volumes/data-record";
import { preserveVariables } from "./live-rules/preserved-variables";
import { serviceData } from "./live-rules/service-data";
import { unusedKeys } from "./planning/data-folders";
import { findingLines, type Level, printable } from "./reading/findings";
import { OutlineComment } from "./service-outline";
import { addInputs } from "../deployment/checkout-inputs";
import { byProminence, firstUrl } from "../deployment/urls";
import { preserveApplicationName, preservePath } from "../private/rename-guard";

/**
 * The services of a Compose file, as tasks and jobs on a cluster. Each synth reads the file, which stays their source.
 *
 * Values from `.env`, `env_file` and the shell are secrets, and so are all values of `environment`.
 * Its `ports` open only to `portCidrs`.
 */
export class ComposeApplication extends Construct implements ITerraformDependable {
  /** Name of the application, with which the names of its tasks begin. */
  public readonly applicationName: string;
  /** The volume with its data, for a `VolumeBackup`; none if it keeps no data. */
  public readonly volume?: IVolume;
  /** For cdktf: an element with the application in `dependsOn` waits for all its tasks and jobs. */
  public readonly fqn: string;
  readonly #services: Declaration["services"];
  readonly #registry: TaskRegistry;

  /** @throws ValidationError with all that is refused in the files, each with its line, its reason and what to write instead */
  constructor(scope: Construct, id: string, props: ComposeApplicationProps) {
    super(scope, id);
    props = checkedProps(this, "ComposeApplicationProps", props);
    const plan = applicationPlan(this, props);
    const { volume, services } = declareApplication(this, props, plan);
    hideValues(this, plan);
    report(this, plan);
    warnOfUnusedKeys(this, props, plan);
    preserveLiveData(this, props, plan, volume);
    preserveIdentity(this, props, plan);
    new OutlineComment(this, plan.outline);
    plan.catalog.save();
    this.applicationName = plan.applicationName;
    this.volume = volume;
    this.fqn = fqnOfAll(this);
    this.#services = services;
    this.#registry = TaskRegistry.of(props.cluster);
  }

  /**
   * URL of the application's home page, as `url` of a task: that of the route with the shortest path, and among those with the fewest dots
   * in its host name. To choose another service, use `task(name).url`.
   *
   * @throws ValidationError if no service has a route or publishes port 80
   */
  public get url(): string {
    const sites = [...this.#services.values()].flatMap((one) => (one instanceof MesosTask ? one._sites : []));
    return firstUrl(this, byProminence(sites), () => this.#registry.entrance());
  }

  /**
   * The task of a service, for links from other tasks.
   *
   * @throws ValidationError if no task has that name in the file
   */
  public task(service: string): MesosTask {
    return this.#find(service, MesosTask, "task");
  }

  /**
   * The job of a service that runs once.
   *
   * @throws ValidationError if no job has that name in the file
   */
  public job(service: string): MesosJob {
    return this.#find(service, MesosJob, "job");
  }

  #find<Kind>(service: string, kind: new (...args: never[]) => Kind, noun: string): Kind {
    const found = this.#services.get(service);
    if (found instanceof kind) return found;
    const names = [...this.#services].filter(([, one]) => one instanceof kind).map(([name]) => name);
    const fix = `there are ${names.join(", ") || "none"}`;
    throw invalid(this, "service", `name a ${noun} of the application`, service, fix);
  }
}

function warnOfUnusedKeys(scope: Construct, props: ComposeApplicationProps, plan: ApplicationPlan): void {
  for (const key of unusedKeys(plan.services, props.dataFolders))
    Annotations.of(scope).addWarning(
      `'dataFolders' has the key ${JSON.stringify(key)}, which matches no mount; correct it, or remove it if that mount is gone for good`,
    );
}

function preserveLiveData(
  scope: Construct,
  { cluster, abandonedData: abandoned }: ComposeApplicationProps,
  plan: ApplicationPlan,
  volume: IVolume | undefined,
): void {
  const registry = TaskRegistry.of(cluster);
  preserveVariables(registry, scope, plan);
  for (const { service, mounts } of plan.services) {
    // In another stack's volume, a source without files has no upload that would note it.
    const empty = mounts.flatMap(({ upload }) =>
      upload?.files.length === 0 ? { path: upload.source, files: [] } : [],
    );
    addInputs(scope, service.taskName, [...plan.overrides, ...empty]);
  }
  for (const planned of plan.services)
    DataRecord.of(registry).services.set(planned.service.taskName, {
      ...serviceData(planned, volume, plan.variables),
      application: plan.applicationName,
      abandoned,
    });
}

/** At another path, its services keep running. But its jobs would run again, and a new record of its variables could not miss one. */
function preserveIdentity(scope: Construct, props: ComposeApplicationProps, plan: ApplicationPlan): void {
  const { applicationName: name, services, variables } = plan;
  const members = services
    .map(({ service }) => service.name)
    .sort()
    .join(" ");
  const isNamedById = props.applicationName === undefined;
  if (isNamedById) preserveApplicationName(scope, [`services ${members}`], name);
  const lacksValue = [...variables.values()].some(
    ({ state, isOptional }) => state === "missing" && !isOptional,
  );
  const needsPath = lacksValue || services.some(({ isJob }) => isJob);
  const keys = [`application ${name}`, ...(isNamedById ? [`application of ${members}`] : [])];
  preservePath(scope, keys, needsPath);
}

/** The warnings of tasks quote their properties, and the manifest keeps them. */
function hideValues(scope: Construct, plan: ApplicationPlan): void {
  for (const entry of scope.node.findAll().flatMap(({ node }) => node.metadata))
    if (typeof entry.data === "string") Object.assign(entry, { data: plan.hide(entry.data) });
}

function report(scope: Construct, plan: ApplicationPlan): void {
  const lines = (...levels: Level[]) =>
    findingLines(
      plan.findings().filter(({ level, topic }) => levels.includes(level) && topic !== "option"),
      plan.folder,
    );
  const listed = (some: readonly string[]) => some.map((line) => `\n  ${line}`).join("");
  const [refused, warnings, idle] = [lines("refused"), lines("warning"), lines("no effect")];
  const problems = plan.findings().flatMap(({ topic, text }) => (topic === "option" ? printable(text) : []));
  const isOfService = plan
    .findings()
    .some(({ level, path }) => level === "refused" && path[0] === "services");
  if (refused.length > 0)
    problems.unshift(
      `the Compose file cannot run here, for ${plural(refused.length, "reason")}:${listed(refused)}` +
        (isOfService
          ? "\nChange the file, or give the service 'skip', 'ignoreKeys' or 'mounts' in 'services'"
          : ""),
    );
  if (problems.length > 0) throw new ValidationError(scope, [...new Set(problems)].join("\n"));
  for (const warning of warnings) Annotations.of(scope).addWarning(warning);
  if (idle.length > 0)
    Annotations.of(scope).addInfo(`these keys have no effect here; 'ignoreKeys' hides them:${listed(idle)}`);
}
