import { type Pin, pinToken } from "../../protocol/pin-format";
import type { Beginning } from "../../protocol/requests/deploys";
import type { TaskInfo } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import { declaredJob } from "../commands/images/versions";
import { readDefinition, readService, type Service } from "../model/declared";
import { digestOf, pulledDigest, tagOf } from "./pins";

/** A version of a service or a job. */
export interface Declared {
  readonly definition: TaskInfo;
  readonly generation: string;
}

/** The version of a service or a job that this master wants; undefined if it has none, or only damaged ones. */
export function currentOf(
  host: Host,
  name: string,
  service: Service = readService(host, name),
): Declared | undefined {
  for (const { id, declaredAt } of service.wanted) {
    const definition = readDefinition(host, id);
    if (definition !== undefined) return { definition, generation: String(declaredAt) };
  }
  return declaredJob(host, name);
}

/** The pin of the version that this master wants, as a token; undefined if its image is no tag. */
export function currentPinToken(host: Host, name: string): string | undefined {
  const pin = pinOf(host, name, currentOf(host, name)?.definition);
  return pin && pinToken(pin);
}

/** Undefined if the image is no tag. */
export function pinOf(host: Host, name: string, definition: TaskInfo | undefined): Pin | undefined {
  const tag = tagOf(definition);
  if (tag === undefined) return undefined;
  return { tag, digest: digestOf(host, name, definition), isPulled: pulledDigest(definition) !== undefined };
}

/** The pin of the version that this master wants, with its generation; undefined if it has no such service or job. */
export function newestPin(host: Host, name: string): Beginning["pin"] {
  const current = currentOf(host, name);
  if (current === undefined) return undefined;
  return {
    generation: Number(current.generation),
    word: pinToken(pinOf(host, name, current.definition) ?? { tag: "" }),
  };
}
