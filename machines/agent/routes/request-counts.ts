import type { RequestCounts } from "../../runtime/feed/messages";

/**
 * The requests for some services that HAProxy has answered since its last reload. Backends are named `SERVICE:PORT:NUMBER`, and one that
 * only redirects has port 0.
 *
 * @see https://docs.haproxy.org/2.6/management.html#9.1
 */
export function requestCounts(csv: string, services: readonly string[]): RequestCounts {
  const [names = [], ...rows] = csv.split("\n").map((line) => line.split(","));
  const counts = new Map<string, number>();
  for (const row of rows) {
    const [service = "", port] = row[0]?.split(":") ?? [];
    if (row[1] !== "BACKEND" || !Number(port) || !services.includes(service)) continue;
    const answers = row.filter((_, index) => names[index]?.startsWith("hrsp_"));
    counts.set(
      service,
      answers.reduce((sum, one) => sum + Number(one), counts.get(service) ?? 0),
    );
  }
  return [...counts];
}
