import type { Requests } from "../../lib/contracts/requests";
import { REPORT_HANDLERS } from "../commands/reports";
import type { Handlers } from "./handler";

export const HANDLERS: Handlers<Requests> = {
  ...REPORT_HANDLERS,
};
