/** Which services are jobs, what each waits for, and when it starts again. */
import { startsAfter, type TaskLink } from "../../task/properties/task-link";
import { find, own, plain, type Path } from "../reading/tree";
import { listeningPorts, sharesNetwork } from "./network";
import type { ComposeService, Properties } from "./service";
import { dependenciesOf, type Need, needsOf } from "../reading/needs";

/** With `restart: on-failure` and no number, Docker tries forever. */
const TRIES_ON_FAILURE = 5;

/** The services of an application, and their order. */
export class ServiceOrder {
  private readonly byName: ReadonlyMap<string, ComposeService>;
  private readonly jobs: ReadonlySet<ComposeService>;

  /**
   * @param skipped names of services that the user leaves out
   * @param inactive names of services of other profiles
   */
  constructor(
    private readonly services: readonly ComposeService[],
    private readonly skipped: readonly string[],
    private readonly inactive: readonly string[],
  ) {
    this.byName = new Map(services.map((service) => [service.name, service]));
    this.jobs = new Set(services.filter((service) => this.runsOnce(service)));
  }

  public isJob(service: ComposeService): boolean {
    return this.jobs.has(service);
  }

  /** Whether another service waits for this condition. */
  public isAwaited({ name }: ComposeService, condition: string): boolean {
    return this.services.some(({ keys }) => own(keys.depends_on, name)?.condition === condition);
  }

  /** The properties that make a service wait, and link it to those that it depends on. */
  public waitsOf(service: ComposeService): Properties {
    const others = [...new Set(needsOf(service.keys).flatMap((one) => this.resolve(service, one) ?? []))];
    const tasks = others.filter((other) => !this.isJob(other));
    const jobs = others.filter((other) => this.isJob(other) && other.options.schedule === undefined);
    // A link would also open a port to a service that shares no network with it.
    const near = tasks.filter((other) => sharesNetwork(service, other));
    const links = near.flatMap((other): TaskLink[] =>
      listeningPorts(other).map((port) => ({ taskName: other.taskName, port })),
    );
    if (this.reaches(service, service, new Set()))
      service.refuse(
        ["depends_on"],
        "services wait for each other in a circle; remove one of these dependencies",
      );
    const dependencies = dependenciesOf(service.keys);
    const followed = [...tasks, ...jobs].filter(({ name }) => own(dependencies, name)?.restart);
    return {
      links: [...links, ...(service.options.links ?? [])],
      startAfterTasks: tasks.map(({ taskName }) => taskName),
      startAfterJobs: jobs.map(({ taskName }) => taskName),
      restartWith: followed.length > 0 ? followed.map(({ taskName }) => taskName) : undefined,
    };
  }

  private resolve(service: ComposeService, { name, path, isRequired }: Need): ComposeService | undefined {
    const other = this.byName.get(name);
    if (other !== undefined || this.skipped.includes(name) || !isRequired) return other;
    const fix = this.inactive.includes(name)
      ? "is in a profile that is not active; add that to COMPOSE_PROFILES"
      : "is no service; correct the name";
    service.refuse(path, `${JSON.stringify(name)} ${fix}`);
    return undefined;
  }

  private reaches(from: ComposeService, goal: ComposeService, seen: Set<ComposeService>): boolean {
    return needsOf(from.keys).some(({ name }) => {
      const next = this.byName.get(name);
      return (
        next === goal || (next !== undefined && !seen.has(next) && this.reaches(next, goal, seen.add(next)))
      );
    });
  }

  private runsOnce(service: ComposeService): boolean {
    const { keys, options } = service;
    if (options.job !== undefined) return options.job;
    if (options.schedule !== undefined || keys.deploy?.mode?.endsWith("-job")) return true;
    return this.isAwaited(service, "service_completed_successfully");
  }
}

/** The task names of the dependencies whose start is enough for a service: all without a stricter condition. */
export function startedBefore({ keys, options }: ComposeService, all: readonly ComposeService[]): string[] {
  const names = needsOf(keys)
    .map(({ name }) => name)
    .filter((name) => (own(keys.depends_on, name)?.condition ?? "service_started") === "service_started");
  return all
    .filter(({ name }) => names.includes(name))
    .map(({ taskName }) => taskName)
    .filter((name) => !options.links?.some((link) => link.taskName === name && startsAfter(link)));
}

