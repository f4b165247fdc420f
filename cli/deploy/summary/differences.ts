/** Words the differences between two versions of some settings. If a value may be a secret, only its property is named. */
import { HIDDEN } from "../../../lib/contracts/spec-record";
import { UNKNOWN } from "./changes";
import { type Setting, type Settings } from "./settings";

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

/** A setting whose value differs. `setting` is either of its versions. */
interface Changed {
  readonly key: string;
  readonly setting: Setting;
  readonly old?: Setting;
  readonly now?: Setting;
}

/** Number of characters of a text that are shown. */
const WIDTH = 60;

/** Compares two versions. The parts of something that comes or goes are left out. */
export function differences(before: Settings, after: Settings, redaction: Redaction): Differences {
  const changes = [...new Map([...after, ...before])]
    .map(([key, setting]): Changed => ({ key, setting, old: before.get(key), now: after.get(key) }))
    .filter(({ setting: { name, part }, old, now }) => {
      const isAlone = part === undefined || before.has(name) === after.has(name);
      return isAlone && old?.value !== now?.value;
    });
  // The value of a new secret is often one that was a plain text until now.
  const addsSecret = changes.some(({ setting, old }) => setting.isSecret && old === undefined);
  const own = { ...redaction, knowsOld: redaction.knowsOld && !addsSecret };
  const isUncertain = ({ old, now }: Changed) => old !== undefined && now?.value.includes(UNKNOWN);
  // A hash of several values also changes with each one that comes or goes.
  const implied = changes.flatMap(({ setting, old, now }) => (old && now ? [] : (setting.hashes ?? [])));
  return {
    certain: changes
      .filter((one) => !isUncertain(one) && !implied.includes(one.key))
      .map((one) => worded(one, own)),
    possible: changes.filter(isUncertain).map(({ key }) => key),
  };
}

function worded({ key, setting, old, now }: Changed, redaction: Redaction): string {
  const isSensitive = (text: string) => redaction.sensitive.some((value) => text.includes(value));
  const isHidden = !setting.hasLiteralName && isSensitive(key);
  const subject = isHidden ? "(sensitive)" : setting.name.replace(UNKNOWN, "(not known yet)");
  const name = isHidden || setting.part === undefined ? subject : `${subject} ${setting.part}`;
  const mayShow = ({ kind, value }: Setting) => {
    if (kind === "number") return true;
    if (kind === "hidden" || kind === "member" || isSensitive(value)) return false;
    if (value.includes(UNKNOWN) || value.includes(HIDDEN)) return false;
    return kind === "name" || isPlainText(key, value);
  };
  const isShown = [old, now].every((one) => one === undefined || mayShow(one));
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
