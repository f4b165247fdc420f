/** Finds out from a Dockerfile what its image will have, without building it. */
import { posix } from "node:path";
import {
  expand,
  type Instruction,
  instructionsOf,
  listedWords,
  rawWords,
  UNKNOWN,
} from "./dockerfile-syntax";

/** The settings of a build. */
export interface DockerfileOptions {
  /** @default - the last stage */
  readonly target?: string;
  readonly buildArgs?: Readonly<Record<string, string>>;
  /**
   * The configuration of the base image, whose name a first reading gives.
   *
   * @default - paths that depend on it are unknown
   */
  readonly base?: { readonly env: Readonly<Record<string, string>>; readonly workdir?: string };
}

/** An instruction that changes files. */
export interface BuildStep {
  /** Paths or patterns of the context that it copies as they are. It has none if it runs a program, or takes files from elsewhere. */
  readonly sources: readonly string[];
  /** Those of which it copies only a part, with `--exclude`. */
  readonly partly?: readonly string[];
  /** Absolute, and with a final slash if it is written as a folder. Without it, the step may change any path. */
  readonly destination?: string;
  /** The stage or image from which it copies, and the absolute paths there. */
  readonly from?: { readonly stage: string; readonly paths: readonly string[] };
}

/** The target stage of a Dockerfile, with the stages that it starts from. */
export interface DockerfileImage {
  /** The image in the first `FROM` of these stages, or `scratch`. It is missing if it cannot be determined. */
  readonly base?: string;
  /** The absolute paths of their `VOLUME`, without those of the base image. */
  readonly volumes: readonly string[];
  /** Words of `VOLUME` that depend on the base image, as they are written. */
  readonly unknownVolumes: readonly string[];
  /** The words of their `EXPOSE`, like `80` or `53/udp`, apart from those that depend on the base image. */
  readonly exposed: readonly string[];
  readonly steps: readonly BuildStep[];
  /** The words of their last `ENTRYPOINT` and `CMD`, with blanks in between; absent if they have neither. */
  readonly command?: string;
  /** Their last `WORKDIR`, if it is known. */
  readonly workdir?: string;
}

interface Stage {
  readonly from: string;
  readonly parent?: Stage;
  readonly instructions: Instruction[];
}

/** @returns nothing if the Dockerfile lacks the stage, which the builder then reports */
export function readDockerfile(text: string, options: DockerfileOptions = {}): DockerfileImage | undefined {
  const given = new Map(Object.entries(options.buildArgs ?? {}));
  const [globals, named] = [new Map<string, string>(), new Map<string, Stage>()];
  // The builder sets variables like TARGETARCH.
  const lookup = (name: string) => globals.get(name) ?? (PLATFORM.test(name) ? UNKNOWN : undefined);
  let last: Stage | undefined;
  let stages = 0;
  for (const instruction of instructionsOf(text)) {
    const value = (word: string) => expand(word, instruction.escape, lookup);
    if (instruction.keyword === "FROM") {
      const [from = "", , name] = rawWords(instruction).map(value);
      last = { from, parent: named.get(from.toLowerCase()), instructions: [] };
      // `COPY --from` may also give its number.
      named.set(String(stages++), last);
      if (name !== undefined) named.set(name.toLowerCase(), last);
    } else if (last !== undefined) last.instructions.push(instruction);
    else if (instruction.keyword === "ARG")
      declare(instruction, globals, (name, word) => given.get(name) ?? (word && value(word)));
  }
  const chain: Stage[] = [];
  for (let one = options.target ? named.get(options.target.toLowerCase()) : last; one; one = one.parent)
    chain.push(one);
  const base = chain.at(-1)?.from;
  if (base === undefined) return undefined;
  const build = new Build(base === "scratch" ? { env: {} } : options.base, given, lookup);
  for (const { instructions } of chain.reverse()) instructions.forEach((one) => build.follow(one));
  const { volumes, unknownVolumes, exposed, steps, workdir, words } = build;
  const command = [words.ENTRYPOINT, words.CMD].join(" ").trim() || undefined;
  return {
    base: known(base) || undefined,
    volumes: [...volumes],
    unknownVolumes,
    exposed,
    steps,
    command,
    workdir,
  };
}

const PLATFORM = /^(?:TARGET|BUILD)(?:PLATFORM|OS|ARCH|VARIANT)$/;

