/** The services and jobs that the masters have. The state has only hashes, and knows nothing of rollbacks and of other stacks. */
import type { TaskInfo } from "../../../lib/contracts/definition-format";
import type { Policy } from "../../../lib/contracts/policy-format";
import type { Scale } from "../../../lib/contracts/scale-format";
import { parsed } from "./definitions";
import type { Routes } from "./settings";

/** A service or a job that the masters want, as `list-declarations` of the launcher prints it. */
export interface Declaration {
  readonly name: string;
  readonly isJob?: boolean;
  /** Time of the deploy or the rollback that declared it last. */
  readonly generation: number;
  /** That of the first replica, with the launcher's additions; absent if it is damaged. */
  readonly definition?: Partial<TaskInfo>;
  /** Whether it was stopped by hand. */
  readonly isPaused: boolean;
  readonly policy?: Policy;
  /** The stacks that have a claim on it; see `launcher/commands/owners.ts`. */
  readonly owners?: readonly {
    readonly id: string;
    readonly stack: string;
    readonly kind: string;
    readonly hasLeft?: boolean;
  }[];
  /** Only a service has this and the rest. */
  readonly replicas?: number;
  /** Present if it was scaled by hand, or scales by load. `replicas` is the current number then. */
  readonly scale?: Scale;
  /** Hash of the first replica's definition, as it was uploaded. */
  readonly hash?: string;
  /** Whether replicas may still run another version. */
  readonly isUpdating?: boolean;
  /** Whether it has returned with a service of its application that failed. The next deploy updates it again. */
  readonly isUndone?: boolean;
  /** Present if it has a fixed address. */
  readonly address?: object;
  readonly routes?: Routes;
}

/** The services and jobs of a cluster, by their names. */
export type Declarations = ReadonlyMap<string, Declaration>;

/** The answers by the names of their clusters. It lacks those whose masters were not asked, and has undefined if they did not answer. */
export type Answers = ReadonlyMap<string | undefined, Declarations | undefined>;

/**
 * Combines the answers of all masters. One that is new, or has missed a deploy, knows less, so the newest declaration counts.
 *
 * @param texts undefined for a master that did not answer, or has the launcher of an earlier release
 * @returns undefined unless at least half of them have answered
 */
export function agreed(texts: readonly (string | undefined)[]): Declarations | undefined {
  const lists = texts.map((text) => parsed<Declaration[]>(text)).filter((list) => Array.isArray(list));
  if (lists.length === 0 || 2 * lists.length < texts.length) return undefined;
  const all = lists
    .flat()
    .sort((one, other) => one.generation - other.generation || (one.scale?.at ?? 0) - (other.scale?.at ?? 0));
  return new Map(all.map((one) => [one.name, one]));
}