/** When Docker would start a service again. */
interface RestartPolicy {
  readonly condition: "none" | "on-failure" | "any";
  /** The limit of restarts after failures. */
  readonly retries?: number;
  /** The key that sets it, unless it is the default. */
  readonly path?: Path;
}

/** The words of `restart`, and those of `deploy.restart_policy.condition`, which takes both. */
const CONDITIONS: Readonly<Record<string, RestartPolicy["condition"]>> = {
  no: "none",
  false: "none",
  none: "none",
  "on-failure": "on-failure",
  always: "any",
  "unless-stopped": "any",
  any: "any",
};

/** The greatest number of restarts after failures, if the file has a policy. */
export function restartLimitOf({ keys }: ComposeService): number | "unlimited" | undefined {
  // `restartsOf` has made the reports.
  const silent = { keys, report: () => undefined, refuse: () => undefined };
  const { condition, retries, path } = policyOfDeploy(silent) ?? policyOfRestart(silent);
  if (path === undefined) return undefined;
  if (condition === "none") return 0;
  return (condition === "on-failure" && retries) || "unlimited";
}

/** Checks `restart` and `deploy.restart_policy`, which overrides it. They become `mayComplete` of a task, or the `tries` of a job. */
export function restartsOf(service: ComposeService, isJob: boolean): Properties {
  const short = policyOfRestart(service);
  const policy = policyOfDeploy(service) ?? short;
  if (!isJob) return taskRestarts(service, policy);
  const { healthcheck, ports } = service.keys;
  for (const [key, value] of Object.entries({ healthcheck, ports }))
    if (value !== undefined) service.report("no effect", [key], "a job has none");
  return { tries: triesOf(policy) };
}

function taskRestarts(service: ComposeService, { condition }: RestartPolicy): Properties {
  if (condition === "any") return {};
  const input = find(service.tree, "stdin_open");
  if (input !== undefined && [true, "true"].includes(plain(input) as string))
    service.warn(
      ["stdin_open"],
      "a task has no input, so a shell or a program that waits for input exits, and stays ended; give it a command that needs none",
    );
  return { mayComplete: true };
}

function triesOf({ condition, retries }: RestartPolicy): number | undefined {
  if (condition !== "on-failure") return undefined;
  return retries === undefined ? TRIES_ON_FAILURE : Math.min(retries + 1, 100);
}

type PolicySource = Pick<ComposeService, "keys" | "report" | "refuse">;

function policyOfRestart(service: PolicySource): RestartPolicy {
  const { restart } = service.keys;
  if (!restart) return { condition: "none" };
  const [, word = "", retries] =
    /^(no|false|always|unless-stopped|on-failure)(?::(\d+))?$/.exec(restart) ?? [];
  if (word === "") service.refuse(["restart"], 'must be "no", always, unless-stopped or on-failure');
  return { condition: own(CONDITIONS, word) ?? "any", retries: countOf(retries), path: ["restart"] };
}

function policyOfDeploy(service: PolicySource): RestartPolicy | undefined {
  const given = service.keys.deploy?.restart_policy;
  if (!given) return undefined;
  const path = ["deploy", "restart_policy"];
  const word = given.condition ?? "any";
  const condition =
    typeof given === "object" && typeof word !== "object" ? own(CONDITIONS, `${word}`) : undefined;
  if (condition === undefined) service.refuse(path, "its condition must be none, on-failure or any");
  for (const key of ["delay", "window"] as const)
    if (given[key] !== undefined)
      service.report("no effect", [...path, key], "the pause grows with each failure in a row");
  return { condition: condition ?? "any", retries: countOf(given.max_attempts) || undefined, path };
}

function countOf(value: unknown): number | undefined {
  return typeof value !== "object" && /^\d+$/.test(String(value)) ? Number(value) : undefined;
}
