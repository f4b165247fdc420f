import type { Amendment } from "../../../contracts/amendment-format";
import type { AmendmentEntry } from "../../../contracts/resource-metadata";
import { sha256 } from "../../../contracts/hash";
import type { TaskSettings } from "../task-properties/task-rules";
import { UpdateStrategy } from "../task-properties/update-strategy";
import type { FixedAddress } from "../../../contracts/address-format";
import { definitionText } from "./task-definition";
import type { Sharers } from "../../../contracts/definition-format";
import type { Policy } from "../../../contracts/policy-format";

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
    return [...specs.map(({ taskName }) => taskName), ...jobNames].map((task) => {
      const amendment = this.of(task);
      const sharers = Object.values(amendment.sharers ?? {}).flatMap((names) => names ?? []);
      const related = [...(amendment.restarts ?? []), ...sharers];
      return { task, related, line: `${task} ${definitionText(amendment)}\n` };
    });
  }

  /** The amendment of one service or job. */
  public of(taskName: string): Amendment {
    const restarts = this.restartedAfter(taskName);
    return {
      entrypointWords: this.entrypoints.get(taskName),
      restarts: restarts.length === 0 ? undefined : restarts,
      sharers: this.declared().volumeUsers.sharersOf(taskName),
      address: this.addressOf(taskName),
      mayComplete: this.specOf(taskName)?.mayComplete || undefined,
      mayMove: this.mayMove(taskName) || undefined,
      policy: this.policies.of(taskName),
    };
  }

  private specOf(taskName: string): TaskSettings | undefined {
    return this.declared().specs.find((one) => one.taskName === taskName);
  }

  /** An amendment arrives before its definition. So a service that gains a volume may still have its data in the container. */
  private mayMove(taskName: string): boolean {
    const spec = this.movable.has(taskName) ? this.specOf(taskName) : undefined;
    return spec?.updateStrategy === UpdateStrategy.START_FIRST && spec.volumes.length === 0;
  }

  private addressOf(taskName: string): FixedAddress | undefined {
    const spec = this.specOf(taskName);
    return spec?.fixedAddress ? { graceSec: spec.killGraceSec } : undefined;
  }

  private restartedAfter(taskName: string): string[] {
    const follows = ({ links }: TaskSettings) =>
      links.some((link) => link.taskName === taskName && link.restartAfter === true);
    const { specs } = this.declared();
    return specs.filter(follows).map((spec) => spec.taskName);
  }
}
