import { createRequire } from "node:module";
import type * as Yaml from "yaml";
import type { Budget } from "./budget";
import { Fatal } from "./findings";
import { entriesOf, isList, isMapping, type Place, type Scalar, type Tree } from "./tree";

/** No Compose file nests nearly as deep, and the code that follows is recursive. */
const DEEPEST = 40;

/** A value as YAML gives it. */
export interface YamlTree extends Tree {
  /** Whether it is a number that is printed differently from how it is written, like `1.10` or `007`. */
  readonly isRespelled?: boolean;
}

/**
 * The documents of a YAML file, with aliases and merge keys written out.
 *
 * @throws Fatal if it is no YAML, or grows beyond the budget
 */
export function readYaml(file: string, text: string, budget: Budget): Tree[] {
  // Programs without a Compose file do not wait for it to load.
  const yaml = createRequire(__filename)("yaml") as typeof Yaml;
  const lineCounter = new yaml.LineCounter();
  const placeOf = (offset: number): Place => ({ file, line: lineCounter.linePos(offset).line });
  // Its pretty errors quote the line, which may have a password. Its own search for duplicate keys takes quadratic time.
  const options = { schema: "failsafe", lineCounter, prettyErrors: false, uniqueKeys: false } as const;
  return yaml.parseAllDocuments(text, options).map(({ errors: [error], contents }) => {
    if (error !== undefined) {
      const reason = error.message.replace(/:? ".*$|: .*$/s, "");
      const blank = text.search(/^ *\u00a0|[:-]\u00a0/m);
      const hint =
        blank < 0
          ? ""
          : `; line ${placeOf(blank).line} has a no-break space, so replace that with a plain one`;
      throw new Fatal(`this is no valid YAML: ${reason}${hint}`, placeOf(error.pos[0]));
    }
    return new Converter(yaml, placeOf, budget).tree(contents, { file, line: 1 }, 0);
  });
}

/** A value with an anchor, and what each use of it costs. */
interface Anchored {
  readonly tree: Tree;
  readonly size: Size;
}

type Size = { values: number; characters: number; depth: number };

/** Turns the nodes of one document into a tree. */
class Converter {
  private readonly anchors = new Map<string, Anchored>();
  private readonly size: Size = { values: 0, characters: 0, depth: 0 };

  constructor(
    private readonly yaml: typeof Yaml,
    private readonly placeOf: (offset: number) => Place,
    private readonly budget: Budget,
  ) {}

  public tree(node: Yaml.ParsedNode | null, at: Place, depth: number): Tree {
    if (node === null) return { at, value: null };
    if (this.yaml.isAlias(node)) {
      const found = this.anchors.get(node.source);
      if (found === undefined) throw new Fatal(`the alias *${node.source} has no anchor before it`, at);
      this.count(at, { ...found.size, depth: depth + found.size.depth });
      return { ...found.tree, at };
    }
    const before = { ...this.size };
    this.size.depth = depth;
    this.count(at, { values: 1, characters: this.yaml.isScalar(node) ? node.source.length : 0, depth });
    const tag = node.tag === "!reset" || node.tag === "!override" ? node.tag : undefined;
    const value = this.value(node, at, depth + 1);
    const isRespelled =
      this.yaml.isScalar(node) && /^[-+.\d]/.test(node.source) && String(value) !== node.source;
    const tree: YamlTree = { at, tag, value, isRespelled };
    const [values, characters] = [this.size.values - before.values, this.size.characters - before.characters];
    if (node.anchor)
      this.anchors.set(node.anchor, { tree, size: { values, characters, depth: this.size.depth - depth } });
    this.size.depth = Math.max(before.depth, this.size.depth);
    return tree;
  }

  private count(at: Place, { values, characters, depth }: Size): void {
    if (depth > DEEPEST) throw new Fatal(`values must be nested at most ${DEEPEST} deep, got more`, at);
    this.budget.spend(at, "values", values);
    this.budget.spend(at, "characters", characters);
    this.size.values += values;
    this.size.characters += characters;
    this.size.depth = Math.max(this.size.depth, depth);
  }

  private value(node: Exclude<Yaml.ParsedNode, Yaml.Alias>, at: Place, depth: number): Tree["value"] {
    if (this.yaml.isScalar(node)) {
      const isText = node.type !== "PLAIN" || node.tag === "tag:yaml.org,2002:str";
      return isText ? node.source : plainScalar(node.source);
    }
    if (this.yaml.isSeq(node))
      return node.items.map((item) => this.tree(item, item.range ? this.placeOf(item.range[0]) : at, depth));
    return this.mapping(node, at, depth);
  }

  private mapping({ items }: Yaml.YAMLMap.Parsed, outer: Place, depth: number): Map<string, Tree> {
    const own = new Map<string, Tree>();
    for (const { key, value } of items) {
      const at = key === null ? outer : this.placeOf(key.range[0]);
      const name = this.tree(key, at, depth).value;
      if (typeof name === "object") throw new Fatal("a key must be a text; put {{ or [ in quotes", at);
      if (own.has(String(name)))
        throw new Fatal(`the key ${JSON.stringify(name)} is there twice; remove one`, at);
      own.set(String(name), this.tree(value, at, depth));
    }
    const merged = own.get("<<");
    if (merged === undefined) return own;
    own.delete("<<");
    for (const { value } of isList(merged.value) ? entriesOf(merged) : [merged]) {
      if (!isMapping(value)) throw new Fatal("<< must merge a mapping, or a list of mappings", merged.at);
      for (const [name, member] of value) if (!own.has(name)) own.set(name, member);
    }
    return own;
  }
}

/**
 * The meaning of a text without quotes, as for Docker Compose: `yes` and `22:22` are texts, and `0440` is octal.
 *
 * @see https://github.com/yaml/go-yaml#compatibility
 */
function plainScalar(text: string): Scalar {
  if (/^(?:|~|null|Null|NULL)$/.test(text)) return null;
  if (/^(?:true|True|TRUE|false|False|FALSE)$/.test(text)) return /^t/i.test(text);
  const [, sign, digits = ""] =
    /^([-+]?)([\d.].{0,400})$/.exec(text)?.map((part) => part.replace(/_/g, "")) ?? [];
  const literal = digits.replace(/^0(?=[0-7]+$)/, "0o");
  const number = Number(literal || NaN);
  if (!Number.isFinite(number)) return text;
  if (/^(?:0[xob]|[1-9]\d*$)/i.test(literal) && !Number.isSafeInteger(number)) {
    // Compose's whole numbers have 64 bits.
    const whole = BigInt(literal) * BigInt(sign === "-" ? -1 : 1);
    return (sign ? BigInt.asIntN(64, whole) : BigInt.asUintN(64, whole)) === whole ? String(whole) : text;
  }
  // A long number may be a key or an id, and must keep its digits.
  if (/^\d+$/.test(digits) && !Number.isSafeInteger(number)) return text;
  return sign === "-" ? -number : number;
}
