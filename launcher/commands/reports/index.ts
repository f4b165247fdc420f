import type { ReportRequests } from "../../../lib/contracts/requests/reports";
import type { Handlers } from "../../api/handler";
import type { Commands } from "../command";
import { listDamagedFiles } from "./damaged-files";
import { events } from "./events";
import { isLeading, leadsNow } from "./is-leading";
import { listDeclarations } from "./list-declarations";
import { status } from "./status";
import { taskLog } from "./task-log";
import { tellStatus } from "./tell-status";
import { unitLog } from "./unit-log";
import { waitService } from "./wait-service";

export const REPORT_COMMANDS: Commands = {
  "damaged-files": listDamagedFiles,
  events,
  "is-leading": isLeading,
  "list-declarations": listDeclarations,
  status,
  "task-log": taskLog,
  "tell-status": tellStatus,
  "unit-log": unitLog,
  "wait-service": waitService,
};

export const REPORT_HANDLERS: Handlers<ReportRequests> = {
  ping: { isHosted: () => true, run: async () => undefined },
  "is-leading": { isHosted: () => true, run: leadsNow },
};
