import { COMMAND } from "../terminal/print";

/**
 * The warning for a service or job whose move to another stack was not finished.
 *
 * @param options those that choose its cluster, each after a space
 */
export function leftRemark(name: string, stack: string, options = ""): string {
  return (
    `${name} belongs to no stack: it has left the stack ${stack}, and no other has taken it over. ` +
    `To keep it, declare it and run: npx ${COMMAND} deploy. To remove it, run: npx ${COMMAND}${options} stop --remove ${name}`
  );
}

/** A warning for each such service and job, from the reports of a master. */
export function leftRemarks(
  reports: readonly (({ service: string } | { job: string }) & { left_by?: string })[],
): string[] {
  const remarks = reports.flatMap((one) =>
    one.left_by === undefined ? [] : leftRemark("job" in one ? one.job : one.service, one.left_by),
  );
  return [...new Set(remarks)];
}
