import type { Rules } from "../rules";
import { arn, newId } from "./naming";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/flow_log */
export const FLOW_LOG: Rules = {
  create: (_, world) => {
    const id = newId("fl");
    return { id, arn: arn("ec2", world, `vpc-flow-log/${id}`) };
  },
};
