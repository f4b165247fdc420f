/** The only entry to this folder. Its two large parts are loaded only when a command runs them. */
import type { OldFormats } from "../../client/cluster/old-formats";
import { refuseBeforeMigration } from "./old-commands";
import { requestOldLauncher } from "./old-launcher";
import { formerServices, isFormerGuard } from "./old-records";
import * as oldRemovals from "./old-removals";
import { refuseRenamedCluster } from "./renamed-cluster";

export type { Migration } from "./migrate";
export { migrationAdvice, refuseSnapshotBeforeMigration } from "./old-commands";
export type { OldRecovery } from "./old-commands-recover";
export { refuseWhileHalted } from "./old-commands-status";

/** For the code that the migration itself imports, and that therefore cannot import this file. */
export const OLD_FORMATS: OldFormats = {
  refuseBeforeMigration,
  requestOldLauncher,
  oldRemovals,
  formerServices,
  isFormerGuard,
  refuseRenamedCluster,
};

/** For `deploy` and `diff`, after a plan has failed at the gate. */
export const loadMigration = () => require("./migrate") as typeof import("./migrate");

export const loadOldRecovery = () =>
  require("./old-commands-recover") as typeof import("./old-commands-recover");
