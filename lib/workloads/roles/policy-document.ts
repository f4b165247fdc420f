import { definitionText } from "../../task/definition/task-definition";
import { StatementEffect, type TaskRoleStatement } from "./policy-statement";
import { allowing } from "../../private/iam-policy";

/** A policy of IAM as JSON. Its own variables, such as `${aws:userid}`, reach AWS as written. */
export function policyDocument(statements: readonly TaskRoleStatement[]): string {
  return definitionText(policyValue(statements), { preservesTypes: true });
}

/** The same as an object. */
export function policyValue(statements: readonly TaskRoleStatement[]): object {
  const Statement = statements.map((statement) => ({
    Sid: statement.sid,
    Effect: statement.effect ?? StatementEffect.ALLOW,
    Action: statement.actions,
    NotAction: statement.notActions,
    Resource: statement.resources,
    NotResource: statement.notResources,
    Condition: statement.conditions,
  }));
  return { Version: "2012-10-17", Statement };
}

/** A trust policy that lets one other role assume a role. */
export function trustDocument(roleArn: string): string {
  return allowing({ Principal: { AWS: roleArn }, Action: "sts:AssumeRole" });
}
