import type { Member } from "../../../machines/runtime/feed/network-tables";

/** The agent of every `member`, unless `more` names another. */
export const AGENT = "10.0.0.5";

/** A container whose id and address end in `last`. */
export const member = (service: string, last: number, more: Partial<Member> = {}): Member => ({
  container: `c${last}`,
  service,
  agent: AGENT,
  address: `10.32.0.${last}`,
  startedAt: 100,
  ...more,
});
