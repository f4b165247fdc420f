/** Decides which digest a deploy gives to a tag. All masters must decide the same, because a pulled digest is part of a service's hash. */
import { parsePin, type Pin } from "../../protocol/pin-format";
import type { DeployOptions } from "../../../lib/contracts/deploy-options";
import type { TaskInfo } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import { readPrevious } from "../commands/services/previous";
import { readHandOver } from "../hand-over/files";
import { currentOf, pinOf } from "./current";
import { noteImage, readHistory } from "./history";
import { tagOf, writePin } from "./pins";

/** The pin for an uploaded definition; undefined if its image is no tag. */
export function chosenPin(
  host: Host,
  name: string,
  uploaded: TaskInfo | undefined,
  { pulls = [], pin }: DeployOptions,
): Pin | undefined {
  const tag = tagOf(uploaded);
  if (tag === undefined) return undefined;
  const own = currentOf(host, name);
  const token = pin ?? (own === undefined ? readHandOver(host, name)?.pin : undefined);
  const current = token === undefined ? pinOf(host, name, own?.definition) : parsePin(token, tag);
  const known = [...pulls.map((one) => parsePin(one, tag)), current].find((one) => one?.tag === tag);
  // Without a current one, the definitions may be damaged, and the stored pin applies.
  if (known !== undefined || own === undefined) return known ?? { tag };
  // If the program returns to a tag, the agents' own copies may be older than the image that ran.
  return { tag, digest: readHistory(host, name, tag)[0]?.image.split("@")[1] };
}

/** The image to put into the definitions, if it is not the declared one. */
export function pulledImage(pin: Pin | undefined): string | undefined {
  return pin?.isPulled ? `${pin.tag}@${pin.digest}` : undefined;
}

/** Stores a pin, and notes the image that it replaces. Call it before the new definitions are written. */
export function installPin(host: Host, name: string, pin: Pin | undefined): void {
  const current = currentOf(host, name);
  if (current !== undefined && (pin?.isPulled || pin?.tag !== tagOf(current.definition))) {
    // After an update that was interrupted, the wanted version may never have served.
    const [definition = current.definition] = readPrevious(host, name);
    noteImage(host, name, { ...current, definition }, pulledImage(pin) ?? "");
  }
  if (pin?.digest !== undefined && !pin.isPulled) writePin(host, name, pin.tag, pin.digest);
}
