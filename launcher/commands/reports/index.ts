import type { ReportRequests } from "../../../lib/contracts/requests/reports";
import type { Handlers } from "../../api/handler";
import type { Commands } from "../command";
import { listPins } from "../images/list-pins";
import { JOB_STATUS } from "../jobs/job-status";
import { backupJobs, dependents, describeTask } from "./definitions";
import { events } from "./events";
import { faults } from "./faults";
import { isLeading, leadsNow } from "./is-leading";
import { listDeclarations } from "./list-declarations";
import { status, statusRequest } from "./status";
import { taskLog } from "./task-log";
import { tellStatus } from "./tell-status";
import { unitLog } from "./unit-log";

export const REPORT_COMMANDS: Commands = {
  events,
  "is-leading": isLeading,
  status,
  "task-log": taskLog,
  "tell-status": tellStatus,
  "unit-log": unitLog,
};

export const REPORT_HANDLERS: Handlers<ReportRequests> = {
  ping: { isHosted: () => true, run: async () => undefined },
  "is-leading": { isHosted: () => true, run: leadsNow },
  status: statusRequest,
  jobs: JOB_STATUS,
  declarations: listDeclarations,
  pins: listPins,
  dependents,
  "describe-task": describeTask,
  "backup-jobs": backupJobs,
  faults,
};
