import { CloudError } from "../problem";
import type { Rules } from "../rules";
import { text } from "./checks";
import { arn, newName } from "./naming";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/secretsmanager_secret */
export const SECRET: Rules = {
  create: (object, world) => {
    const name = text(object.name) ?? newName(text(object.name_prefix) ?? "terraform-");
    if (world.cloud.objects("aws_secretsmanager_secret").some((other) => other.name === name)) {
      throw new CloudError(
        "ResourceExistsException",
        `The operation failed because the secret ${name} already exists.`,
      );
    }
    const own = arn("secretsmanager", world, `secret:${name}-AbCdEf`);
    return { id: own, arn: own, name };
  },
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/secretsmanager_secret_version */
export const SECRET_VERSION: Rules = {
  create: (object) => {
    const version = newName("");
    return {
      id: `${text(object.secret_id) ?? ""}|${version}`,
      version_id: version,
      version_stages: ["AWSCURRENT"],
    };
  },
};
