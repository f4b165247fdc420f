import type { Construct } from "constructs";
import { Annotations, Token } from "cdktf";
import { ValidationError } from "../../errors";
import { validateKnownNumber, validateWholeNumber } from "../../private/value-checks";

/** Refuses a number that a property cannot have, by a ValidationError. */
type NumberCheck = (scope: Construct, property: string, value: number) => void;

/** Allows whole numbers in a range. */
export function wholeNumber(first: number, last: number): NumberCheck {
  return (scope, property, value) => validateWholeNumber(scope, property, value, [first, last]);
}

/**
 * Allows all numbers in a range, also fractions.
 *
 * @param reason why there must not be less
 */
export function amount(least: number, most: number, reason?: string): NumberCheck {
  const from = reason === undefined ? `${least}` : `${least}, ${reason},`;
  return (scope, property, value) => {
    validateKnownNumber(scope, property, value);
    if (value >= least && value <= most) return;
    throw new ValidationError(scope, `'${property}' must be from ${from} to ${most}, got ${value}`);
  };
}

/**
 * Mesos gives a container a weight of 100 for each CPU, with 0.1 CPUs for its executor, and Linux takes at most 10,000.
 *
 * @see https://docs.kernel.org/admin-guide/cgroup-v2.html#cpu-interface-files
 */
const MOST_CPUS = 99.9;

/**
 * Allows the numbers of CPUs with which a container starts.
 *
 * @param isImported such a cluster may have version 1 of control groups, which takes more, and so gets only a warning
 */
export function validateCpus(scope: Construct, cpus: number, isImported: boolean): void {
  if (cpus <= MOST_CPUS) return;
  const problem =
    `'cpus' must be at most ${MOST_CPUS}, the most that version 2 of control groups takes, got ${cpus}; ` +
    "reserve fewer, as a task may still use all idle CPUs of its agent";
  if (!isImported) throw new ValidationError(scope, problem, "cpus");
  Annotations.of(scope).addWarning(problem);
}

/** Allows numbers that only Terraform knows, and those that pass another check. */
export function orToken(check: NumberCheck): NumberCheck {
  return (scope, property, value) => {
    if (!Token.isUnresolved(value)) check(scope, property, value);
  };
}

/** Allows port numbers. */
export const validatePort = wholeNumber(1, 65535);

/** Allows lists of port numbers. */
export function validatePorts(scope: Construct, property: string, ports: readonly number[]): void {
  for (const port of ports) validatePort(scope, property, port);
}
