/** Requests that change nothing. */
import type { None } from "./messages";

export interface ReportRequests {
  ping: { params: None; result: undefined };
  /** The leading master starts tasks, so it knows why one does not start. */
  "is-leading": { params: None; result: boolean };
}
