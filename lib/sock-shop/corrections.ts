import type { SockShopService } from "./sock-shop-service";

/** Fields of a service's TaskInfo that replace those of the first release; `undefined` if it has been the same since. */
export function corrections({ shellCommand, healthCheck, released }: SockShopService): object | undefined {
  if (released === undefined) return undefined;
  return {
    command: released.shellCommand === undefined ? undefined : { value: shellCommand },
    health_check: released.healthCheck && changes(released.healthCheck._info(), healthCheck._info()),
  };
}

/** The members of an object that differ from those of an earlier one. */
function changes(before: object, after: object): object {
  const old = new Map<string, unknown>(Object.entries(before));
  return Object.fromEntries(
    Object.entries(after).filter(([name, value]) => JSON.stringify(value) !== JSON.stringify(old.get(name))),
  );
}
