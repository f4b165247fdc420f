/**
 * `NAME.scale` says how many replicas of a service run, if it was scaled by hand or has `autoscaling`. The others are spare: they keep
 * their definitions, and get updates, but have no tasks. A deploy installs as many definitions as `autoscaling` may need.
 */
import type { Scale } from "../../../lib/contracts/scale-format";
import { parseJson } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";

export const scaleFile = ({ paths }: Store, name: string): string => `${paths.tasks}/${name}.scale`;

/** Undefined if the file is missing or damaged. All replicas then run. */
export function readScale(host: Store, name: string): Scale | undefined {
  return parseJson<Scale>(host.files.read(scaleFile(host, name)));
}

export function writeScale(host: Store, name: string, scale: Scale | undefined): void {
  if (scale === undefined) host.files.remove(scaleFile(host, name));
  else host.files.write(scaleFile(host, name), `${JSON.stringify(scale)}\n`);
}
