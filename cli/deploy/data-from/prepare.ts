/** Gives the unpacked copies the target's passwords, and runs the source's jobs on them. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { serviceHost } from "../../../client/cluster/nodes";
import { type LockedVolume, volumeData } from "../../../client/cluster/volumes/volume-data";
import type { Declarations } from "../summary/declarations";
import { type Command, Containers, type Running } from "./containers";
import { engineOf, hex, serverFlags, type Variables } from "./databases";
import type { Container, CopiedDatabase, CopyPlan, PlannedJob } from "./rules";
import { jobTitle, type Timings } from "./text";

/** Prints the variables that its arguments name, each after a NUL. As in the official images, `NAME_FILE` may name a file with the value. */
const READ_VARIABLES =
  'for name; do shift; eval "value=\\${$name-} file=\\${${name}_FILE-}"; ' +
  '[ -z "$file" ] || value=$(cat "$file") || exit; set -- "$@" "$value"; done; printf "\\0%s" "$@" ""';

/** The target, whose services and jobs are installed and stopped. */
export interface Installed {
  readonly cluster: DeployedCluster;
  readonly declarations: Declarations;
  readonly volumes: readonly LockedVolume[];
}

export class Preparation {
  private readonly logins = new Map<string, Variables>();
  private readonly secrets = new Set<string>();

  constructor(
    private readonly target: Installed,
    private readonly timings: Timings,
    private readonly signal: AbortSignal,
  ) {}

  /**
   * No container is left on the copies afterwards.
   *
   * @throws Error with the end of its output, if a container fails
   */
  public async run({ databases, jobs }: CopyPlan): Promise<void> {
    for (const one of databases) await this.timings.time("passwords", one.task, () => this.setPasswords(one));
    for (const [index, job] of jobs.entries())
      await this.timings.time(`job ${index + 1}`, jobTitle(job), () => this.runJob(job));
    const { cluster, volumes } = this.target;
    for (const { host, resource } of volumes) await volumeData(cluster, host, "await-end", resource);
  }

  private async setPasswords(database: CopiedDatabase): Promise<void> {
    const [{ task }, engine] = [database, engineOf(database.program)];
    await using containers = this.containersFor(database, []);
    const base = { ...containerOf(database), title: `the change of passwords in ${task}` };
    const read = ["sh", "-c", READ_VARIABLES, "sh", ...engine.variables];
    const flags = serverFlags(this.target.declarations.get(task)?.spec?.args);
    const reader = containers.prepare({ ...base, entrypoint: [], command: read, isClient: true });
    const offline = containers.prepare({
      ...base,
      command: engine.offline(flags),
      causes: /ERROR|FATAL|PANIC/,
    });
    const [, ...values] = (await reader.run()).split("\0");
    const variables = Object.fromEntries(engine.variables.map((name, index) => [name, values[index] ?? ""]));
    for (const [name, value] of Object.entries(variables))
      if (/(?<!ALLOW_EMPTY\w*)_PASSWORD$/.test(name) && value) this.secrets.add(value).add(hex(value));
    this.logins.set(task, variables);
    await offline.run(engine.setPasswords(variables));
  }

  /** A server must shut down cleanly, or it may lose the last changes of the job. */
  private async runJob(job: PlannedJob): Promise<void> {
    await using containers = this.containersFor(job, job.databases);
    const own = containers.prepare({
      ...containerOf(job),
      title: `the job (${jobTitle(job)})`,
      ...this.commandOf(job),
    });
    const servers = await Promise.all(job.databases.map((one) => serve(containers, one)));
    await own.run(job.sql);
    await Promise.all(servers.map((one) => one.stop()));
  }

  private commandOf({ task, command, databases }: PlannedJob): Omit<Command, "service" | "title"> {
    const own = databases.find((one) => one.task === task);
    if (own === undefined) return { entrypoint: [], command: command ?? [] };
    const [engine, variables] = [engineOf(own.program), this.logins.get(task) ?? {}];
    return {
      entrypoint: [],
      command: command ?? engine.client(variables),
      isClient: true,
      variables: engine.login(variables),
    };
  }

  private containersFor({ agent }: Container, databases: readonly CopiedDatabase[]): Containers {
    const { cluster, declarations } = this.target;
    const volumes = this.target.volumes.filter((one) => one.agent === agent);
    const localNames = databases.flatMap(({ task }) => [
      task,
      serviceHost(task),
      ...(declarations.get(task)?.spec?.aliases ?? []),
    ]);
    const place = { cluster, host: volumes[0]?.host ?? "", volumes: volumes.map(({ resource }) => resource) };
    return new Containers({ ...place, localNames, secrets: this.secrets, signal: this.signal });
  }
}

/** Starts a database as its service would, and waits until it accepts connections. */
async function serve(containers: Containers, database: CopiedDatabase): Promise<Running> {
  const base = { ...containerOf(database), title: `${database.task} on the copy` };
  const wait = `until ${engineOf(database.program).isReady}; do [ $? -lt 126 ] && sleep 1 || exit; done`;
  const check = containers.prepare({ ...base, entrypoint: [], command: ["sh", "-c", wait], isClient: true });
  const server = await containers.prepare({ ...base, command: [] }).serve();
  const hasEnded = server.ended.then(() => Promise.reject(new Error(`${base.title} has ended at once`)));
  await Promise.race([hasEnded, check.run()]);
  return server;
}

function containerOf({ task, image }: Container): Pick<Command, "service" | "image"> {
  return { service: task, image };
}
