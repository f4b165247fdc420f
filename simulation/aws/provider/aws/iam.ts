import { CloudError } from "../problem";
import type { Rules, World } from "../rules";
import type { Fields } from "../value";
import { text } from "./checks";
import { iamArn, newId, newName } from "./naming";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/iam_role */
export const IAM_ROLE: Rules = {
  create: (object, world) => named("aws_iam_role", "role", "AROA", object, world),
  remove: (object, { cloud }) => {
    const inProfile = cloud.objects("aws_iam_instance_profile").some(({ role }) => role === object.name);
    const attached = cloud.objects("aws_iam_role_policy_attachment").some(({ role }) => role === object.name);
    const hasPolicy = cloud.objects("aws_iam_role_policy").some(({ role }) => role === object.name);
    if (inProfile) throw deleteConflict("must remove roles from instance profile first");
    if (attached && object.force_detach_policies !== true)
      throw deleteConflict("must detach all policies first");
    if (hasPolicy && object.force_detach_policies !== true)
      throw deleteConflict("must delete policies first");
  },
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/iam_instance_profile */
export const IAM_INSTANCE_PROFILE: Rules = {
  create: (object, world) => named("aws_iam_instance_profile", "instance-profile", "AIPA", object, world),
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/iam_role_policy_attachment */
export const IAM_ROLE_POLICY_ATTACHMENT: Rules = {
  create: (object) => ({ id: `${text(object.role) ?? ""}/${text(object.policy_arn) ?? ""}` }),
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/iam_role_policy */
export const IAM_ROLE_POLICY: Rules = {
  create: (object) => {
    const name = text(object.name) ?? newName(text(object.name_prefix) ?? "terraform-");
    return { id: `${text(object.role) ?? ""}:${name}`, name };
  },
};

function named(type: string, kind: string, prefix: string, object: Fields, { cloud }: World) {
  const name = text(object.name) ?? newName(text(object.name_prefix) ?? "terraform-");
  if (cloud.get(type, name) !== undefined) {
    throw new CloudError("EntityAlreadyExists", `${kind} with name ${name} already exists.`);
  }
  return {
    id: name,
    name,
    arn: iamArn(`${kind}${text(object.path) ?? "/"}${name}`),
    unique_id: newId(prefix).replace("-", "").toUpperCase(),
    create_date: new Date().toISOString().replace(/\.\d+/, ""),
  };
}

function deleteConflict(what: string): CloudError {
  return new CloudError("DeleteConflict", `Cannot delete entity, ${what}.`);
}
