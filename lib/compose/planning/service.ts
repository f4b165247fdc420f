import type { WithContainer } from "../../task/properties/task-rules";
import type { MesosJobProps } from "../../workloads/jobs/mesos-job-props";
import type { MesosTaskProps } from "../../task/properties/mesos-task-props";
import type { DifferenceId } from "../differences";
import type { ComposeServiceOptions } from "./compose-service-options";
import type { Findings, Level, Topic } from "../reading/findings";
import type { Service } from "../reading/model";
import { find, own, type Path, plain, type Tree } from "../reading/tree";
import { withWindowsCause } from "../reading/windows-paths";

/** Some properties of a task or a job. */
export type Properties = Partial<MesosTaskProps & MesosJobProps> & WithContainer;

/** A service that is to run: what the file says, and what the user adds. */
export class ComposeService {
  public readonly keys: Service;

  constructor(
    public readonly name: string,
    public readonly taskName: string,
    public readonly tree: Tree,
    public readonly options: ComposeServiceOptions,
    private readonly findings: Findings,
  ) {
    this.keys = plain(tree) as Service;
  }

  /** Its entrypoint and its command, or the properties that replace them. */
  public get words(): readonly string[] {
    const { keys, options } = this;
    return options.command ?? [...(keys.entrypoint ?? []), ...(options.args ?? keys.command ?? [])];
  }

  /** Whether the user's options replace a variable of the file. */
  public replaces(variable: string): boolean {
    return (own(this.options.environment, variable) ?? own(this.options.secrets, variable)) !== undefined;
  }

  /** Its variables that have a value, and that the options do not replace. */
  public get variables(): [name: string, value: string][] {
    const all = Object.entries(this.keys.environment ?? {});
    return all.filter((one): one is [string, string] => Boolean(one[1]) && !this.replaces(one[0]));
  }

  public refuse(path: Path, text: string): void {
    this.report("refused", path, text);
  }

  public warn(path: Path, text: string): void {
    this.report("warning", path, text);
  }

  /** Reports something about one of its keys, at the nearest line. */
  public report(level: Level, path: Path, text: string, topic?: Topic): void {
    const parts = path.map((_, index) => find(this.tree, ...path.slice(0, index + 1)));
    const { at } = parts.filter((part) => part !== undefined).pop() ?? this.tree;
    const whole = ["services", this.name, ...path];
    const worded = level === "refused" ? withWindowsCause(text, whole, parts.at(-1)) : text;
    this.findings.add(level, at, whole, worded, topic);
  }

  /** Whether one of its keys has been refused, and may be missing for that reason. */
  public isRefused(key: string): boolean {
    return this.findings.all.some(
      ({ level, path }) =>
        level === "refused" && path[0] === "services" && path[1] === this.name && path[2] === key,
    );
  }

  /** Whether the reading of one of its keys has met this difference from Compose. */
  public isReadWith(difference: DifferenceId): boolean {
    return this.findings.differences.some(
      ({ id, path }) => id === difference && path[0] === "services" && path[1] === this.name,
    );
  }

  /** Runs an action for one of its keys. If that finds something unreadable, the key is refused. */
  public attempt<Result>(path: Path, action: () => Result): Result | undefined {
    return this.findings.attempt(
      find(this.tree, ...path) ?? this.tree.at,
      ["services", this.name, ...path],
      action,
    );
  }
}

/** An object without its members that are `undefined`, so that spreading it replaces nothing by accident. */
export function defined<Members extends object>(members: Members): Members {
  const keys = Reflect.ownKeys(members) as (keyof Members)[];
  return Object.fromEntries(
    keys.flatMap((key) => (members[key] === undefined ? [] : [[key, members[key]]])),
  ) as Members;
}
