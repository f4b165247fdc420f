/** Stops a plan in which a deployed construct has another id or scope, and prints the lines that keep it. */
import { Lazy, TerraformLocal, TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { sha256 } from "../contracts/hash";
import { deployedPathOf, pathInStack } from "./construct-paths";
import { withoutTokens } from "./placeholders";
import { isHcl } from "./refuse-hcl";
import { childOf } from "./shared-children";
import { TerraformData } from "./terraform-data";
import { terraformLiteral } from "./terraform-literal";
import { withMetadata } from "./with-metadata";

/** Texts by which a construct is recognized at another path, such as `job migrate`. One that two constructs share is not used. */
type Keys = readonly string[] | (() => readonly string[]);

/** A value that follows from the path of a construct. */
interface Entry {
  readonly rule: keyof typeof REFUSALS;
  readonly keys: Keys;
  readonly value: string;
  /** The line that preserves it: the texts before and after the deployed value. */
  readonly line: readonly [string, string];
  /** Otherwise the state follows a change. */
  readonly isPreserved: boolean;
}

/** Terraform wraps all lines but the indented ones. */
const REFUSALS = {
  path:
    "A deployed construct has another id or scope now, so this deploy would delete its resources or run its jobs again. Undo that edit, " +
    "or import ConstructPaths from cdktf-mesos, and add this before the construct:",
  name:
    "A deployed ComposeApplication has another id now, from which its name comes, so this deploy would replace its services and its " +
    "volume. If it is another application, give it an 'applicationName' of its own. Otherwise undo that edit, or add this property:",
  kind:
    "A deployed HostCluster is a MesosCluster now, or the reverse, so this deploy would take its services down, and start them on other " +
    "machines with empty volumes. Undo that edit. To move, deploy the new cluster in another stack, restore your backups there, and " +
    "then destroy this stack. If you need none of its data, undo the edit and destroy it first. This is the deployed cluster:",
};

/**
 * Records the path of a construct, and refuses another one. A destroy passes.
 *
 * @param isPreserved false if another path does no harm at present
 */
export function preservePath(scope: IConstruct, keys: Keys, isPreserved = true): void {
  // cdktf cannot write conditions in HCL. Such a program has no cluster to lose.
  if (isHcl(scope)) return;
  const line = [`ConstructPaths.keep(stack, ${JSON.stringify(pathInStack(scope))}, `, ");"] as const;
  RenameGuard.of(scope).entries.push({ rule: "path", keys, value: deployedPathOf(scope), line, isPreserved });
}

/** The same for a cluster or a network. The only one of its kind in a stack is recognized even if its name changes too. */
export function preservePathOfNamed(scope: IConstruct, kind: string, name: string): void {
  preservePath(scope, [kind, `${kind} ${name}`]);
}

/** The keys of clusters on own hosts, and on AWS. */
const OTHER_KIND = { hosts: "cluster", cluster: "hosts" };

/**
 * The same for a cluster that the stack creates. It also refuses a state in which that name belongs to the other kind of cluster: the key
 * of that kind is declared as empty, so it has a value only if an earlier deploy has recorded one.
 */
export function preserveCluster(scope: IConstruct, kind: keyof typeof OTHER_KIND, name: string): void {
  preservePathOfNamed(scope, kind, name);
  if (isHcl(scope)) return;
  const keys = [`${OTHER_KIND[kind]} ${name}`];
  RenameGuard.of(scope).entries.push({ rule: "kind", keys, value: "", line: ["", ""], isPreserved: true });
}

/**
 * The dependencies of a check to which a renamed construct looks like a new one. Terraform skips that check after a refusal, so that its
 * advice does not hide the right one.
 */
export function afterRenameGuard(scope: IConstruct): TerraformData[] {
  return isHcl(scope) ? [] : [RenameGuard.of(scope)];
}

/** Records the name of an application that comes from its id, and refuses another one. */
export function preserveApplicationName(scope: IConstruct, keys: Keys, value: string): void {
  const line = ["applicationName: ", `, // of ${pathInStack(scope)}`] as const;
  RenameGuard.of(scope).entries.push({ rule: "name", keys, value, line, isPreserved: true });
}

/** One for each stack, at a path that no refactoring changes. Terraform keeps the old value of each ignored key, so a condition can read it. */
class RenameGuard extends TerraformData {
  public static of(scope: IConstruct): RenameGuard {
    const stack = TerraformStack.of(scope);
    return childOf(stack, "MesosPaths", (id) => new RenameGuard(stack, id));
  }

  public readonly entries: Entry[] = [];

  private constructor(stack: TerraformStack, id: string) {
    super(stack, id, {});
    const atEnd = (produce: () => unknown) => Lazy.anyValue({ produce });
    const table = new TerraformLocal(
      this,
      "Kept",
      atEnd(() => this.table()),
    );
    const values = () => this.byKey().map(([key, { value }]) => [key, terraformLiteral(value)] as const);
    this.addOverride(
      "input",
      atEnd(() => Object.fromEntries(values())),
    );
    this.addOverride(
      "lifecycle",
      atEnd(() => this.checks(`local.${table.friendlyUniqueId}`)),
    );
    withMetadata(this, () => ({ isGuard: true }));
  }

  private table(): object[] {
    return this.preserved().map(([key, { rule, value, line }]) => {
      const [before, after] = line.map(terraformLiteral);
      return { key, rule, value: terraformLiteral(value), before, after };
    });
  }

  /** A construct that is still in the program may only have passed a key on to another one. */
  private checks(table: string): object {
    const preserved = this.preserved();
    const postcondition = [...new Set(preserved.map(([, { rule }]) => rule))].map((rule) => {
      const allowed = rule === "kind" ? '[""]' : `${table}[*].value`;
      const isMoved = `one.rule == "${rule}" && !contains(${allowed}, self.input[one.key])`;
      const moved = (result: string) => `[for one in ${table} : ${result} if ${isMoved}]`;
      const line = 'join("", ["  ", one.before, jsonencode(self.input[one.key]), one.after])';
      return {
        condition: `\${length(${moved("one")}) == 0}`,
        error_message: `${REFUSALS[rule]}\n\${join("\\n", distinct(${moved(line)}))}`,
      };
    });
    return preserved.length === 0
      ? {}
      : { ignore_changes: preserved.map(([key]) => `input.${key}`), postcondition };
  }

  private preserved(): [string, Entry][] {
    return this.byKey().filter(([, { isPreserved }]) => isPreserved);
  }

  private byKey(): [string, Entry][] {
    const found = new Map<string, Entry | undefined>();
    for (const entry of this.entries)
      for (const key of (typeof entry.keys === "function" ? entry.keys() : entry.keys).map(attributeOf))
        found.set(key, found.has(key) ? undefined : entry);
    return [...found].filter((pair): pair is [string, Entry] => pair[1] !== undefined);
  }
}

/** Commands know some resources by keys of their input, such as `hosts`, so these have a prefix. */
function attributeOf(key: string): string {
  if (/^[\w -]{1,80}$/.test(key)) return `of_${key.replace(/ /g, "_")}`;
  return `of_${key.split(" ")[0]}_${sha256(withoutTokens(key)).slice(0, 16)}`;
}
