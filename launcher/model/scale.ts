/**
 * `NAME.scale` says how many replicas of a service run, if it was scaled by hand or has `autoscaling`. The others are spare: they keep
 * their definitions, and get updates, but have no tasks. A deploy installs as many definitions as `autoscaling` may need.
 */
import type { Host } from "../system/ports";
import { type LoadPolicy, parseJson } from "./definition";

/** A choice of the number of replicas. Masters take the latest from each other. */
export interface Choice {
  readonly replicas: number;
  /** In seconds since 1970, and later than the choice before, whatever the clocks say. It is 0 until the first change. */
  readonly at: number;
  /** For `events`, like `from 2 to 3 replicas: by hand`. */
  readonly reason?: string;
}

export interface Scale extends Choice {
  /** The number of replicas that the last deploy has installed. With a policy, that is the maximum. */
  readonly declared: number;
  readonly policy?: LoadPolicy;
}

type Store = Pick<Host, "files" | "paths">;

export const scaleFile = ({ paths }: Store, name: string): string => `${paths.tasks}/${name}.scale`;

/** Undefined if the file is missing or damaged. All replicas then run. */
export function readScale(host: Store, name: string): Scale | undefined {
  return parseJson<Scale>(host.files.read(scaleFile(host, name)));
}

export function writeScale(host: Store, name: string, scale: Scale | undefined): void {
  if (scale === undefined) host.files.remove(scaleFile(host, name));
  else host.files.write(scaleFile(host, name), `${JSON.stringify(scale)}\n`);
}
