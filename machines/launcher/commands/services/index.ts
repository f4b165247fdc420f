import type { ByHandRequests } from "../../../../lib/contracts/requests/by-hand";
import type { Handlers } from "../../api/handler";
import { handOver } from "../../hand-over/command";
import { checkScale, scaleServices } from "../../scaling/commands";
import type { Commands } from "../command";
import { setImage } from "../images/set-image";
import { amendServices } from "./amend-services";
import { pauseService, restartReplica, resumeService } from "./by-hand";
import { stopService } from "./stop-service";
import { stopTask } from "./stop-task";

export const SERVICE_COMMANDS: Commands = {
  "amend-services": amendServices,
  "stop-service": stopService,
  "stop-task": stopTask,
};

export const BY_HAND_HANDLERS: Handlers<ByHandRequests> = {
  pause: pauseService,
  resume: resumeService,
  "restart-replica": restartReplica,
  "check-scale": checkScale,
  scale: scaleServices,
  "set-image": setImage,
  "hand-over": handOver,
};