/** The state of a build from one instruction to the next. */
class Build {
  public readonly volumes = new Set<string>();
  public readonly unknownVolumes: string[] = [];
  public readonly exposed: string[] = [];
  public readonly steps: BuildStep[] = [];
  public readonly words = { ENTRYPOINT: "", CMD: "" };
  public workdir: string | undefined;
  private readonly args = new Map<string, string>();
  private readonly env: Map<string, string>;

  constructor(
    private readonly base: DockerfileOptions["base"],
    private readonly given: ReadonlyMap<string, string>,
    private readonly global: (name: string) => string | undefined,
  ) {
    this.env = new Map(Object.entries(base?.env ?? {}));
    this.workdir = base && (base.workdir || "/");
  }

  public follow(instruction: Instruction): void {
    const { keyword, rest, escape } = instruction;
    const lookup = (name: string) =>
      this.env.get(name) ?? this.args.get(name) ?? (this.base === undefined ? UNKNOWN : undefined);
    const value = (word: string) => expand(word, escape, lookup);
    if (keyword === "ARG")
      declare(
        instruction,
        this.args,
        (name, word) => this.given.get(name) ?? (word === undefined ? this.global(name) : value(word)),
      );
    if (keyword === "ENV")
      for (const [name, text] of variablesOf(instruction, value)) this.env.set(name, text);
    if (keyword === "WORKDIR") this.workdir = this.absolute(value(rest));
    if (keyword === "ENTRYPOINT" || keyword === "CMD")
      this.words[keyword] = listedWords(instruction).join(" ");
    if (keyword === "RUN") this.steps.push({ sources: [] });
    if (keyword === "COPY" || keyword === "ADD") this.copy(instruction, listedWords(instruction).map(value));
    if (keyword === "EXPOSE")
      for (const word of rawWords(instruction).map(value)) if (known(word)) this.exposed.push(word);
    if (keyword === "VOLUME") for (const word of listedWords(instruction)) this.volume(word, value(word));
  }

  private volume(word: string, path: string): void {
    if (known(path) === undefined) this.unknownVolumes.push(word);
    else if (path !== "") this.volumes.add(posix.resolve("/", path));
  }

  private copy({ keyword, flags }: Instruction, words: string[]): void {
    const last = words.pop() ?? UNKNOWN;
    const path = this.absolute(last);
    // ADD downloads and unpacks.
    const changed = keyword === "ADD" ? /^<<|:\/\/|^git@|\.(?:tar|t?gz|t?bz2?|t?xz|zst)$/ : /^<</;
    const isPlain =
      [...flags.keys()].every((flag) => ["chown", "chmod", "link"].includes(flag)) &&
      words.every((word) => known(word) && !changed.test(word));
    const stage = flags.get("from");
    const paths = words.map((word) => posix.resolve("/", word).slice(1) || ".");
    this.steps.push({
      ...(flags.has("exclude") && { partly: paths }),
      ...(stage && { from: { stage, paths: words.map((word) => posix.resolve("/", word)) } }),
      sources: isPlain ? paths : [],
      destination: path !== undefined && /(?:^|\/)\.?$/.test(last) ? posix.join(path, "/") : path,
    });
  }

  private absolute(path: string): string | undefined {
    const start = path.startsWith("/") ? "/" : this.workdir;
    return start === undefined || known(path) === undefined ? undefined : posix.resolve(start, path);
  }
}

function known(text: string): string | undefined {
  return text.includes(UNKNOWN) ? undefined : text;
}

function declare(
  instruction: Instruction,
  args: Map<string, string>,
  valueOf: (name: string, word: string | undefined) => string | undefined,
): void {
  for (const word of rawWords(instruction)) {
    const [name = "", text] = word.split(/=(.*)/s);
    const value = valueOf(name, text);
    if (value !== undefined) args.set(name, value);
  }
}

/** All values of one `ENV` see the variables as they were before it. */
function variablesOf(instruction: Instruction, value: (word: string) => string): [string, string][] {
  const words = rawWords(instruction);
  const pairs = words[0]?.includes("=")
    ? words.map((word) => word.split(/=(.*)/s))
    : [instruction.rest.split(/\s+(.*)/s)];
  return pairs.map(([name = "", text = ""]) => [value(name), value(text)]);
}
