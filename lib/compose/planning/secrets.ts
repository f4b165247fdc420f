/** Tells secrets from plain values. */
import { ARGUMENT_PREFIX, argumentReference } from "../../contracts/definition-format";
import { allIn, entriesOf, find, OWN_VARIABLES, type Path, type Tree } from "../reading/tree";
import { MOST_VARIABLES, reportSize, type ServiceVariable, variablesOf } from "./environment";
import { hasPassword, isPassword } from "../../private/passwords";
import { repeatsOneOf } from "./repeated-values";
import type { ComposeService } from "./service";

/** A variable with a default, as in `${DB_PASSWORD:-changeme}`. */
const DEFAULT = /\$\{(\w{1,80}):?-([^${}]{1,300})\}/g;

/** Divides the values of an application's services. The command of one may repeat a secret of another, as a server does for its client. */
export function secretsOf(services: readonly ComposeService[]): (service: ComposeService) => ServiceSecrets {
  const variables = services.map((service) => [service, variablesOf(service)] as const);
  const repeats = repeatsOneOf(
    variables.flatMap(([, all]) => all.filter(mayBeSecret).map(({ value }) => value)),
  );
  const secrets = new Map(
    variables.map(([service, all]) => [service, new ServiceSecrets(service, all, repeats)]),
  );
  return (service) => secrets.get(service) as ServiceSecrets;
}

function mayBeSecret({ value, isPlain }: ServiceVariable): boolean {
  return value !== "" && !isPlain;
}

/** The variables of a service, and the words of its commands, divided into plain values and secrets. */
export class ServiceSecrets {
  public readonly environment = new Map<string, string>();
  /** The values of its secret variables, including those that stand for words. */
  public readonly values = new Map<string, string>();
  /** The secret words as a report shows them, by their names. */
  public readonly argTitles = new Map<string, string>();
  /** The secret texts that are written in the Compose file itself. */
  public readonly literals = new Set<string>();
  /** By template, which all words of a command share. */
  private readonly defaults = new Map<string, readonly string[]>();

  /** @param repeats whether a text has the value of a secret variable of the application in it */
  constructor(
    private readonly service: ComposeService,
    variables: readonly ServiceVariable[],
    private readonly repeats: (text: string) => boolean,
  ) {
    for (const variable of variables) {
      const isSecret = mayBeSecret(variable);
      (isSecret ? this.values : this.environment).set(variable.name, variable.value);
      if (isSecret) this.noteLiteral(variable.tree);
    }
    reportSize(service, variables.filter(mayBeSecret));
  }

  /**
   * Whether a word or a config comes from `.env` or the shell, repeats a secret variable, or has a password in it.
   *
   * @param before the words that give it a meaning, like `--password`
   */
  public isSecret(tree: Tree, before?: string): boolean {
    const text = String(tree.value);
    const isSecret =
      this.foreignVariables(tree).length > 0 ||
      this.repeats(text) ||
      hasPassword(text) ||
      (before !== undefined && hasPassword(`${before} ${text}`)) ||
      this.defaultPasswords(tree).some((one) => text.includes(one));
    if (isSecret) this.noteLiteral(tree);
    return isSecret;
  }

  /** The words of a command, with a reference in place of each secret one. */
  public words(path: Path): string[] {
    const words = entriesOf(find(this.service.tree, ...path));
    const programs = words.slice(0, 2).map(({ value }) => value as string);
    const client = programs.find((word) => /^[\w/.-]*(?:mysql|mariadb|-cli|sqlcmd)\w*$/.test(word)) ?? "";
    return words.map((tree, index) => {
      const [word, before] = [tree.value as string, String(words[index - 1]?.value ?? "")];
      const isSecret = this.isSecret(tree, `${client} ${/^-[\w-]+$/.test(before) ? before : ""}`);
      if (word === "" || !isSecret) return word;
      const name = `${ARGUMENT_PREFIX}${String(path[0]).toUpperCase()}_${index + 1}`;
      this.values.set(name, word);
      this.argTitles.set(name, `a part of ${path[0]}`);
      return argumentReference(name);
    });
  }

  /** Reports values from `.env` or the shell in keys that the cluster must know in plain text. */
  public reportPlain(keys: readonly string[]): void {
    for (const key of keys) {
      const tree = find(this.service.tree, key);
      for (const name of new Set(tree && allIn(tree).flatMap((one) => this.foreignVariables(one)))) {
        this.service.report(
          "decided",
          [key],
          `the value of ${name} is in the Terraform configuration, as this key cannot be secret`,
        );
      }
    }
  }

  private noteLiteral(tree: Tree): void {
    if (this.foreignVariables(tree).length === 0) this.literals.add(String(tree.value));
  }

  private defaultPasswords({ template = "" }: Tree): readonly string[] {
    const passwords =
      this.defaults.get(template) ??
      [...template.matchAll(DEFAULT)]
        .slice(0, MOST_VARIABLES)
        .flatMap(([, name = "", value = ""]) =>
          isPassword(name, value) && !this.service.options.plainVariables?.includes(name) ? value : [],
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
