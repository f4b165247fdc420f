/** Labels, flags, variables and the keys of a proxy's files, all as texts under names with dots. */
import type { ComposeService } from "../planning/service";
import { entriesOf, find, isList, isMapping, membersOf, type Tree } from "../reading/tree";
import type { Topic } from "../reading/findings";

/** One setting, and where it comes from. */
export interface Setting {
  /** The part of its name that is left to read. */
  readonly key: string;
  /** A list has commas between its entries. */
  readonly value: string;
  /** Its whole name for messages, without the values of variables. */
  readonly name: string;
  readonly tree: Tree;
}

/** A setting that the routers cannot carry out. Its message quotes no value, as that may come from `.env`. */
export class Refusal extends Error {
  constructor(
    public readonly setting: Setting,
    message: string,
    public readonly topic?: Topic,
  ) {
    super(message);
  }
}

/** The result of an action, or its refusal. */
export function orRefusal<Result>(action: () => Result): Result | Refusal {
  try {
    return action();
  } catch (error) {
    if (error instanceof Refusal) return error;
    throw error;
  }
}

/** The result of an action; undefined if it is refused. */
export function unlessRefused<Result>(action: () => Result): Result | undefined {
  const result = orRefusal(action);
  return result instanceof Refusal ? undefined : result;
}

/** The fix for most refusals. */
export const OWN_ROUTES = "give the service the property routes instead";

/** The fix for a login that the routers cannot carry out. */
export const OWN_LOGIN = "give the service the property routes, with password, htpasswd or cidrs";

/** The refusal of a setting that may keep visitors out. Routes of the user's own must then do that. */
export class GuardRefusal extends Refusal {
  constructor(setting: Setting, message: string) {
    super(setting, message, "routes");
  }
}

/** A refusal that ends with the usual fix. */
export function orRoutes(setting: Setting, text: string): Refusal {
  return new Refusal(setting, `${text}, or ${OWN_ROUTES}`, "routes");
}

/** The same for a login. */
export function orLogin(setting: Setting, text: string): Refusal {
  return new GuardRefusal(setting, `${text}, or ${OWN_LOGIN}`);
}

/** Settings by their keys, whose case does not count. A later one replaces an earlier one. */
export class Settings {
  private readonly byKey: ReadonlyMap<string, Setting>;

  constructor(all: readonly Setting[] = []) {
    this.byKey = new Map(all.map((one) => [one.key.toLowerCase(), one]));
  }

  public get all(): Setting[] {
    return [...this.byKey.values()];
  }

  public get first(): Setting | undefined {
    return this.byKey.values().next().value;
  }

  /** @param key in lower case, as for all methods */
  public get(key: string): Setting | undefined {
    return this.byKey.get(key);
  }

  public find(key: RegExp): Setting | undefined {
    return this.all.find((one) => key.test(one.key.toLowerCase()));
  }

  public flag(key: string): boolean | undefined {
    const value = this.get(key)?.value;
    return value === undefined ? undefined : /^(?:1|t|true)$/i.test(value.trim());
  }

  /** Whether a section is there, and is not switched off as in `tls=false`. */
  public has(key: string): boolean {
    return this.get(key)?.value ? this.flag(key) === true : this.below(key).first !== undefined;
  }

  public list(key: string): string[] {
    return listOf(this.get(key));
  }

  /** The settings of a section. Its own value has the empty key. */
  public below(key: string): Settings {
    const inside = this.all.filter((one) => `${one.key.toLowerCase()}.`.startsWith(`${key}.`));
    return new Settings(inside.map((one) => ({ ...one, key: one.key.slice(key.length + 1) })));
  }

  /** All sections, by their names in lower case. */
  public sections(): Map<string, Settings> {
    const named = this.all.filter(({ key }) => key !== "");
    const found = Map.groupBy(named, ({ key }) => (key.split(".")[0] ?? "").toLowerCase());
    const below = (one: Setting) => ({ ...one, key: one.key.split(".").slice(1).join(".") });
    return new Map([...found].map(([name, members]) => [name, new Settings(members.map(below))]));
  }

  /** @throws Refusal if a key is not one of these */
  public only(keys: RegExp): void {
    const other = this.all.find(({ key }) => key !== "" && !keys.test(key.toLowerCase()));
    if (other !== undefined) throw orRoutes(other, "the cluster's router has no such setting; remove it");
  }
}

/** The entries of a setting that is a list. */
export function listOf(setting: Setting | undefined): string[] {
  return (setting?.value ?? "").split(",").flatMap((entry) => entry.trim() || []);
}

/** A setting whose name may have been made of variables, as in `traefik.http.routers.${NAME}.rule=…`. */
export function settingOf(key: string, tree: Tree, value = String(tree.value ?? "")): Setting {
  const [, written] =
    /^-{0,2}((?:traefik|entrypoints|certificatesresolvers)\.[^=]*)=/i.exec(tree.template ?? "") ?? [];
  return { key, value, tree, name: written ?? key };
}

/** The values in a tree, with the names of the mappings around them. */
export function flattened(tree: Tree | undefined, key = ""): Setting[] {
  if (tree === undefined) return [];
  const entries = entriesOf(tree);
  const isNested = entries.some(({ value }) => isList(value) || isMapping(value));
  const parts = isNested ? [...entries.entries()] : [...membersOf(tree)];
  if (parts.length > 0)
    return parts.flatMap(([name, part]) => flattened(part, key ? `${key}.${name}` : `${name}`));
  const value = typeof tree.value === "object" ? entries.map((one) => one.value).join(",") : undefined;
  return [settingOf(key, tree, value)];
}

/** The variables of a service that have a value. */
export function variablesOf({ tree }: ComposeService): Settings {
  return new Settings(flattened(find(tree, "environment")).filter(({ value }) => value !== ""));
}

/** Whether a part of a setting's value is in the Compose file itself. */
export function isWritten(text: string, { tree: { variables = [], template = "" } }: Setting): boolean {
  return variables.length === 0 || template.toLowerCase().includes(text.toLowerCase());
}
