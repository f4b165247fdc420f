import { isObject } from "../../contracts/attempt";

/** A kind of value in `cdktf.json`. */
export interface Kind<T> {
  /**
   * Reads a value.
   *
   * @param place its keys below `context`: `network.vpcId`
   * @throws Error naming the place, the rule and the value
   */
  readonly read: (value: unknown, place: string) => T;
}

/** A kind of value that an environment variable can hold too. */
export interface PlainKind<T> extends Kind<T> {
  /** Description of a right value, for errors: `a whole number`. */
  readonly rule: string;
  /** Reads the text of a variable; `undefined` if it is no such value. */
  readonly parse: (text: string) => T | undefined;
}

function plain<T>(
  rule: string,
  isRight: (value: unknown) => boolean,
  parse: PlainKind<T>["parse"],
): PlainKind<T> {
  const read = (value: unknown, place: string) => {
    if (!isRight(value)) throw settingRefusal(place, `be ${rule}`, value);
    return value as T;
  };
  return { rule, read, parse };
}

/** Texts, with a rule that describes them. */
export function text(rule: string): PlainKind<string> {
  return plain(
    rule,
    (value) => typeof value === "string",
    (given) => given,
  );
}

/** Texts from a list. */
export function oneOf(values: readonly string[]): PlainKind<string> {
  const isRight = (value: unknown) => values.some((one) => one === value);
  return plain(`one of ${values.join(", ")}`, isRight, (given) => (isRight(given) ? given : undefined));
}

/** Numbers that fulfil a condition. */
export function number(rule: string, isRight: (value: number) => boolean): PlainKind<number> {
  const isNumber = (value: unknown) => typeof value === "number" && isRight(value);
  return plain(rule, isNumber, (given) => (isNumber(Number(given)) ? Number(given) : undefined));
}

/** Whole numbers in a range. In a variable, they have digits only. */
export function wholeNumber(
  first: number,
  last: number,
  rule = `a whole number from ${first} to ${last}`,
): PlainKind<number> {
  const { read, parse } = number(rule, (value) => Number.isInteger(value) && value >= first && value <= last);
  return { rule, read, parse: (given) => (/^\d+$/.test(given) ? parse(given) : undefined) };
}

/** Any string. */
export const TEXT = text("a string");

/** Numbers of things. Nobody has a million machines, and a synth with so many would not end. */
export const COUNT = wholeNumber(0, 999_999, "a whole number");

/** Amounts of memory. The largest machines of AWS have 32 TiB. */
export const MEMORY_MIB = wholeNumber(0, 99_999_999, "a whole number");

/** A switch. */
export const TRUE_OR_FALSE: PlainKind<boolean> = plain(
  "true or false",
  (value) => typeof value === "boolean",
  (given) => (given === "true" || given === "false" ? given === "true" : undefined),
);

/** Lists of texts. */
export function texts(rule: string, least = 0): Kind<string[]> {
  const isRight = (value: unknown) =>
    Array.isArray(value) && value.length >= least && value.every((one) => typeof one === "string");
  return plain<string[]>(rule, isRight, () => undefined);
}

/** Lists of values that are all of one kind. */
export function listOf<T>(kind: Kind<T>, rule: string): Kind<T[]> {
  return {
    read(value, place) {
      if (!Array.isArray(value)) throw settingRefusal(place, `be ${rule}`, value);
      return value.map((one: unknown, index) => kind.read(one, `${place}[${index}]`));
    },
  };
}

/** Objects whose keys are names that the user chooses, with values of one kind. */
export function mapOf<T>(kind: Kind<T>, rule: string): Kind<Record<string, T>> {
  return {
    read(value, place) {
      if (!isObject(value)) throw settingRefusal(place, `be ${rule}`, value);
      const entries = Object.entries(value);
      return Object.fromEntries(entries.map(([name, one]) => [name, kind.read(one, `${place}.${name}`)]));
    },
  };
}

/** The kind of a key that may be missing. */
interface Optional<T> extends Kind<T> {
  readonly isOptional: true;
}

/** A kind for keys that may be left out. */
export function optional<T>(kind: Kind<T>): Optional<T> {
  return { ...kind, isOptional: true };
}

/** The keys of an object, each with its kind. A key without a row here does not compile. */
export type Keys<T> = {
  readonly [Key in keyof T]-?: undefined extends T[Key]
    ? Optional<T[Key]>
    : Kind<T[Key]> & { readonly isOptional?: never };
};

/**
 * Objects with these keys and no others.
 *
 * @param name what such an object is, for errors about a key: `a group`
 * @param rule what it must be. By default, the error lists the keys that are required or missing.
 */
export function objectOf<T>(name: string, keys: Keys<T>, rule?: string): Kind<T> {
  const kinds = new Map(Object.entries<Kind<unknown> & { isOptional?: boolean }>(keys));
  const required = [...kinds.keys()].filter((key) => !kinds.get(key)?.isOptional);
  const whole = rule ?? `an object with ${required.join(", ")}`;
  return {
    read(value, place) {
      if (!isObject(value)) throw settingRefusal(place, `be ${whole}`, value);
      const entries = Object.entries(value).flatMap(([key, one]) => {
        const kind = kinds.get(key);
        if (kind === undefined) {
          const known = [...kinds.keys()].join(", ");
          throw new Error(
            `context.${place}.${key} in cdktf.json is not a key of ${name}; there are ${known}`,
          );
        }
        return one === undefined && kind.isOptional ? [] : [[key, kind.read(one, `${place}.${key}`)]];
      });
      const missing = required.filter((key) => !(key in value));
      if (missing.length > 0) {
        const demand = rule === undefined ? `have ${missing.join(", ")} too` : `be ${rule}`;
        throw settingRefusal(place, demand, value);
      }
      return Object.fromEntries(entries) as T;
    },
  };
}

/** The error for a value below `context` in cdktf.json that breaks a rule, such as `be a string`. */
export function settingRefusal(place: string, rule: string, value: unknown): Error {
  return new Error(`context.${place} in cdktf.json must ${rule}, got ${JSON.stringify(value)}`);
}
