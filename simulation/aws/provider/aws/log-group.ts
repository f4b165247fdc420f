import { CloudError } from "../problem";
import type { Rules } from "../rules";
import { text } from "./checks";
import { arn, newName } from "./naming";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/cloudwatch_log_group */
export const LOG_GROUP: Rules = {
  create: (object, world) => {
    const name = text(object.name) ?? newName(text(object.name_prefix) ?? "terraform-");
    // https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_CreateLogGroup.html
    if (name.startsWith("aws/")) {
      throw new CloudError("InvalidParameterException", `Log group name ${name} may not begin with aws/`);
    }
    if (world.cloud.get("aws_cloudwatch_log_group", name) !== undefined) {
      throw new CloudError("ResourceAlreadyExistsException", "The specified log group already exists");
    }
    return {
      id: name,
      name,
      arn: arn("logs", world, `log-group:${name}`),
      log_group_class: "STANDARD",
      deletion_protection_enabled: false,
    };
  },
};
