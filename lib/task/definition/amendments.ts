import type { Amendment } from "../../contracts/amendment-format";
import type { AmendmentEntry } from "../../contracts/resource-metadata";
import { sha256 } from "../../contracts/hash";
import type { TaskSettings } from "../properties/task-rules";
import { UpdateStrategy } from "../properties/update-strategy";
import { definitionText } from "./task-definition";
import type { Sharers } from "../../contracts/definition-format";
import type { Policy } from "../../contracts/policy-format";

/** The tasks and jobs of a stack. */
interface Declared {
  readonly specs: readonly TaskSettings[];
  readonly jobNames: readonly string[];
  readonly volumeUsers: { sharersOf(taskName: string): Sharers | undefined };
}

/**
 * Additions that the launchers make to the definitions of services and jobs. They are not part of a definition's hash, so a change restarts no
 * task: it takes effect when the task next starts.
 */
export class Amendments {
  private readonly entrypoints = new Map<string, number>();
  private readonly movable = new Set<string>();

  constructor(
    private readonly declared: () => Declared,
    private readonly policies: { of(taskName: string): Policy | undefined },
  ) {}

  /** Notes how many words of a service's `command` are an entrypoint, which the command `run` keeps. */
  public setEntrypoint(taskName: string, words: number): void {
    this.entrypoints.set(taskName, words);
  }

  /** Lets the masters move the replicas of a service out of the way of one with volumes. A move loses the files in the container. */
  public allowMoves(taskName: string): void {
    this.movable.add(taskName);
  }

  /** Undoes `allowMoves`. */
  public forbidMoves(taskName: string): void {
    this.movable.delete(taskName);
  }

  /** A line for each service and job with its name and its amendment in JSON, which is `{}` if there is nothing to add. */
  public text(): string {
    return this.entries().reduce((text, { line }) => text + line, "");
  }

  /** Hash of that text. */
  public hash(): string {
    return sha256(this.text());
  }

  /** The amendments of all services and jobs. */
  public entries(): AmendmentEntry[] {
    const { specs, jobNames } = this.declared();
    const restarts = new Map<string, string[]>(specs.map(({ taskName }) => [taskName, []]));
    for (const task of jobNames) restarts.set(task, []);
    for (const spec of specs) for (const task of followedBy(spec)) restarts.get(task)?.push(spec.taskName);
    return [...restarts].map(([task, followers], index) => {
      const amendment = this.amendment(task, specs[index], followers);
      const sharers = Object.values(amendment.sharers ?? {}).flatMap((names) => names ?? []);
      const related = [...(amendment.restarts ?? []), ...sharers];
      return { task, related, line: `${task} ${definitionText(amendment)}\n` };
    });
  }

  /** The amendment of one service or job. */
  public of(taskName: string): Amendment {
    const { specs } = this.declared();
    const followers = specs
      .filter((spec) => followedBy(spec).includes(taskName))
      .map((spec) => spec.taskName);
    return this.amendment(
      taskName,
      specs.find((spec) => spec.taskName === taskName),
      followers,
    );
  }

  /** @param spec undefined for a job */
  private amendment(taskName: string, spec: TaskSettings | undefined, restarts: string[]): Amendment {
    // An amendment arrives before its definition. So a service that gains a volume may still have its data in the container.
    const mayMove = spec?.updateStrategy === UpdateStrategy.START_FIRST && spec.volumes.length === 0;
    return {
      entrypointWords: this.entrypoints.get(taskName),
      restarts: restarts.length === 0 ? undefined : restarts,
      sharers: this.declared().volumeUsers.sharersOf(taskName),
      address: spec?.fixedAddress ? { graceSec: spec.killGraceSec } : undefined,
      mayComplete: spec?.mayComplete || undefined,
      mayMove: (mayMove && this.movable.has(taskName)) || undefined,
      policy: this.policies.of(taskName),
    };
  }
}

/** The tasks after whose start a service restarts. */
function followedBy({ links }: TaskSettings): string[] {
  const names = links.filter((link) => link.restartAfter === true).map((link) => link.taskName);
  return [...new Set(names)];
}
