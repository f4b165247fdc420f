import type { Service } from "../reading/model";
import { parseBytes } from "../reading/shapes";

/** The largest heap in a service's variables, as in `-Xmx4g`, in MiB, or 0. The versions before `V10` find no other. */
export function javaHeapMiB({ environment = {} }: Service): number {
  return Object.values(environment)
    .map((value) => /(?:^|\s)-Xmx(\d{1,6}[mMgG])\b/.exec(value ?? "")?.[1] ?? "0")
    .reduce((most, heap) => Math.max(most, parseBytes(heap) / 2 ** 20), 0);
}
