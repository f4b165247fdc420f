import type { Requests } from "../../../lib/contracts/requests";
import { AGENT_HANDLERS } from "../commands/agents";
import { DEPLOY_HANDLERS } from "../commands/deploy-handlers";
import { ONE_OFF_HANDLERS } from "../commands/one-off";
import { LOG_HANDLERS, REPORT_HANDLERS } from "../commands/reports";
import { IMAGE_STORE_HANDLERS } from "../commands/images";
import { BY_HAND_HANDLERS } from "../commands/services";
import type { Handlers } from "./handler";

export const HANDLERS: Handlers<Requests> = {
  ...AGENT_HANDLERS,
  ...BY_HAND_HANDLERS,
  ...DEPLOY_HANDLERS,
  ...LOG_HANDLERS,
  ...ONE_OFF_HANDLERS,
  ...IMAGE_STORE_HANDLERS,
  ...REPORT_HANDLERS,
};
