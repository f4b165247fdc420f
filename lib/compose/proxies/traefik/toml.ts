import { Fatal } from "../../reading/findings";
import { type Setting, settingOf } from "../settings";

const TOKEN = /#.*|"""[^]*?"""|'''[^]*?'''|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|[\w+:.-]+|\n|\S/g;

/** Longer names, which nesting makes too, are not Traefik's. */
const LONGEST_KEY = 300;

/**
 * The settings in a TOML file. Each table is one too, because an empty one switches something on.
 *
 * @throws Fatal if it is no TOML
 * @see https://toml.io/en/v1.0.0
 */
export function readToml(file: string, text: string): Setting[] {
  return new TomlReader(file, text).document();
}

class TomlReader {
  /** The next one is the last. */
  private readonly tokens: { readonly token: string; readonly line: number }[] = [];
  private readonly settings: Setting[] = [];
  private line = 1;

  constructor(
    private readonly file: string,
    text: string,
  ) {
    for (const [token] of text.matchAll(TOKEN)) {
      if (/^["']$/.test(token)) this.refuse();
      if (!/^[#\n]/.test(token)) this.tokens.push({ token, line: this.line });
      this.line += token.split("\n").length - 1;
    }
    this.tokens.reverse();
  }

  public document(): Setting[] {
    let table = "";
    while (this.tokens.length > 0) {
      if (this.takes("[")) {
        const isList = this.takes("[");
        table = `${this.key("]")}.${isList ? `${this.settings.length}.` : ""}`;
        if (isList && !this.takes("]")) this.refuse();
        this.add(table.slice(0, -1), "");
      } else this.member(table);
    }
    return this.settings;
  }

  private member(table: string): void {
    const key = table + this.key("=");
    this.add(key, this.value(key));
  }

  private key(end: string): string {
    let key = this.word();
    while (!this.takes(end)) key += this.word();
    return key;
  }

  private value(key: string): string {
    if (key.length > LONGEST_KEY) this.refuse();
    const entries: string[] = [];
    if (this.takes("{")) for (; !this.takes("}"); this.takes(",")) this.member(`${key}.`);
    else if (this.takes("["))
      for (; !this.takes("]"); this.takes(",")) entries.push(this.value(`${key}.${entries.length}`));
    else return this.word();
    return entries.join(",");
  }

  private word(): string {
    const { token = "", line = this.line } = this.tokens.pop() ?? {};
    this.line = line;
    if (!/^["'\w+:.-]/.test(token)) this.refuse();
    const quotes = /^(?:"""|'''|"|')?/.exec(token)?.[0].length ?? 0;
    const text = token.slice(quotes, token.length - quotes);
    return token.startsWith('"') ? text.replace(/\\(["\\])/g, "$1") : text;
  }

  private takes(token: string): boolean {
    return this.tokens[this.tokens.length - 1]?.token === token && this.tokens.pop() !== undefined;
  }

  private add(key: string, value: string): void {
    this.settings.push(settingOf(key, { at: { file: this.file, line: this.line }, value }));
  }

  private refuse(): never {
    throw new Fatal("this is no valid TOML", { file: this.file, line: this.line });
  }
}
