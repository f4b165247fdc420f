import type { Rules } from "../rules";
import { identity } from "./naming";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/flow_log */
export const FLOW_LOG: Rules = {
  create: (_, world) => identity("fl", "vpc-flow-log", world),
};
