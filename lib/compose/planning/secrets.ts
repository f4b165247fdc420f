/** Tells secrets from plain values. */
import { WORD_VARIABLE, wordReference } from "../../mesos/task-definitions/definition-format";
import { entriesOf, find, membersOf, own, type Path, type Tree } from "../reading/tree";
import type { ComposeService } from "./service";

/** Names of variables and options that hold passwords. Others end in words like these, but hold something else. */
const SECRET_NAME =
  /pass(?!enger|ive|port|through)|secret|token|credential|api_?key|masterauth|authorization|(?:^|[^a-z])(?:pwd?|psk|keys?|salts?|auth|pepper|cookie|dsn|webhook)(?:$|[^a-z])/i;
const HARMLESS_NAME = /[_.-](?:file|path|dir|enabled?|mode|type|method|name|length|ttl|plugin|port|host)$/i;
const HARMLESS_VALUE = /^(?:true|false|yes|no|on|off|0|1|\/run\/secrets\/[\w.-]+)$/i;

/** `user:password@` in an address, and a name like `password` before `=` or `:`, as in a query or a connection string. */
const CREDENTIALS = /:[^\s:/@]{1,300}@(?!sha256:)|:\/\/[^\s/@]{16,300}@/;
const ASSIGNMENT = /([\w.-]{2,80})["']?\]?\s{0,3}[=:]\s{0,3}["']?(?![$"'\s]|\/run\/secrets\/)/g;

/** Options whose value is a password, in a command for a shell: `--requirepass x`, `mysql -px`, `redis-cli -a x`, `curl -u a:x`. */
const OPTION = /(?:^|\s)--?([\w-]{2,80})\s+["']?(?![-$"'\s])/g;
const SHORT_OPTION =
  /(?:mysql|mariadb).{0,300}\s-p["']?[^\s$"']|-cli\s.{0,300}(?<=\s)-a\s+["']?[^\s$"']|sqlcmd.{0,300}\s-P\s*["']?[^\s$"']|\s-u\s+[^\s:]{1,100}:/s;

/** A variable with a default, as in `${DB_PASSWORD:-changeme}`. */
const DEFAULT = /\$\{(\w{1,80}):?-([^${}]{1,300})\}/g;

/** Variables that follow from the place of the Compose file. */
const OWN_VARIABLES = ["COMPOSE_PROJECT_NAME", "PWD"];

/** A shorter password is a part of too many other words. */
const SHORTEST_PASSWORD = 4;

/** Each value is compared with each password. */
const MOST_VARIABLES = 1000;

/** Whether a variable or an option of this name probably holds a password. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name) && !HARMLESS_NAME.test(name);
}

/** Whether a text has a password in it, by its form. */
export function hasPassword(text: string): boolean {
  const names = [...text.matchAll(ASSIGNMENT), ...text.matchAll(OPTION)].map(([, name = ""]) => name);
  return (
    CREDENTIALS.test(text) ||
    SHORT_OPTION.test(text) ||
    text.includes("PRIVATE KEY") ||
    names.some(isSecretName)
  );
}

/** The variables of a service, and the words of its commands, divided into plain values and secrets. */
export class ServiceSecrets {
  public readonly environment = new Map<string, string>();
  /** The values of its secret variables, including those that stand for words. */
  public readonly values = new Map<string, string>();
  private readonly passwords: readonly string[];
  /** By template, which all words of a command share. */
  private readonly defaults = new Map<string, readonly string[]>();

  constructor(private readonly service: ComposeService) {
    const { environment, secrets, plainVariables = [] } = service.options;
    const all = [...membersOf(find(service.tree, "environment"))];
    if (all.length > MOST_VARIABLES)
      service.report(
        "refused",
        ["environment"],
        `must have at most ${MOST_VARIABLES} variables, got ${all.length}; put settings into a file`,
      );
    for (const [name] of all.filter(([name]) => name.startsWith("CDKTF_MESOS_")))
      service.report(
        "refused",
        ["environment", name],
        "names like this tell agents how to start a task; rename it",
      );
    const variables = all
      .slice(0, MOST_VARIABLES)
      .filter(
        ([name, { value }]) => value !== null && (own(environment, name) ?? own(secrets, name)) === undefined,
      )
      .map(([name, tree]) => ({
        name,
        tree,
        value: tree.value as string,
        isPlain: plainVariables.includes(name),
      }));
    const named = variables.filter(
      ({ name, value, isPlain }) => !isPlain && isSecretName(name) && !HARMLESS_VALUE.test(value),
    );
    this.passwords = [...new Set(named.map(({ value }) => value))].filter(
      ({ length }) => length >= SHORTEST_PASSWORD,
    );
    for (const variable of variables) {
      const { name, tree, value, isPlain } = variable;
      const isSecret = value !== "" && !isPlain && (named.includes(variable) || this.isSecret(tree));
      (isSecret ? this.values : this.environment).set(name, value);
    }
  }

  /** Whether a value comes from `.env` or the shell, or has a password in it. */
  public isSecret(tree: Tree): boolean {
    const text = String(tree.value);
    return (
      this.foreignVariables(tree).length > 0 ||
      hasPassword(text) ||
      [this.passwords, this.defaultPasswords(tree)].some((list) => list.some((one) => text.includes(one)))
    );
  }

  /** The words of a command, with a reference in place of each secret one. */
  public words(path: Path): string[] {
    const words = entriesOf(find(this.service.tree, ...path));
    const programs = words.slice(0, 2).map(({ value }) => value as string);
    const client = programs.find((word) => /^[\w/.-]*(?:mysql|mariadb|-cli|sqlcmd)\w*$/.test(word)) ?? "";
    return words.map((tree, index) => {
      const [word, before] = [tree.value as string, String(words[index - 1]?.value ?? "")];
      const isSecret =
        this.isSecret(tree) || hasPassword(`${client} ${/^-[\w-]+$/.test(before) ? before : ""} ${word}`);
      if (word === "" || !isSecret) return word;
      const name = `${WORD_VARIABLE}${String(path[0]).toUpperCase()}_${index + 1}`;
      this.values.set(name, word);
      return wordReference(name);
    });
  }

  /** Reports values from `.env` or the shell in keys that the cluster must know in plain text. */
  public reportPlain(paths: readonly Path[]): void {
    const below = (tree: Tree): string[] => [
      ...this.foreignVariables(tree),
      ...[...membersOf(tree).values(), ...entriesOf(tree)].flatMap(below),
    ];
    for (const path of paths) {
      const tree = find(this.service.tree, ...path);
      for (const name of new Set(tree && below(tree))) {
        if (isSecretName(name))
          this.service.report(
            "refused",
            path,
            `cannot keep the value of ${name} secret; if it is none, list it in the property plainVariables`,
          );
        else
          this.service.report(
            "decided",
            path,
            `the value of ${name} is in the Terraform configuration, as this key cannot be secret`,
          );
      }
    }
  }

  private defaultPasswords({ template = "" }: Tree): readonly string[] {
    const passwords =
      this.defaults.get(template) ??
      [...template.matchAll(DEFAULT)]
        .slice(0, MOST_VARIABLES)
        .flatMap(([, name = "", value = ""]) =>
          isSecretName(name) &&
          !HARMLESS_VALUE.test(value) &&
          !this.service.options.plainVariables?.includes(name)
            ? value
            : [],
        );
    this.defaults.set(template, passwords);
    return passwords;
  }

  private foreignVariables({ variables = [] }: Tree): string[] {
    return variables.filter(
      (name) => !OWN_VARIABLES.includes(name) && !this.service.options.plainVariables?.includes(name),
    );
  }
}
