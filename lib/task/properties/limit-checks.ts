import type { Construct } from "constructs";
import { UNLIMITED } from "../../contracts/container-spec";
import { ValidationError } from "../../errors";
import { refuseUnknown, validateKind } from "../../private/property-kinds";
import type { TaskUlimit } from "./limit-options";
import { invalid, validateKnownNumber } from "../../private/value-checks";

/** The capabilities that a task has unless it names fewer. */
export const DEFAULT_CAPABILITIES: readonly string[] = [
  ...["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL"],
  ...["SETGID", "SETUID", "NET_BIND_SERVICE", "SETPCAP", "SYS_CHROOT"],
];

/**
 * The names of the limits, which are those of Docker, and also those of `prlimit`.
 *
 * @see https://github.com/docker/go-units/blob/master/ulimit.go
 */
export const ULIMIT_NAMES: readonly string[] = [
  ...["core", "cpu", "data", "fsize", "locks", "memlock", "msgqueue", "nice"],
  ...["nofile", "nproc", "rss", "rtprio", "rttime", "sigpending", "stack"],
];

/** The name of a capability as Mesos writes it. Like Docker, it takes any case, with or without `CAP_`. */
export function capabilityName(given: string): string {
  return given.toUpperCase().replace(/^CAP_/, "");
}

/** @throws ValidationError if a capability is not a default one */
export function validateCapabilities(scope: Construct, property: string, names: readonly string[]): void {
  const other = names.find((name) => !DEFAULT_CAPABILITIES.includes(capabilityName(name)));
  if (other === undefined) return;
  const fix = "a task can only give up capabilities";
  throw invalid(scope, property, `be among ${DEFAULT_CAPABILITIES.join(", ")}`, other, fix);
}

/** @throws ValidationError if a name is unknown, a value is no limit, or a soft limit is above its hard one */
export function validateLimits(scope: Construct, property: string, limits: Record<string, TaskUlimit>): void {
  refuseUnknown(scope, property, limits, ULIMIT_NAMES);
  for (const [name, limit] of Object.entries(limits)) {
    const path = `${property}.${name}`;
    validateKind(scope, path, limit, { kind: "object", isRequired: true });
    const { soft, hard = soft } = limit;
    validateValue(scope, `${path}.soft`, soft);
    validateValue(scope, `${path}.hard`, hard);
    if (hard === UNLIMITED || (soft !== UNLIMITED && soft <= hard)) continue;
    throw new ValidationError(scope, `'${path}.soft' must be at most 'hard', which is ${hard}, got ${soft}`);
  }
}

function validateValue(scope: Construct, property: string, value: number): void {
  validateKind(scope, property, value, { kind: "number", isRequired: true });
  validateKnownNumber(scope, property, value);
  if (Number.isSafeInteger(value) && value >= UNLIMITED) return;
  throw new ValidationError(
    scope,
    `'${property}' must be a whole number from 0 to ${Number.MAX_SAFE_INTEGER}, or -1 for no limit, got ${value}`,
  );
}

/** @throws ValidationError if the limit is below the reservation */
export function validateMemoryLimit(
  scope: Construct,
  { memoryMiB, memoryLimitMiB = memoryMiB }: { readonly memoryMiB: number; readonly memoryLimitMiB?: number },
): void {
  if (memoryLimitMiB >= memoryMiB) return;
  const rule = `be at least 'memoryMiB', which is ${memoryMiB}`;
  throw invalid(scope, "memoryLimitMiB", rule, memoryLimitMiB, "raise it, or set a lower 'memoryMiB'");
}
