/** `tasks/NAME.canary` has the canary of a service's last update. It outlasts the update, so that other masters can learn its outcome. */
import type { CanaryPolicy } from "../../../lib/contracts/task-spec";
import { labelOf, parseJson } from "../../runtime/model/definition";
import { readRouterSettings } from "../../runtime/router/routes";
import type { Host, Store } from "../../runtime/system/ports";
import { Failure } from "../commands/command";
import { readPrevious } from "../commands/services/previous";
import { inUse, type Service } from "../model/declared";
import { type Figures, NO_FIGURES, type Outcome } from "./rule";

export interface Canary {
  readonly name: string;
  readonly generation: number;
  /** The hash of the new version. */
  readonly version: string;
  readonly policy: CanaryPolicy;
  readonly figures: Figures;
  /** It is `skipped` if no old version was serving routes. */
  readonly outcome?: Outcome | "skipped";
}

export const canaryFile = ({ paths }: Store, name: string): string => `${paths.tasks}/${name}.canary`;

export const readCanary = (host: Store, name: string): Canary | undefined =>
  parseJson<Canary>(host.files.read(canaryFile(host, name)));

/** The caller holds the lock of the service. */
export function writeCanary(host: Store, canary: Canary): void {
  host.files.write(canaryFile(host, canary.name), `${JSON.stringify(canary)}\n`);
}

/** That of the update which has brought the wanted version. */
export function currentCanary(host: Store, { name, wanted: [first] }: Service): Canary | undefined {
  const canary = readCanary(host, name);
  return canary && first && canary.generation >= first.declaredAt ? canary : undefined;
}

export function hasFailed({ outcome }: Canary): boolean {
  return outcome === "errors" || outcome === "slow" || outcome === "crashes";
}

export const isBlocking = (canary: Canary): boolean => canary.outcome === undefined || hasFailed(canary);

/** The canary that keeps an update from going on: it runs, or has failed and is about to be rolled back. */
export function blockingCanary(host: Store, service: Service | undefined): Canary | undefined {
  const canary = service?.hasPrevious ? currentCanary(host, service) : undefined;
  return canary && isBlocking(canary) ? canary : undefined;
}

/** The router may be in another stack, so the synth cannot check this. */
export function requireRequestLog({ files, paths }: Store, name: string): void {
  if (readRouterSettings(files, paths.routerSettings).requestLog === false)
    throw new Failure(
      `${name} has a canary, which counts the logged requests, but 'router.requestLog' is false; turn that on, or remove 'canary'`,
    );
}

/**
 * Begins the canary of an update. A deploy of the same version continues it, or ends it if it has no policy any more. Call it after
 * `retainPrevious`, and before the new definitions are written.
 */
export function beginCanary(
  host: Host,
  service: Service,
  { generation, version, policy }: Pick<Canary, "generation" | "version"> & Partial<Canary>,
): void {
  const { name, wanted, hasPrevious } = service;
  const isUpdate = wanted.length > 0 && wanted[0]?.hash !== version;
  const begun = hasPrevious && !isUpdate ? currentCanary(host, service) : undefined;
  if (policy === undefined || (!isUpdate && begun === undefined))
    return host.files.remove(canaryFile(host, name));
  const [old] = readPrevious(host, name);
  if (labelOf(old, "definition") === version) return host.files.remove(canaryFile(host, name));
  const hasRival = Boolean(old?.spec?.served?.http.length) && !inUse(service).isStopped;
  const outcome = hasRival ? begun?.outcome : "skipped";
  writeCanary(host, { name, generation, version, policy, figures: begun?.figures ?? NO_FIGURES, outcome });
}
