import type { Construct } from "constructs";
import { ValidationError } from "../../../errors";
import type { ContainerOptions } from "./container-options";

/** Variables from which AWS SDKs would take other credentials than those of the role. */
const CREDENTIALS =
  /^AWS_(?:ACCESS_KEY(?:_ID)?|SECRET_(?:ACCESS_)?KEY|SESSION_TOKEN|WEB_IDENTITY_TOKEN_FILE)$/;

/** @throws ValidationError if a task has another kind of role, such as an ARN or an `IamRole` */
export function validateRoleKind(scope: Construct, { role }: Pick<ContainerOptions, "role">): void {
  if (role !== undefined && typeof role?._bind !== "function") {
    throw new ValidationError(
      scope,
      "'role' must be a TaskRole, got something else; for an existing role, use TaskRole.fromRoleArn",
    );
  }
}

/** @throws ValidationError if a task has variables that would take the place of its role */
export function validateRoleUse(
  scope: Construct,
  { role, environment = {}, secrets = {} }: ContainerOptions,
): void {
  const variables = { ...environment, ...secrets };
  if (role === undefined) return;
  // SDKs ignore an empty key, so a program can blank that of an image or a Compose file.
  const others = Object.keys(variables).filter(
    (name) => name.startsWith("AWS_CONTAINER_") || (CREDENTIALS.test(name) && variables[name] !== ""),
  );
  if (others.length === 0) return;
  throw new ValidationError(
    scope,
    `'role' must be the task's only source of AWS credentials, got also ${others.join(", ")}, which AWS SDKs would prefer; ` +
      `remove those variables, or blank the keys of a Compose file with environment: { NAME: "" }`,
  );
}
