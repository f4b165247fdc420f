/** Generates projects in which overrides, `extends` and `include` meet on the same few services and keys. */
import { posix } from "node:path";
import { Random } from "../launcher/simulation/world/random";

/** A project as text, and how Compose is called for it. */
export interface RandomProject {
  readonly files: Readonly<Record<string, string>>;
  /** The arguments of `--file`. */
  readonly main: readonly string[];
  readonly shell: Record<string, string>;
}

/** YAML for a value: one of these texts, or a mapping with some of these keys. */
type Form = string | { readonly [key: string]: readonly Form[] };

const forms = (...all: Form[]) => all;
const VARIABLES = forms(
  ...["[A=1, B=1]", "[B=2, C]", "[FROM_FILE, A=]", '["C=${WHERE:-nowhere}"]', "[]"],
  { A: ["3", "null"], B: ['"4"', "true"], C: ["null", '"$WHERE"'], FROM_FILE: ["null", "own"] },
  { A: ["5"], FROM_FILE: ["null"] },
);
const LABELS = forms("[a=1, b]", "[a=2]", { a: ["3", "null"], b: ["x"] });
const COMMAND = forms("[npm, start]", "run --fast", "[]", '""', '[""]', "null", "null");
const LIMITS = { memory: ["64m", "1g"], cpus: ['"0.5"', '"2"'] };
const DEPENDENCY = {
  condition: ["service_started", "service_healthy"],
  required: ["true", "false"],
  restart: ["true", "false"],
};
const PORTS = [
  '"80:80"',
  '"0.0.0.0:80:80"',
  '"127.0.0.1:80:80"',
  '"8080:80"',
  '"53:53/udp"',
  '"80-81:80-81"',
];
const MOUNTS = ["rows:/data", "./here:/data:ro", "/data", "other:/more", "../up:/more"];

/** Lists of one or two of these entries. */
function lists(...entries: string[]): Form[] {
  return [
    "[]",
    ...entries.flatMap((one) => entries.map((two) => `[${one === two ? one : `${one}, ${two}`}]`)),
  ];
}

const KEYS: Readonly<Record<string, readonly Form[]>> = {
  command: COMMAND,
  entrypoint: COMMAND,
  environment: VARIABLES,
  env_file: [
    "a.env",
    ...lists("a.env", "b.env", "./a.env", "/dev/null", "{ path: no.env, required: false }"),
  ],
  build: [".", "./app", { context: ["./app", "."], target: ["one", "two"], args: VARIABLES }],
  ports: lists(...PORTS, "90", '{ target: 80, published: "80" }'),
  expose: lists('"1"', '"2"'),
  volumes: lists(...MOUNTS, "{ type: volume, source: rows, target: /more, read_only: true }"),
  tmpfs: ["/tmp", ...lists('"/run:size=1m"', '"/run:size=2m"', "/tmp")],
  secrets: lists(
    "key",
    "{ source: token, target: /run/secrets/key }",
    "{ source: key, mode: 0400 }",
    "token",
  ),
  configs: lists("page", "{ source: page, target: /index.html }", '{ source: page, uid: "7" }'),
  depends_on: [
    ...["[db]", "[db, cache]", "{ db: { condition: service_healthy, required: false } }"],
    { db: [DEPENDENCY, "{ condition: service_started }", "{ condition: service_healthy }"] },
  ],
  links: lists("db", '"db:store"'),
  networks: [...lists("front", "back"), { front: ["null", { aliases: lists("x", "y") }], back: ["{}"] }],
  healthcheck: [
    {
      test: ["ls", "[CMD, id]", "[NONE]"],
      retries: ["2", "5"],
      interval: ["5s", "1m"],
      disable: ["true", "false"],
    },
  ],
  ulimits: [
    { nofile: ["512", "{ soft: 1, hard: 9 }", "{ soft: 2, hard: 8 }", { soft: ["3"], hard: ["7"] }] },
  ],
  extra_hosts: [
    ...lists('"a=192.0.2.1"', '"a:192.0.2.2"', '"b=192.0.2.3,192.0.2.4"'),
    { a: ["192.0.2.5", "[192.0.2.1, 192.0.2.6]"], b: ['"::1"'] },
  ],
  labels: LABELS,
  deploy: [
    {
      replicas: ["1", "2"],
      labels: LABELS,
      resources: [{ limits: [LIMITS], reservations: [LIMITS] }],
      restart_policy: [{ condition: ["none", "on-failure"], max_attempts: ["2", "3"] }],
      update_config: [{ order: ["start-first", "stop-first"] }],
    },
  ],
  cap_add: lists("CHOWN", "KILL"),
  cap_drop: lists("ALL", "KILL"),
  security_opt: lists("no-new-privileges", "seccomp=unconfined"),
  profiles: lists("debug", "tools"),
  user: ["app", '"1000"', '""'],
  restart: ["always", '"no"'],
  read_only: ["true", "false"],
  shm_size: ["64m", "1g"],
  stop_grace_period: ["5s", "1m"],
};

