import type { IConstruct } from "constructs";
import { StatementEffect, type TaskRoleStatement } from "../workloads/roles/policy-statement";
import { TaskRole } from "../workloads/roles/task-role";

const ADMINISTRATOR_POLICY = /:aws:policy\/(?:AdministratorAccess|IAMFullAccess)$/;

/** Finds a `TaskRole` with all rights, or with all of IAM, by which a task can grant itself the rest. */
export function administratorRoles(construct: IConstruct): string[] {
  if (!(construct instanceof TaskRole) || construct._props.permissionsBoundary !== undefined) return [];
  const policies = Object.values(construct._props.managedPolicyArns ?? {});
  return [
    ...construct._statements.filter(allowsAll),
    ...policies.filter((arn) => ADMINISTRATOR_POLICY.test(arn)),
  ].map(
    (grant) =>
      `a task must not control the whole account, got ${JSON.stringify(grant)}; allow only what it needs`,
  );
}

function allowsAll({ effect, actions, notActions, resources, conditions }: TaskRoleStatement): boolean {
  if (effect === StatementEffect.DENY || conditions !== undefined) return false;
  // A Terraform value in the place of a list may be no array.
  const has = (list: unknown, pattern: RegExp) => [list].flat().some((entry) => pattern.test(String(entry)));
  const hasIam = notActions === undefined ? has(actions, /^(?:iam:)?\*$/i) : !has(notActions, /^iam:/i);
  return hasIam && (resources === undefined || has(resources, /^\*$/));
}
