import type { RunOnceRequests } from "../../../../lib/contracts/requests/run-once";
import type { Handlers } from "../../api/handler";
import { holdStarts, runOnce } from "./run-once";

export const ONE_OFF_HANDLERS: Handlers<RunOnceRequests> = { "run-once": runOnce, "hold-starts": holdStarts };