/** Each is declared in the first file, and may be changed in others. */
const DECLARED: Readonly<Record<string, Readonly<Record<string, readonly Form[]>>>> = {
  volumes: {
    rows: ["null", "{}", "{ name: shared }"],
    other: ["null", "{ name: rows }", "{ external: true }"],
  },
  networks: {
    front: ["null", "{ internal: true }"],
    back: ["{}", "{ internal: false }", "{ internal: true }"],
  },
  secrets: { key: ["{ file: a.env }", "{ file: ./b.env }"], token: ["{ file: b.env }"] },
  configs: { page: ["{ content: one }", '{ content: "$WHERE" }'] },
};

/** A service extends only those after it, so there is no circle. */
const SERVICES = ["web", "worker", "base"];
const FOLDERS = [".", "module", "module/inner", "common"];

const mapping = (members: readonly (readonly string[])[]) =>
  `{ ${members.map(([key, value]) => `${key}: ${value}`).join(", ")} }`;

class Generator {
  public readonly files: Record<string, string> = {};
  /** The keys of services in this project. With few of them, most values meet another one. */
  private readonly keys: readonly string[];
  private readonly includable: string[] = [];
  private count = 0;

  constructor(private readonly random: Random) {
    this.keys = random.shuffled(Object.keys(KEYS)).slice(0, 4);
    for (const folder of FOLDERS) {
      this.files[posix.join(folder, "a.env")] = `SHARED=a in ${folder}\nA=a\n`;
      this.files[posix.join(folder, "b.env")] = `SHARED=b in ${folder}\nFROM_FILE=b\n`;
      if (random.chance(0.5))
        this.files[posix.join(folder, ".env")] = `WHERE=${folder}\nFROM_FILE=${folder}\n`;
    }
  }

  /** Writes the first file of a project, and its overrides. */
  public project(folder: string, depth: number): string[] {
    const overrides = this.random.pick(depth === 0 ? [0, 1, 1, 2] : [0, 0, 1]);
    return Array.from({ length: 1 + overrides }, (_, index) => {
      // The paths in an override lead from the folder of the first file, wherever it is.
      const place = index > 0 && this.random.chance(0.2) ? "common" : folder;
      const documents = this.random.chance(0.1) ? [index === 0, false] : [index === 0];
      return this.write(
        place,
        documents.map((isFirst) => this.document(folder, depth, isFirst)).join("---\n"),
      );
    });
  }

  private write(folder: string, text: string): string {
    const path = posix.join(folder, `file-${++this.count}.yaml`);
    this.files[path] = text;
    return path;
  }

  private document(folder: string, depth: number, isFirst: boolean): string {
    const { random } = this;
    const isRoot = isFirst && depth === 0;
    const includes =
      depth < 2 && random.chance(isFirst ? 0.4 : 0.1) ? random.pick([[1], [1, 2], [1, 2, 3]]) : [];
    const include = includes.map(() => this.include(folder, depth + 1));
    const names = SERVICES.filter(() => random.chance(0.6));
    const services = [...this.services(names, folder, isFirst, 0)];
    if (isRoot) services.push(["db", "{ image: db }"], ["cache", "{ image: cache }"]);
    const sections = Object.entries(DECLARED).map(([section, members]) => {
      const chosen = Object.entries(members).filter(() => isRoot || random.chance(0.2));
      return [section, mapping(chosen.map(([name, all]) => [name, this.plain(random.pick(all), false)]))];
    });
    const lines = [
      ...(include.length > 0 ? [["include", `[${include.join(", ")}]`]] : []),
      ["services", `{\n${services.map(([name, keys]) => `  ${name}: ${keys},\n`).join("")}  }`],
      ...sections.filter(([, members]) => members !== mapping([])),
    ];
    return lines.map(([key, value]) => `${key}: ${value}\n`).join("");
  }

