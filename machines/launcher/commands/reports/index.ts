import type { LogRequests } from "../../../../lib/contracts/requests/logs";
import type { ReportRequests } from "../../../../lib/contracts/requests/reports";
import type { Handlers } from "../../api/handler";
import type { Commands } from "../command";
import { listImages } from "../images/list-images";
import { listPins } from "../images/list-pins";
import { JOB_LOG } from "../jobs/job-log";
import { JOB_STATUS } from "../jobs/job-status";
import { backupJobs, dependents, describeTask, healthChecks } from "./definitions";
import { events } from "./events";
import { faults } from "./faults";
import { isLeading, leadsNow } from "./is-leading";
import { listDeclarations } from "./list-declarations";
import { startLog } from "./start-log";
import { status, statusRequest } from "./status";
import { taskLog } from "./task-log";
import { tellStatus } from "./tell-status";
import { usage } from "./usage";

export const REPORT_COMMANDS: Commands = {
  "is-leading": isLeading,
  status,
  "tell-status": tellStatus,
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
  "health-checks": healthChecks,
  usage,
  images: listImages,
  faults,
};

export const LOG_HANDLERS: Handlers<LogRequests> = {
  "service-log": taskLog,
  "job-log": JOB_LOG,
  "start-log": startLog,
  events,
};
