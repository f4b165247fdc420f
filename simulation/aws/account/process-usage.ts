import { descendantsOf, statFields } from "./process-family";

/** Ticks of the kernel's clock in a second, and bytes of a page, on simulated machines. */
const [TICKS, PAGE] = [100, 4096];

/**
 * Use of a process and its descendants, in the fields of Mesos. A real agent reads the task's control group, which simulated machines
 * may not have.
 */
export function processUsage(pid: number): Record<string, number> {
  const stats = descendantsOf([pid]).map(statFields);
  // the fields of proc(5), whose numbers begin with 3 after the name
  const total = (...numbers: number[]) =>
    stats
      .flatMap((fields) => numbers.map((number) => Number(fields[number - 3] ?? 0)))
      .reduce((sum, value) => sum + value, 0);
  return {
    cpus_user_time_secs: total(14, 16) / TICKS,
    cpus_system_time_secs: total(15, 17) / TICKS,
    mem_rss_bytes: total(24) * PAGE,
  };
}
