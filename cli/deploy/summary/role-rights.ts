/** Finds changes to the rights that the IAM roles of tasks have. */
import { ROLE_POLICY_NAME } from "../../../lib/contracts/role-format";
import { listOf } from "../../../client/stacks/template";
import { parsed } from "../../../lib/contracts/attempt";
import type { Change } from "./changes";
import type { Summary } from "./summary";
import type { Tasks } from "./tasks";

/** AWS may return a list of one entry as that entry. */
type Statement = Partial<Record<`${"" | "Not"}${"Action" | "Resource"}`, string | string[]>> & {
  readonly Effect?: string;
  readonly Condition?: object;
};

interface Right {
  readonly action: string;
  readonly target: string;
}

/** Lists the services and jobs whose `TaskRole` gets other statements. */
export function roleItems(changes: readonly Change[], { all }: Tasks): Summary["access"] {
  return changes
    .filter(
      ({ type, action, after }) =>
        action && type === "aws_iam_role_policy" && after?.name === ROLE_POLICY_NAME,
    )
    .flatMap((policy) =>
      all
        .filter(({ resource }) => listOf(resource.block?.depends_on).includes(policy.address))
        .map(({ name, resource: { cluster } }) => ({
          name,
          cluster,
          action: "change" as const,
          detail: `its role ${difference(policy) || "gets new statements"}`,
          addresses: [],
        })),
    );
}

/** Empty if a policy is sensitive or not known yet, or if only the values of conditions change. */
function difference({ before, after }: Change): string {
  const [old, now] = [before === undefined ? [] : rightsIn(before.policy), rightsIn(after?.policy)];
  if (old === undefined || now === undefined) return "";
  return [...extra("gains", now, old), ...extra("loses", old, now)].join("; ");
}

/** Words the rights that the others lack, with one text for each target. */
function extra(verb: string, rights: readonly Right[], others: readonly Right[]): string[] {
  const known = new Set(others.map(({ action, target }) => `${action} ${target}`));
  const actions = new Map<string, string[]>();
  for (const { action, target } of rights)
    if (!known.has(`${action} ${target}`)) actions.set(target, [...(actions.get(target) ?? []), action]);
  return [...actions].map(([target, list]) => `${verb} ${list.join(", ")} on ${target}`);
}

function rightsIn(policy: unknown): Right[] | undefined {
  const statements = parsed<{ Statement?: Statement | Statement[] }>(String(policy))?.Statement;
  return statements && [statements].flat().flatMap(rightsOf);
}

function rightsOf({ Effect, Action, NotAction, Resource, NotResource, Condition }: Statement): Right[] {
  const entries = (some?: string | string[], others?: string | string[]) =>
    [some ?? `all except ${[others].flat().join(" ")}`].flat();
  const [denial, limit] = [Effect === "Deny" ? "a denial of " : "", Condition ? " with conditions" : ""];
  return entries(Action, NotAction).flatMap((action) =>
    entries(Resource, NotResource).map((resource) => ({ action: denial + action, target: resource + limit })),
  );
}
