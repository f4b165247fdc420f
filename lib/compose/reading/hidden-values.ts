/** Keeps the values of `.env`, `env_file` and the shell out of messages, whichever code has worded them. */
import { OWN_VARIABLES, type Path } from "./tree";

/** The unit in which values are found, because messages split and join them. An escape may add letters to a word: see `wordsOf`. */
const WORD = /\d+(?:\.\d+)+(?![\p{L}\p{N}])|[\p{L}\p{N}]+/gu;

/** In a message, also the examples of a rule, which come from no file. */
const WORD_OR_EXAMPLES = new RegExp(`like "[^"]*"(?:(?:,| or) "[^"]*")*|${WORD.source}`, "gu");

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

/** Short words of our sentences. To replace one would garble the sentence, and so give the value away. */
const SHORT =
  /^(?:an?|add|all|and|any|are|as|at|be|but|by|can|do|for|get|got|has|if|in|IP|is|its?|may|no|not|of|on|one|or|out|own|run|set|so|the|to|up|use|you)$/;

/** Precedes a number that belongs to a rule. */
const BOUND = /\b(?:least|most|from|to|than) $/;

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
  /** Whether it is all of the value, apart from signs at its ends. */
  readonly isWhole: boolean;
}

/** Scopes beside those of single keys: the values that we interpret, and those that we only pass on to tasks. */
const [INTERPRETED, PASSED_ON] = ["*", "-"];

/**
 * The values that variables have brought into an application. In a message, `${NAME}` takes the place of each, and of each part of one.
 *
 * A message may have a word like `db` or `80` by chance. A message about the key that gets a value shows no word of it, however
 * short, except our own words and those that the Compose file has itself. In other messages, a match must be long, or the whole value.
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
      const quote = index + word.length > done ? this.quoteAt(message, index, word, path) : undefined;
      if (quote === undefined) continue;
      result += message.slice(done, Math.max(done, quote.start)) + quote.reference;
      done = quote.end;
    }
    return result + message.slice(done);
  }

  /** The part of a value that a word of a message belongs to, if any. */
  private quoteAt(message: string, index: number, word: string, path: Path): Quote | undefined {
    const find = (scope: string, isValue: (quote: Quote) => boolean) =>
      this.originsOf(scope, word)
        .map((origin) => quoteAround(message, index, index + word.length, origin))
        .filter(isValue)
        .sort((one, other) => lengthOf(other) - lengthOf(one))[0];
    const isAlone = ({ start, end }: Quote) => message[start - 1] === '"' && message[end] === '"';
    if (this.written.has(word)) return find(scopeOf(path), (quote) => quote.isWhole && isAlone(quote));
    const isLong = (quote: Quote, length: number) => lengthOf(quote) >= length && !isOurs(message, quote);
    const isPassword = /\d/.test(word) && /\D/.test(word);
    return (
      find(scopeOf(path), (quote) => !isOurs(message, quote)) ??
      find(INTERPRETED, (quote) => isLong(quote, 6) || (quote.isWhole && isName(message, quote))) ??
      find(PASSED_ON, (quote) => (isPassword || isAlone(quote)) && isLong(quote, 8))
    );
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
  const rest = text.slice(0, start - from + offset) + text.slice(end - from + offset);
  return { reference, start, end, isFragment, isWhole: rest.match(WORD) === null };
}

/** Whether a match stands in a sentence as a word or a number does. */
function isPlainWord(message: string, { start, end }: Quote): boolean {
  const around = `${message[start - 1] ?? " "}${message.slice(start, end)}${message[end] ?? " "}`;
  return message.includes(" ") && /^[ '](?:[A-Z]?[a-z]+|\d+)[ ',;:]$|^ (?:HTTPS?|VOLUME|IP)\W$/.test(around);
}

/** Whether a match is a word or a number of our own sentence. No message quotes a single name of a path or a host. */
function isOurs(message: string, quote: Quote): boolean {
  const word = message.slice(quote.start, quote.end);
  if (!isPlainWord(message, quote)) return false;
  return /^\d/.test(word)
    ? BOUND.test(message.slice(0, quote.start))
    : quote.isFragment || ORDINARY.test(word) || SHORT.test(word);
}

/** Whether a match is a name in quotes or in a path, or all of the text. */
function isName(message: string, quote: Quote): boolean {
  const [before = '"', after = '"'] = [message[quote.start - 1], message[quote.end]];
  const isNumber = /^\d+$/.test(message.slice(quote.start, quote.end));
  if (isNumber) return /(?:^|"|\D\/)$/.test(message.slice(0, quote.start)) && after === '"';
  return !isPlainWord(message, quote) && !/[\w.-]/.test(before + after);
}
