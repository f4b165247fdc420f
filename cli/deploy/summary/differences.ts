/** Words the differences between two versions of some settings. If a value may be a secret, only its property is named. */
import { WORD_PREFIX } from "../../../lib/contracts/definition-format";
import { HIDDEN } from "../../../lib/contracts/spec-record";
import { UNKNOWN } from "./changes";
import { exposureText, opensToEveryone } from "./exposure";
import { HIDDEN_TEXTS, SECRET_VALUES, type Settings } from "./settings";

/** The facts that decide which values must be hidden. */
export interface Redaction {
  /** The values that Terraform calls sensitive, before and after the deploy. */
  readonly sensitive: readonly string[];
  /** Whether the state knows the old version. If not, any of its texts may have come from a sensitive value. */
  readonly knowsOld: boolean;
}

/** The differences, each in a few words. */
export interface Differences {
  readonly certain: string[];
  /** Properties whose new value is known only during the deploy. */
  readonly possible: string[];
}

type Setting = NonNullable<ReturnType<Settings["get"]>>;

/** The properties that each hash covers. */
const HASHED = new Map([
  [SECRET_VALUES, /^secrets(?:\.|Version)/],
  [HIDDEN_TEXTS, /^(?:environment\.|labels\.|(?:shellCommand|command|args|healthCheck|secretsVersion)$)/],
]);

/** Number of characters of a text that are shown. */
const WIDTH = 60;

/** Compares two versions. The parts of something that comes or goes, which have a colon in their names, are left out. */
export function differences(before: Settings, after: Settings, redaction: Redaction): Differences {
  const names = [...new Set([...after.keys(), ...before.keys()])].filter((name) => {
    const [whole = name] = name.split(": ");
    const isAlone = whole === name || before.has(whole) === after.has(whole);
    return isAlone && before.get(name)?.value !== after.get(name)?.value;
  });
  // The value of a new secret is often one that was a plain text until now.
  const addsSecret = names.some((name) => /^(?:secrets\.|files \()/.test(name) && !before.has(name));
  const own = { ...redaction, knowsOld: redaction.knowsOld && !addsSecret };
  const isUncertain = (name: string) => {
    const [from, to] = [before.get(name)?.value, after.get(name)?.value];
    return from !== undefined && to?.includes(UNKNOWN) && !opensToEveryone(name, from, to);
  };
  // A hash of several values also changes with each one that comes or goes.
  const isImplied = (name: string) =>
    names.some((other) => HASHED.get(name)?.test(other) && before.has(other) !== after.has(other));
  return {
    certain: names
      .filter((name) => !isUncertain(name) && !isImplied(name))
      .map((name) => worded(name, before.get(name), after.get(name), own)),
    possible: names.filter(isUncertain),
  };
}

function worded(
  key: string,
  old: Setting | undefined,
  now: Setting | undefined,
  redaction: Redaction,
): string {
  const isSensitive = (text: string) => redaction.sensitive.some((value) => text.includes(value));
  // The host name of a route may be a Terraform value.
  const isOfRoute = !/^(?:environment|secrets|labels)\./.test(key) && isSensitive(key);
  const shownKey = isOfRoute ? "(sensitive)" : key.replace(UNKNOWN, "(not known yet)");
  const name = shownKey.replace(": ", " ").replace(`secrets.${WORD_PREFIX}`, "secret argument ");
  const mayShow = ({ kind, value }: Setting) => {
    if (kind === "number") return true;
    if (kind === "hidden" || kind === "member" || isSensitive(value)) return false;
    if (value.includes(UNKNOWN) || value.includes(HIDDEN)) return false;
    return kind === "name" || isPlainText(key, value);
  };
  const isShown = [old, now].every((one) => one === undefined || mayShow(one));
  const isName = (old ?? now)?.kind === "name";
  const change = { from: old?.value, to: now?.value, isShown };
  const exposure = isName && exposureText(key, shownKey.replace(/: .*/, ""), change);
  if (exposure) return exposure;
  const [from, to] = excerpts(old, now);
  if (old === undefined) return `adds ${name}${isShown ? ` ${to}` : ""}`;
  if (now === undefined) return `removes ${name}${isShown && old.kind !== "text" ? ` ${from}` : ""}`;
  if (!isShown) return `changes ${name}`;
  return old.kind !== "text" || redaction.knowsOld
    ? `${name} from ${from} to ${to}`
    : `changes ${name} to ${to}`;
}

/** Quotes texts. Of long ones it takes the part in which they begin to differ. */
function excerpts(old: Setting | undefined, now: Setting | undefined): string[] {
  const [one = "", other = ""] = [old?.value, now?.value];
  let same = 0;
  while (same < one.length && one[same] === other[same]) same++;
  const start = Math.max(one.length, other.length) <= WIDTH ? 0 : Math.max(0, same - WIDTH / 3);
  return [old, now].map((setting) => {
    if (setting?.kind !== "text") return setting?.value ?? "";
    const { value } = setting;
    const end = start + WIDTH;
    return JSON.stringify(
      `${start > 0 ? "…" : ""}${value.slice(start, end)}${value.length > end ? "…" : ""}`,
    );
  });
}

/** Decides which variables, labels and commands a plan may show. A wrong guess must only hide a value, so it shows nothing but plain words. */

/** Parts of names and texts that announce a password. */
const ANNOUNCES =
  /pass|pw|secret|token|cred|key|auth|login|bearer|salt|seed|mnemonic|licen[cs]e|private|cookie|hook|(?:^|[^a-z])(?:psk|dsn|pin|sig|otp)(?:$|[^a-z])|\s-[apu]/i;

/** Words are between these. A colon counts only in `://` and before a port, because `name:word` may be a login. */
const SEPARATORS = /[\s/.,;=_$"'{}()[\]|<>*-]|&&|:\/\/|:(?=\d)/;

/** Like `debug`, `UTC`, `Berlin`, `v2`, `8080` and `512m`. */
const PLAIN_WORD = /^(?:[A-Z]?[a-z]{0,14}|[A-Z]{1,12}|[a-z]\d{1,2}|\d{1,5}(?:[kmg]b?|m?s|h)?)$/;

/** @param name of the property, like `environment.LOG` */
export function isPlainText(name: string, text: string): boolean {
  return !ANNOUNCES.test(`${name} ${text}`) && text.split(SEPARATORS).every((word) => PLAIN_WORD.test(word));
}
