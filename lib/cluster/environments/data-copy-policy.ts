import { posix } from "node:path";
import { TerraformStack } from "cdktf";
import { Construct } from "constructs";
import type { CopyJob, CopyPolicy } from "../../contracts/copy-policy";
import type { ServiceData } from "../../contracts/data-losses";
import { SQL_PROGRAMS } from "../../contracts/database-images";
import { isEnvironment } from "../../contracts/environment-format";
import { TaskRegistry } from "../../deployment/task-registry";
import { ValidationError } from "../../errors";
import { checkedProps } from "../../private/checked-props";
import { environmentAround, environmentsOf, nameOn } from "../../private/environments";
import { validateOwnerName } from "../../private/owner-name";
import { validateKind, validateKinds, validateKnownText } from "../../private/property-kinds";
import { SecretSources } from "../../private/secret-sources";
import { atSynth } from "../../private/synth-output";
import { invalid, validateCount, validateKnownList } from "../../private/value-checks";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import { validateStack } from "../../task/properties/resolve-task";
import { VolumeUpload } from "../../task/volumes/uploads/volume-upload";
import { DataRecord, volumeNameOf } from "../../workloads/image-volumes/data-record";

/** The most entries of each list. */
const MOST_ENTRIES = 20;

/** The most characters in the `sql` or the `command` of a job. */
const LONGEST_JOB = 100_000;

/**
 * A job that changes a copy before any service or schedule sees it. It has either `sql` or `command`, which the state records, so keep
 * secrets out of them.
 */
export interface DataCopyJob {
  /** The full name of the service or job in whose container it runs, like `blog-db`. */
  readonly taskName: string;
  /**
   * Statements for that service's PostgreSQL or MariaDB, of at most 100,000 characters. They run as the image's user, in its database.
   * The first error fails the job.
   *
   * @default - the job has a `command`
   */
  readonly sql?: string;
  /**
   * A program and its arguments, without the image's entrypoint. It has production's image, and the environment's variables, secrets and
   * `files`. It has no network, but reaches the application's PostgreSQL and MariaDB on the copy, by their usual names.
   *
   * @default - the job has `sql`
   */
  readonly command?: string[];
}

/** Properties for `DataCopyPolicy`. */
export interface DataCopyPolicyProps {
  /** The cluster that this stack's tasks have. */
  readonly cluster: IMesosCluster;
  /**
   * The environments that may get a copy, from the `names` of the `Environment`.
   *
   * @default - none
   */
  readonly environments?: string[];
  /**
   * The names of other clusters whose production may get a copy. No job runs on it.
   *
   * @default - none
   */
  readonly clusters?: string[];
  /**
   * At most 20 jobs that change each copy for an environment, in this order. If one fails, the copy is deleted.
   *
   * @default - environments get the data as it is
   */
  readonly jobs?: DataCopyJob[];
}

/**
 * Allows `deploy --data-from` to copy the volumes that this stack's tasks mount. Without a policy, nobody may.
 *
 * It counts as it was last deployed with this stack, whatever the program of a branch says.
 */
export class DataCopyPolicy extends Construct {
  /** @throws ValidationError if a name is unknown, or the stack has a policy for that cluster already */
  constructor(scope: Construct, id: string, props: DataCopyPolicyProps) {
    super(scope, id);
    props = checkedProps(this, "DataCopyPolicyProps", props);
    const { cluster, environments = [], clusters = [], jobs = [] } = validatePolicy(this, props);
    const record = DataRecord.of(TaskRegistry.of(cluster));
    if (record.copies !== undefined)
      throw new ValidationError(
        this,
        "a stack must have one DataCopyPolicy for a cluster, got two; merge them",
      );
    const own = jobs.map(({ taskName, sql, command }) => ({ task: nameOn(cluster, taskName), sql, command }));
    const policy = structuredClone({ environments, clusters, jobs: own });
    record.copies = { ...policy, secretFiles: [] };
    atSynth(this, () => {
      // A branch may leave tasks out, and must still deploy.
      if (environmentAround(this) === undefined) validateTasks(this, own, record.services);
      record.copies = { ...policy, secretFiles: secretFilesOf(this) };
    });
  }
}

