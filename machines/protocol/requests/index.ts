/** All that commands and provisioners can ask of a launcher. Each topic has a table in a file of its own. */
import type { AgentRequests, ByHandRequests } from "./by-hand";
import type { DeployRequests } from "./deploys";
import type { LogRequests } from "./logs";
import type { ManifestRequests } from "./manifests";
import type { ImageStoreRequests } from "./image-store";
import type { OperationRequests } from "./operations";
import type { ReleaseRequests } from "./releases";
import type { ReportRequests } from "./reports";
import type { RunOnceRequests } from "./run-once";
import type { TrafficRequests } from "./traffic";
import type { WaitRequests } from "./waits";

/**
 * The requests by their names. Each has `params`, a `result`, and optionally the `event` that it sends while it runs. Other releases
 * read and write the same fields, so those must keep their names. A renamed request goes into `FORMER_NAMES`.
 */
export type Requests = AgentRequests &
  ByHandRequests &
  DeployRequests &
  LogRequests &
  ManifestRequests &
  OperationRequests &
  ReleaseRequests &
  ReportRequests &
  RunOnceRequests &
  ImageStoreRequests &
  TrafficRequests &
  WaitRequests;

export type RequestName = keyof Requests;
/** The parameters of a request. */
export type ParamsOf<Name extends RequestName> = Requests[Name]["params"];
/** The result of a request. */
export type ResultOf<Name extends RequestName> = Requests[Name]["result"];
/** The events that the launcher sends while a request runs. */
export type EventOf<Name extends RequestName> = Requests[Name] extends { event: infer Event } ? Event : never;
