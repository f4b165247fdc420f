import { checkScale, scaleServices } from "../../scaling/commands";
import type { Commands } from "../command";
import { amendServices } from "./amend-services";
import { pauseService, restartReplica, resumeService } from "./by-hand";
import { dropFormerLinks } from "./drop-former-links";
import { installService } from "./install-service";
import { nextGeneration } from "./next-generation";
import { releaseService } from "./release-service";
import { previousVersion, rollBack } from "./roll-back";
import { stopService } from "./stop-service";
import { stopTask } from "./stop-task";

export const SERVICE_COMMANDS: Commands = {
  "amend-services": amendServices,
  "check-scale": checkScale,
  "drop-former-links": dropFormerLinks,
  "install-service": installService,
  "next-generation": nextGeneration,
  "pause-service": pauseService,
  "previous-version": previousVersion,
  "release-service": releaseService,
  "restart-copy": restartReplica,
  "resume-service": resumeService,
  "roll-back": rollBack,
  "scale-services": scaleServices,
  "stop-service": stopService,
  "stop-task": stopTask,
};