/** The same on every computer, whichever of the files it has. */
function secretFilesOf(scope: Construct): CopyPolicy["secretFiles"] {
  const uploads = TerraformStack.of(scope)
    .node.findAll()
    .filter((one) => one instanceof VolumeUpload);
  return uploads.flatMap(({ props: { volume, subPath, source } }) =>
    SecretSources.of(scope)
      .ownWithin(source)
      .map((path) => ({ volume: volumeNameOf(volume), path: posix.join(subPath, path) })),
  );
}

function validatePolicy(scope: Construct, props: DataCopyPolicyProps): DataCopyPolicyProps {
  const optional = { environments: "texts", clusters: "texts", jobs: "objects" } as const;
  validateKinds(scope, props, { required: { cluster: "object" }, optional });
  validateStack(scope, props);
  for (const property of Object.keys(optional) as (keyof typeof optional)[]) {
    validateKnownList(scope, property, props[property]);
    validateCount(scope, property, props[property] ?? [], MOST_ENTRIES);
  }
  const { names = [] } = environmentsOf(scope) ?? {};
  const fix = names.length > 0 ? `it has ${names.join(", ")}` : "declare an Environment first";
  for (const name of props.environments ?? [])
    if (!names.includes(name) && !isEnvironment(names, name))
      throw invalid(scope, "environments", "be among the 'names' of the Environment", name, fix);
  for (const name of props.clusters ?? []) validateOwnerName(scope, "clusters", name);
  props.jobs?.forEach((job, index) => validateJob(scope, `jobs[${index}]`, job));
  return props;
}

function validateJob(scope: Construct, property: string, { taskName, sql, command }: DataCopyJob): void {
  validateKnownText(scope, `${property}.taskName`, taskName, true);
  validateKnownText(scope, `${property}.sql`, sql);
  validateKind(scope, `${property}.command`, command, { kind: "texts" });
  validateKnownList(scope, `${property}.command`, command);
  for (const word of command ?? []) validateKnownText(scope, `${property}.command`, word);
  if ((sql === undefined) === (command === undefined))
    throw new ValidationError(
      scope,
      `'${property}' must have either 'sql' or 'command', got ${command ? "both" : "neither"}`,
    );
  const [name, text] = command ? [`${property}.command`, command.join(" ")] : [`${property}.sql`, sql ?? ""];
  if (text.length > LONGEST_JOB)
    throw invalid(scope, name, `have at most ${LONGEST_JOB} characters`, text.length, "split the job");
  if (text.trim() === "" || text.includes("\0"))
    throw invalid(scope, name, "be a text that is not empty, and has no NUL", command ?? sql);
}

function validateTasks(
  scope: Construct,
  jobs: readonly CopyJob[],
  services: ReadonlyMap<string, ServiceData>,
): void {
  if (![...services.values()].some(({ mounts, store }) => mounts.length > 0 || store))
    throw new ValidationError(
      scope,
      "no task of this stack has a volume; declare the policy in the stack of the tasks with the data",
    );
  for (const [index, { task, sql }] of jobs.entries()) {
    const fitting = [...services.values()]
      .filter(({ database }) => sql === undefined || SQL_PROGRAMS.includes(database?.program ?? ""))
      .map((one) => one.task);
    const kind = sql === undefined ? "a service or job" : "a PostgreSQL or MariaDB with a volume";
    const fix =
      fitting.length > 0 ? `this stack has ${fitting.join(", ")}` : "use 'command' instead of 'sql'";
    if (!fitting.includes(task)) throw invalid(scope, `jobs[${index}].taskName`, `name ${kind}`, task, fix);
  }
}
