import { Token } from "cdktf";
import type { Construct } from "constructs";
import { checkedText } from "../task-definitions/task-definition";
import { StatementEffect, type TaskRoleStatement } from "./policy-statement";
import { allowing } from "../../../private/iam-policy";

/** A policy of IAM as JSON. Its own variables, such as `${aws:userid}`, reach AWS as written. */
export function policyDocument(scope: Construct, statements: readonly TaskRoleStatement[]): string {
  const Statement = statements.map((statement) => ({
    Sid: statement.sid,
    Effect: statement.effect ?? StatementEffect.ALLOW,
    Action: statement.actions,
    NotAction: statement.notActions,
    Resource: statement.resources,
    NotResource: statement.notResources,
    Condition: statement.conditions,
  }));
  return checkedText(scope, { Version: "2012-10-17", Statement: withStringTokens(Statement) });
}

/** A trust policy that lets one other role assume a role. */
export function trustDocument(roleArn: string): string {
  return allowing({ Principal: { AWS: roleArn }, Action: "sts:AssumeRole" });
}

/** Only in this form is a list or a number that Terraform knows written as JSON. */
function withStringTokens(value: unknown): unknown {
  if (Token.isUnresolved(value)) return Token.asString(value);
  if (Array.isArray(value)) return value.map(withStringTokens);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, withStringTokens(member)]));
}
