/** One line of a `.dockerignore`. */
interface Rule {
  /** The pattern between slashes, each as characters; `**` stands for any number of folders. */
  readonly parts: readonly Part[];
  /** Whether it begins with `!`, and takes paths in again. */
  readonly isException: boolean;
}

/** A name as tests of single characters and stars, or any number of folders. */
type Part = readonly (RegExp | "*")[] | "**";

/**
 * The rules of a `.dockerignore`: the last line that matches a path, or a folder above it, decides.
 *
 * @see https://docs.docker.com/build/concepts/context/#syntax
 */
export class DockerIgnore {
  private readonly rules: readonly Rule[];

  /** @throws Error naming a line that is no pattern */
  constructor(lines: readonly string[]) {
    this.rules = lines.filter((line) => !line.startsWith("#") && line.trim() !== "").flatMap(readRule);
  }

  /** Whether a path with slashes is left out. */
  public ignores(path: string): boolean {
    const names = path.split("/");
    return this.rules.reduce(
      (ignored, { parts, isException }) => (follow(parts, names).matches ? !isException : ignored),
      false,
    );
  }

  /** Whether an exception could take in something below a folder that is left out. */
  public mayKeepBelow(folder: string): boolean {
    const names = folder.split("/");
    return this.rules.some(({ parts, isException }) => isException && follow(parts, names).continues);
  }
}

/** A test of whether no list of lines excludes a path, or all that is below a folder. The empty path is the folder of the rules. */
export function takenBy(
  rules: readonly (readonly string[])[] = [],
): (path: string, isFolder?: boolean) => boolean {
  const lists = rules.map((lines) => new DockerIgnore(lines));
  return (path, isFolder = false) =>
    path === "" || lists.every((one) => !one.ignores(path) || (isFolder && one.mayKeepBelow(path)));
}

function readRule(line: string): Rule[] {
  const isException = line.trim().startsWith("!");
  const pattern = line.trim().slice(isException ? 1 : 0);
  const names: string[] = [];
  for (const name of pattern.trim().split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  // In Docker, "logs/**" means what is in the folder, and "**.log" means "**/*.log".
  if (names.at(-1) === "**") names.splice(-1, 1, "*");
  const split = names.flatMap((name) => (/^\*\*./.test(name) ? ["**", name.slice(1)] : [name]));
  try {
    return names.length === 0 ? [] : [{ parts: split.map(readPart), isException }];
  } catch {
    throw new Error(`got the line ${JSON.stringify(line)}`);
  }
}

function readPart(name: string): Part {
  if (name === "**") return name;
  return (name.match(/\[(?:\\.|[^\]])+\]|\\.|./gsu) ?? []).map((sign) => {
    if (sign === "*") return sign;
    if (sign === "?") return /./su;
    if (sign.startsWith("[")) return new RegExp(sign);
    return new RegExp(`\\u{${[...sign].at(-1)?.codePointAt(0)?.toString(16)}}`, "u");
  });
}

/** Whether a pattern matches a path or a folder above it, and whether it could match something below. */
function follow(parts: readonly Part[], names: readonly string[]): { matches: boolean; continues: boolean } {
  const steps = walk(parts, "**", names, (part, name) => part !== "**" && matchesName(part, name));
  return {
    matches: steps.slice(1).some((places) => places.has(parts.length)),
    continues: [...(steps.at(-1) ?? [])].some((place) => place < parts.length),
  };
}

function matchesName(signs: readonly (RegExp | "*")[], name: string): boolean {
  const letters = [...name];
  // Most names differ at one end, and this saves the walk.
  const differs = (index: number, sign = signs.at(index)) =>
    sign instanceof RegExp && !sign.test(letters.at(index) ?? "");
  if (differs(0) || differs(-1)) return false;
  const steps = walk(signs, "*", letters, (sign, letter) => sign !== "*" && sign.test(letter));
  return steps.at(-1)?.has(signs.length) === true;
}

/** The places in a pattern that each beginning of an input can reach. A regular expression with many stars could take for ever. */
function walk<Sign>(
  pattern: readonly Sign[],
  star: Sign,
  input: readonly string[],
  matches: (sign: Sign, item: string) => boolean,
): Set<number>[] {
  const pastStars = (places: Set<number>): Set<number> => {
    for (const place of places) if (pattern[place] === star) places.add(place + 1);
    return places;
  };
  const steps = [pastStars(new Set([0]))];
  for (const item of input) {
    const next = new Set<number>();
    for (const place of steps.at(-1) ?? []) {
      const sign = pattern[place];
      if (sign === star) next.add(place);
      else if (sign !== undefined && matches(sign, item)) next.add(place + 1);
    }
    steps.push(pastStars(next));
  }
  return steps;
}
