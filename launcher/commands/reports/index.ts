import type { Commands } from "../command";
import { listDamagedFiles } from "./damaged-files";
import { events } from "./events";
import { isLeading } from "./is-leading";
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
