import { VISITS_LABEL } from "../../lib/contracts/policy-format";

/** The labels of a task that a command starts, with which it reaches a protected service, or with `*` all of them. */
export function visiting(service: string): { labels: { key: string; value: string }[] } {
  return { labels: [{ key: VISITS_LABEL, value: service }] };
}
