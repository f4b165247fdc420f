import type * as policy from "../../lib/contracts/policy-format";

const VISITS_LABEL: typeof policy.VISITS_LABEL = "cdktf-mesos:visits";

/** The labels of a task that a command starts, with which it reaches a protected service, or with `*` all of them. */
export function visiting(service: string): { labels: { key: string; value: string }[] } {
  return { labels: [{ key: VISITS_LABEL, value: service }] };
}
