/** Keeps the values of `.env`, `env_file` and the shell out of messages, whichever code has worded them. */
import { OWN_VARIABLES, type Path } from "./tree";

/** The unit in which values are found, because messages split and join them. An escape may add letters to a word: see `wordsOf`. */
const WORD = /[\p{L}\p{N}]+/gu;

/** In a message, also the examples of a rule, which come from no file. */
const WORD_OR_EXAMPLES = /like "[^"]*"(?:(?:,| or) "[^"]*")*|[\p{L}\p{N}]+/gu;

/** A JSON escape without its backslash, such as `n` or `u001b`. */
const ESCAPE = /^(?:[bfnrt]|u[0-9a-f]{4})/;

/** A word that a message has cut off is known by this many characters. */
const BEGINNING = 6;

/** How many of the values with the same word are compared with a message. The other words of a value find it too. */
const MOST_ORIGINS = 4;

/** Variables that we read ourselves, so that a message about any key may have their values. */
const SETTING = /^(?:COMPOSE|VIRTUAL|LETSENCRYPT)_/;

/** Usual values that are also words of our sentences. */
const ORDINARY =
  /^(?:always|application|bind|bridge|build|cluster|compose|data|database|default|deploy|development|docker|false|files?|folder|host|https?|image|latest|local|mail|name|network|none|port|proxy|root|router|server|services?|task|traefik|true|user|volumes?)$/i;

/** A text from a variable, and the position of a word in it. */
interface Origin {
  /** How the Compose file writes it, like `${TAG}`. */
  readonly reference: string;
  readonly text: string;
  readonly offset: number;
}

/** A part of a message that equals a part of a value. */
interface Quote {
  readonly reference: string;
  readonly start: number;
  readonly end: number;
  /** Whether it is only a part of a host name or a path in the value, as `mail` is in `mail.example.com`. */
  readonly isFragment: boolean;
}

/** Scopes beside those of single keys: the values that we interpret, and those that we only pass on to tasks. */
const [INTERPRETED, PASSED_ON] = ["*", "-"];

/**
 * The values that variables have brought into an application. In a message, `${NAME}` takes the place of each, and of each part of one.
 *
 * A message may have a word like `db` or `80` by chance. So words that the Compose file has itself stay, and the less a value has to do
 * with the key of the message, the longer a match must be.
 */
export class HiddenValues {
  private readonly written = new Set<string>();
  private readonly known = new Set<string>();
  /** By scope and word, in lower case. */
  private readonly origins = new Map<string, Origin[]>();

  /** Notes a text that is no secret, as the user has written it into a Compose file or a program. */
  public allow(text: string): void {
    for (const [word] of text.matchAll(WORD)) this.written.add(word);
  }

  /**
   * Notes a text that has the values of these variables.
   *
   * @param path of the key that gets it
   */
  public add(path: Path, variables: readonly string[], value: string): void {
    const names = variables.filter((name) => !OWN_VARIABLES.includes(name));
    if (names.length === 0) return;
    const reference = names.map((name) => `\${${name}}`).join("");
    const isPassedOn = path[2] === "environment" && path.length > 3 && !SETTING.test(String(path[3]));
    for (const scope of [scopeOf(path), isPassedOn ? PASSED_ON : INTERPRETED])
      for (const text of [value, JSON.stringify(value).slice(1, -1)]) this.index(scope, reference, text);
  }

  /** Notes the values in a completed template, and the words that they form with the text beside them, as in `v${TAG}`. */
  public addCompleted(path: Path, values: ReadonlyMap<string, string>, text: string): void {
    for (const [name, value] of values) this.add(path, [name], value);
    const own = new Set([...values.values()].join(" ").match(WORD));
    const formed = (text.match(WORD) ?? []).filter((word) => !own.has(word) && !this.written.has(word));
    this.add(path, [...values.keys()], formed.join("|"));
  }

