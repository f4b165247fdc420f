import type { Requests } from "../../lib/contracts/requests";
import { AGENT_HANDLERS } from "../commands/agents";
import { DEPLOY_HANDLERS } from "../commands/deploy-handlers";
import { REPORT_HANDLERS } from "../commands/reports";
import { BY_HAND_HANDLERS } from "../commands/services";
import type { Handlers } from "./handler";

export const HANDLERS: Handlers<Requests> = {
  ...AGENT_HANDLERS,
  ...BY_HAND_HANDLERS,
  ...DEPLOY_HANDLERS,
  ...REPORT_HANDLERS,
};
