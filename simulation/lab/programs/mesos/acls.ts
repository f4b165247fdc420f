import { parseJson } from "../../../mesos/json-value";
import { MESSAGES } from "../../../mesos/messages";

/**
 * Actions that a rule can allow, limited to those the stand-ins check. The value is the rule's field for the action's object.
 *
 * @see https://github.com/apache/mesos/blob/master/include/mesos/authorizer/acls.proto
 */
export const ACTIONS = {
  register_agents: "agents",
  register_frameworks: "roles",
  run_tasks: "users",
  teardown_frameworks: "framework_principals",
  drain_agents: "agents",
  deactivate_agents: "agents",
  reactivate_agents: "agents",
  mark_agents_gone: "agents",
  view_frameworks: "users",
  view_tasks: "users",
  view_executors: "users",
  view_flags: "flags",
  access_sandboxes: "users",
  access_mesos_logs: "logs",
  get_endpoints: "paths",
} as const;

/** An action that a rule can allow. */
export type Action = keyof typeof ACTIONS;

interface Entity {
  readonly type?: "SOME" | "ANY" | "NONE";
  readonly values?: readonly string[];
}

/** A rule: principals, and the objects to which they may do something. */
export type Rule = Readonly<Record<string, Entity>>;

/** Value of `--acls`. */
export type Acls = Readonly<Partial<Record<Action, readonly Rule[]>>> & { readonly permissive?: boolean };

/** Whether an action is allowed. `object` is missing if the action does not concern a single known object. */
export type May = (action: Action, object?: string) => boolean;

/**
 * Parses the value of `--acls`. Unknown actions are ignored.
 *
 * @throws Error when a rule lacks its principals or its objects
 */
export function readAcls(text: string): Acls {
  const acls = parseJson(text) as Acls;
  for (const [action, object] of Object.entries(ACTIONS)) {
    for (const rule of acls[action as Action] ?? []) {
      const missing = ["principals", object].filter((field) => rule[field] === undefined);
      if (missing.length > 0)
        throw new Error(MESSAGES.missingFields(missing.map((field) => `${action}.${field}`)));
    }
  }
  return acls;
}

/**
 * Permissions of a principal, or of a request without one. Everything is allowed if there are no rules.
 *
 * The first rule that matches both principal and object decides. If none matches, `permissive` decides.
 *
 * @see https://github.com/apache/mesos/blob/master/src/authorizer/local/authorizer.cpp
 */
export function allowed(acls: Acls | undefined, principal: string | undefined): May {
  return (action, object) => {
    if (acls === undefined) return true;
    const isRequested = ({ principals, [ACTIONS[action]]: objects }: Rule) =>
      [
        [principal, principals as Entity],
        [object, objects as Entity],
      ] as const;
    const rule = acls[action]?.find((other) =>
      isRequested(other).every(([one, entity]) => isAbout(one, entity)),
    );
    if (rule === undefined) return acls.permissive ?? true;
    return isRequested(rule).every(([one, entity]) => entity.type !== "NONE" && isAbout(one, entity));
  };
}

/** Whether an entity of a rule matches a principal or object. An undefined one matches no list of names. */
function isAbout(one: string | undefined, { type = "SOME", values = [] }: Entity): boolean {
  return type !== "SOME" || (one !== undefined && values.includes(one));
}