  /**
   * A message without those values.
   *
   * @param path of the key that it is about
   */
  public hide(message: string, path: Path = []): string {
    if (this.origins.size === 0) return message;
    let [result, done] = ["", 0];
    for (const { word, index } of wordsOf(message)) {
      // A match may have ended inside this word.
      if (index + word.length <= done || this.written.has(word)) continue;
      const isPassword = /\d/.test(word) && /\D/.test(word);
      const isAlone = message[index - 1] === '"' && message[index + word.length] === '"';
      const find = (scope: string, shortest: number) =>
        this.originsOf(scope, word)
          .map((origin) => quoteAround(message, index, index + word.length, origin))
          .filter((quote) => lengthOf(quote) >= shortest && !isProse(message, quote))
          .sort((one, other) => lengthOf(other) - lengthOf(one))[0];
      const quote =
        find(scopeOf(path), isAlone ? 1 : 4) ??
        find(INTERPRETED, 6) ??
        (isPassword || isAlone ? find(PASSED_ON, 8) : undefined);
      if (quote === undefined) continue;
      result += message.slice(done, Math.max(done, quote.start)) + quote.reference;
      done = quote.end;
    }
    return result + message.slice(done);
  }

  private index(scope: string, reference: string, text: string): void {
    if (this.known.has(`${scope} ${text}`)) return;
    this.known.add(`${scope} ${text}`);
    for (const { 0: word, index: offset = 0 } of text.matchAll(WORD)) {
      for (const key of keysOf(scope, word)) {
        const origins = this.origins.get(key) ?? [];
        if (origins.length < MOST_ORIGINS) this.origins.set(key, [...origins, { reference, text, offset }]);
      }
    }
  }

  private originsOf(scope: string, word: string): Origin[] {
    return keysOf(scope, word)
      .flatMap((key) => this.origins.get(key) ?? [])
      .filter(({ text, offset }) => isSame(text.slice(offset, offset + word.length), word));
  }
}

/** The words of a message, and where they begin. `\nabc` gives both `nabc` and `abc`, because it may be a line break and a word. */
function wordsOf(message: string): { word: string; index: number }[] {
  return [...message.matchAll(WORD_OR_EXAMPLES)].flatMap(({ 0: word, index = 0 }) => {
    const escape = message[index - 1] === "\\" ? (ESCAPE.exec(word)?.[0] ?? "") : "";
    const rest = { word: word.slice(escape.length), index: index + escape.length };
    return escape === "" || rest.word === "" ? [{ word, index }] : [{ word, index }, rest];
  });
}

/** The key of a service, of whichever service, as `extends` and `volumes_from` carry values to others. Each variable is a scope of its own. */
function scopeOf([top = "", , key = "", name = ""]: Path): string {
  if (top !== "services") return String(top);
  return key === "environment" ? `${key}.${name}` : String(key);
}

function keysOf(scope: string, word: string): string[] {
  const parts = word.length < BEGINNING ? [word] : [word, `${word.slice(0, BEGINNING)}…`];
  return parts.map((part) => `${scope} ${part.toLowerCase()}`);
}

function isSame(one: string | undefined, other: string | undefined): boolean {
  return one !== undefined && one.toLowerCase() === other?.toLowerCase();
}

function lengthOf({ start, end }: Quote): number {
  return end - start;
}

/** Widens a word of a message to all that it has in common with the value, so that the signs of a password go too. */
function quoteAround(message: string, from: number, to: number, { reference, text, offset }: Origin): Quote {
  const inValue = (position: number) => text[position - from + offset];
  let [start, end] = [from, to];
  while (isSame(message[start - 1], inValue(start - 1))) start--;
  while (isSame(message[end], inValue(end))) end++;
  // Beside a part of a value, these belong to the sentence or to the path around it.
  if (end - start < text.length) {
    while (/[\s/":]/.test(message.charAt(start))) start++;
    while (/[\s/":]/.test(message.charAt(end - 1))) end--;
  }
  const isFragment = /[\w./-]/.test(`${inValue(start - 1) ?? ""}${inValue(end) ?? ""}`);
  return { reference, start, end, isFragment };
}

/** Whether a match is just a word of the sentence. */
function isProse(message: string, { start, end, isFragment }: Quote): boolean {
  const word = message.slice(start, end);
  const around = `${message[start - 1] ?? " "}${word}${message[end] ?? " "}`;
  return (
    /^[ '][A-Z]?[a-z]+[ ',;:]$|^ (?:HTTPS?|VOLUME)\W$/.test(around) && (isFragment || ORDINARY.test(word))
  );
}