  /** Files are often included twice, as a shared base is. */
  private include(from: string, depth: number): string {
    const { random, includable } = this;
    const folder = depth === 1 ? random.pick([".", "module"]) : random.pick([from, "module/inner"]);
    const isShared = includable.length > 0 && random.chance(0.3);
    const paths = isShared ? [random.pick(includable)] : this.project(folder, depth);
    includable.push(paths[0] as string);
    const relative = paths.map((path) => posix.relative(from, path));
    if (relative.length === 1 && random.chance(0.8)) return relative.join();
    const envFile = depth === 1 && random.chance(0.2) ? [["env_file", "b.env"]] : [];
    return mapping([["path", `[${relative.join(", ")}]`], ...envFile]);
  }

  private services(names: readonly string[], folder: string, isFirst: boolean, depth: number): string[][] {
    const { random } = this;
    const isRemoved = names.map((_, index) => !isFirst && index === 0 && random.chance(0.05));
    return names.map((name, index) => {
      if (isRemoved[index]) return [name, "!reset null"];
      const tag = !isFirst && random.chance(0.05) ? "!override " : "";
      const keys = this.keys.filter(() => random.chance(0.6));
      const members = keys.map((key) => [key, this.value(KEYS[key] ?? [], tag === "", isFirst)]);
      const base = random.chance(0.3) ? this.base(names.slice(index + 1), folder, depth) : undefined;
      if (base === undefined || random.chance(0.5)) members.push(["image", `app:${++this.count}`]);
      return [name, tag + mapping([...members, ...(base ? [["extends", base]] : [])])];
    });
  }

  private base(siblings: readonly string[], from: string, depth: number): string | undefined {
    const { random } = this;
    if (siblings.length > 0 && random.chance(0.6)) return random.pick(siblings);
    if (depth === 2) return undefined;
    const folder = random.pick([from, "common"]);
    const names = [`shared-${depth}`, `root-${depth}`];
    const file = this.write(folder, `services: ${mapping(this.services(names, folder, true, depth + 1))}\n`);
    return mapping([
      ["file", posix.relative(from, file)],
      ["service", random.pick(names)],
    ]);
  }

  /** @param mayTag false within `!override`, where Compose does not look for tags */
  private value(all: readonly Form[], mayTag: boolean, isFirst: boolean): string {
    const { random } = this;
    if (mayTag && random.chance(0.1)) return `!reset ${random.pick(["null", "[]", "{}"])}`;
    if (random.chance(isFirst ? 0.002 : 0.03)) return "null";
    const form = random.pick(all);
    const isReplacing = mayTag && form !== "null" && random.chance(0.15);
    const text = this.plain(form, mayTag && !isReplacing, isFirst);
    // Compose reads a number or a boolean with a tag as a text.
    return isReplacing && /^["[{a-eg-su-z./]/.test(text) ? `!override ${text}` : text;
  }

  private plain(form: Form, mayTag: boolean, isFirst = true): string {
    if (typeof form === "string") return form;
    const chosen = Object.entries(form).filter(() => this.random.chance(0.7));
    return mapping(chosen.map(([key, all]) => [key, this.value(all, mayTag, isFirst)]));
  }
}

/** The same seed always gives the same project. */
export function randomProject(seed: number): RandomProject {
  const random = new Random(seed);
  const generator = new Generator(random);
  const main = generator.project(".", 0);
  return {
    files: generator.files,
    main,
    shell: { COMPOSE_PROFILES: random.pick(["", "debug", "debug,tools", "*"]) },
  };
}
