/** The variables that a Compose file gives to a service, and their limits. */
import { unresolvedSecret } from "./unresolved-secrets";
import { VARIABLE_NAME } from "../../task/properties/text-checks";
import { Unreadable } from "../reading/findings";
import { find, membersOf, type Tree } from "../reading/tree";
import type { ComposeService } from "./service";
import { MOST_SECRET_BYTES } from "../../task/properties/task-secret";

/** Most variables of a service. */
export const MOST_VARIABLES = 1000;

/** One variable, perhaps with a default, and nothing else. */
const ONE_VARIABLE = /^\$(?:(\w+)|\{(\w+)(?::?[-?][^$}]*)?\})$/;

/** A variable from `environment` or an `env_file`. */
export interface ServiceVariable {
  readonly name: string;
  readonly value: string;
  readonly tree: Tree;
  /** Whether `plainVariables` declares that it is no secret. */
  readonly isPlain: boolean;
}

/** The variables that have a value, except those that the program replaces. It reports those that no task can have. */
export function variablesOf(service: ComposeService): ServiceVariable[] {
  const { plainVariables = [] } = service.options;
  const all = [...membersOf(find(service.tree, "environment"))];
  if (all.length > MOST_VARIABLES)
    service.refuse(
      ["environment"],
      `must have at most ${MOST_VARIABLES} variables, got ${all.length}; put settings into a file`,
    );
  return all.slice(0, MOST_VARIABLES).flatMap(([name, tree]) => {
    if (tree.value === null || service.replaces(name)) return [];
    const value = tree.value as string;
    const names = [name, wholeVariable(name, tree)];
    const variable = { name, value, tree, isPlain: plainVariables.some((one) => names.includes(one)) };
    if (service.attempt(["environment"], () => checked(variable)) === undefined) return [];
    const unresolved = tree.variables?.length && !variable.isPlain && unresolvedSecret(name, value);
    if (unresolved) service.report("warning", ["environment"], unresolved, "unresolved");
    return variable;
  });
}

/** The variable that makes up the whole value, like `LEVEL` in `LOG: ${LEVEL}`. Any text around it might be a password. */
function wholeVariable(name: string, { template = "" }: Tree): string | undefined {
  const [, bare, braced] =
    ONE_VARIABLE.exec(template.startsWith(`${name}=`) ? template.slice(name.length + 1) : template) ?? [];
  return bare ?? braced;
}

/** A wrong name is not shown, because it may be a line of a key that lacks its quotes. */
function checked(variable: ServiceVariable): ServiceVariable {
  const { name, value, tree } = variable;
  if (!VARIABLE_NAME.test(name))
    throw new Unreadable(
      'the name of a variable must have only ASCII characters, without blanks and "="; rename it',
      tree.at,
    );
  if (value.includes("\0"))
    throw new Unreadable(`the value of ${name} must have no NUL character; remove it`, tree.at);
  return variable;
}

/** Refuses secret variables with which Mesos could not start the task. */
export function reportSize(service: ComposeService, secrets: readonly ServiceVariable[]): void {
  const sizes = secrets.map(({ name, value }) => {
    const json = JSON.stringify({ name, type: "VALUE", value });
    // One of the copies is quoted twice.
    return Math.ceil(Buffer.byteLength(json + json + JSON.stringify(json)) / 3);
  });
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  if (bytes <= MOST_SECRET_BYTES) return;
  service.refuse(
    ["environment"],
    `must have at most ${MOST_SECRET_BYTES} bytes of secrets, with about 40 more for each variable, got ${bytes}; ` +
      `put large ones such as ${secrets[sizes.indexOf(Math.max(...sizes))]?.name} into files, or list them in the property plainVariables`,
  );
}
