/** Projects that use the corners of the format. Docker Compose must read each as we do. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type Files, writeProject } from "./projects";

interface Case {
  readonly files: Files;
  readonly shell?: Record<string, string>;
  /** Whether Compose runs in its folder, and finds the files itself. */
  readonly isFolder?: boolean;
}

const one = (service: string, more: Files = {}): Files => ({
  "compose.yaml": `services:\n  web:\n    image: app\n${service.replace(/^/gm, "    ")}\n`,
  ...more,
});

export const READINGS: Readonly<Record<string, Case>> = {
  "values without quotes": {
    files: one(`environment:
  { A: yes, B: true, C: 010, D: 0x1F, E: 1.10, F: 1_000, G: 22:22, H: "", I: ~, J: 1e3, K: -5, L: 089, M: .5, N: 1.2.3, O: False, P: 0o17,
    Q: !!str 1.0, R: 123456789012345678, S: +1, T: 3. }`),
  },
  "secrets of a build, in two files": {
    isFolder: true,
    files: one("build: { context: ., secrets: [a, { source: a, target: c, uid: '5' }] }", {
      "compose.override.yaml":
        "services: { web: { build: { secrets: [b] } } }\nsecrets: { a: { file: ./a }, b: { environment: B } }",
    }),
  },
  "long numbers": {
    files: one(`environment:
  { A: 0x${"1".repeat(40)}, B: 0x1111111111111111, C: 0xFFFFFFFFFFFFFFFF, D: -0xFFFFFFFFFFFFFFFF, E: 0123456701234567012345,
    F: 1_000_000_000_000_000_001, G: 0b${"1".repeat(70)}, H: 123e4567, I: -9223372036854775807, J: 0x${"0".repeat(40)} }`),
  },
  "COMPOSE_FILE with a separator, and a second .env": {
    isFolder: true,
    files: one("", {
      ".env": "COMPOSE_PATH_SEPARATOR=;\nCOMPOSE_FILE=sub/a.yml;b.yml\nA=top\nCOMPOSE_ENV_FILES=ignored.env",
      "sub/.env": "A=sub\nB=sub$A",
      "sub/a.yml": "services: { a: { image: $A-$B-$COMPOSE_PROJECT_NAME } }",
      "b.yml": "services: { a: { volumes: [./x:/x] } }",
    }),
  },
  COMPOSE_ENV_FILES: {
    isFolder: true,
    shell: { COMPOSE_ENV_FILES: "a.env,b.env" },
    files: one("environment: [A, B, C]", { ".env": "C=c", "a.env": "A=a\nB=a", "b.env": "B=b" }),
  },
  COMPOSE_DISABLE_ENV_FILE: {
    shell: { COMPOSE_DISABLE_ENV_FILE: "true" },
    files: one("environment: [A]", { ".env": "A=a" }),
  },
  "two override files": {
    isFolder: true,
    files: one("", {
      "compose.override.yml": "services: { web: { user: yml } }",
      "compose.override.yaml": "services: { web: { user: yaml } }",
    }),
  },
  "a name with a variable, in the last file": {
    files: one("user: $COMPOSE_PROJECT_NAME\nenvironment: [COMPOSE_PROJECT_NAME]", {
      "compose.override.yaml": "name: ${SITE:-My.Shop}",
    }),
  },
  "COMPOSE_PROJECT_NAME beside a name": {
    files: {
      "compose.yaml": "name: file\nservices: { a: { image: $COMPOSE_PROJECT_NAME } }",
      ".env": "COMPOSE_PROJECT_NAME=variable",
    },
  },
  "the .env of an included file": {
    files: {
      "compose.yaml":
        "name: outer\ninclude: [db/compose.yaml]\nservices: { web: { image: a, environment: [A] } }",
      "db/compose.yaml": `name: inner
services:
  list: { image: $COMPOSE_PROJECT_NAME, environment: [A, NAME], env_file: db.env, build: { args: [A] } }
  mapping: { image: a, environment: { A: } }`,
      "db/.env": "A=a\nB=b\nNAME=$COMPOSE_PROJECT_NAME",
      "db/db.env": "B\nC=$A-$B\n",
    },
  },
  "comments in Latin-1": {
    files: one("user: $A", { ".env": Buffer.from("# für\nA=a # größer\n", "latin1") }),
  },
  "the operators of variables": {
    shell: { SET: "value", EMPTY: "", PRICE: "$5" },
    files: one(`environment:
  A: $SET \${SET} $$SET $$$SET $ $1 $- \${PRICE} end$
  B: \${SET:-d} \${EMPTY:-d} \${UNSET:-d} \${SET-d} \${EMPTY-d} \${UNSET-d}
  C: \${SET:+r} \${EMPTY:+r} \${UNSET:+r} \${SET+r} \${EMPTY+r} \${UNSET+r}
  D: \${SET:?e} \${EMPTY?e} \${UNSET:-\${ALSO_UNSET:-\${SET}}} \${UNSET:-a-b:+c?}
  E: '\${UNSET:-{"a": 1}} \${SET:-{"a": 1}} } \${UNSET:-$$}'
  F: \${COMPOSE_PROJECT_NAME}`),
  },
  ".env and the shell": {
    shell: { WINS: "shell", PASSED: "on" },
    files: one("environment: [A, B, C, D, E, F, G, H, I, J, K, L, WINS, PASSED, MISSING, X=$WINS=1]", {
      ".env": [
        ...[
          "# a comment",
          "A=plain # comment",
          "export B = spaced  ",
          "C='single $A \\n \\' #'",
          'D="double $A \\n \\" \\$A \\q" # comment',
        ],
        ...[
          'E="two',
          'lines"',
          "F: yaml",
          "G=a#b",
          "H=",
          "I=${WINS}-${A}",
          "J=#hash",
          "K=it's",
          "L=a\\nb",
          "WINS=file",
          "",
        ],
      ].join("\n"),
    }),
  },
  env_file: {
    shell: { FROM_SHELL: "shell", BOTH: "shell" },
    files: one(
      `env_file: [a.env, { path: missing.env, required: false }, { path: raw.env, format: raw }, b.env]
environment: { OWN: own, BARE: }`,
      {
        "a.env": "OWN=a\nLATER=a\nFROM_SHELL\nUNSET\nBARE=a\nBOTH=a\nUSES=$LATER $BOTH $OWN $DOT\n",
        "b.env": "LATER=b\nAGAIN=$USES\n",
        "raw.env": '# comment\nRAW="$A" # b\n',
        ".env": "DOT=dot\n",
      },
    ),
  },
  commands: {
    files: {
      "compose.yaml": String.raw`services:
  quotes: { image: app, command: 'a "b c" ''d "e'' f\ g "h\"i" "" j"k"l "\n" \t #m $$(n o) ${"`p q`"}' }
  operator: { image: app, command: a b && c, entrypoint: x 2>y }
  empty: { image: app, command: "", entrypoint: [] }
  none: { image: app, command: ~ }
  folded:
    image: app
    command: >
      sh -c "a &&
        b"
`,
    },
  },
  ports: {
    files:
      one(`ports: [80, "8080:80", "127.0.0.1:81:81", "127.0.0.1::82", "[::1]:83:83", "::1:84:84", "53:53/udp", "90-91:92-93", 94-95,
  "7000-7005:96", 80, { target: 97, published: 98 }, { target: "99", protocol: udp, host_ip: 0.0.0.0, mode: host }]
expose: [1, "2-3", 4/udp]`),
  },
  mounts: {
    files: {
      "compose.yaml": `services:
  web:
    image: app
    volumes:
      - /anonymous
      - data:/named/:ro,z
      - ./folder:/relative:rw
      - ../up:/up
      - .:/all
      - /etc/localtime:/etc/localtime:ro
      - ./first:/twice
      - ./second:/twice
      - { type: volume, source: data, target: /long, read_only: "true", volume: { subpath: a/b } }
      - { type: bind, source: folder, target: /bare }
      - { type: tmpfs, target: /memory, tmpfs: { size: 10m, mode: 01777 } }
    tmpfs: /run
    secrets: [key, { source: key, target: other, uid: "1", mode: 0440 }]
    configs: [{ source: page, target: /index.html, mode: "0444" }]
volumes: { data: }
secrets: { key: { environment: KEY } }
configs: { page: { content: hello } }
`,
    },
  },
  "sizes, times and lists": {
    files: one(`shm_size: 1.5gb
mem_limit: 512M
mem_reservation: 1048576
stop_grace_period: 1m30s
healthcheck: { test: curl localhost, interval: 1500ms, timeout: 1h, retries: "3" }
ulimits: { nproc: 10, nofile: { soft: 1, hard: "2" }, memlock: -1 }
extra_hosts: { a: 192.0.2.1, b: [192.0.2.2, "::1"] }
build: { args: [A=1, B], dockerfile: other }
read_only: "yes"
x-note: anything`),
  },
  "anchors and merge keys": {
    files: {
      "compose.yaml": `x-a: &a { image: a, user: a, environment: &variables { A: a } }
x-b: &b { image: b, hostname: b }
services:
  one: { user: own, <<: [*a, *b] }
  two: { <<: *b, environment: { <<: *variables, B: b } }
`,
    },
  },
  overrides: {
    files: {
      "compose.yaml": `version: "3.8"
services:
  web:
    build: first
    command: [a, b]
    environment: { A: 1, B: 1, GONE: 1 }
    ports: ["80:80"]
    expose: [1]
    cap_add: [CHOWN]
    user: kept
    hostname: gone
    volumes: ["./a:/a:ro", "./b:/b"]
    depends_on: [db]
    healthcheck: { test: [CMD, a], retries: 1 }
    extra_hosts: ["a:192.0.2.1"]
    ulimits: { nofile: { soft: 1, hard: 2 } }
  db: { image: db }
  gone: { image: gone }
`,
      "compose.override.yaml": `services:
  web:
    build: { target: last }
    command: c
    environment: { B: 2, GONE: !reset null }
    ports: ["80:80", "81:81"]
    expose: !override [2]
    cap_add: [KILL, CHOWN]
    hostname: !reset null
    volumes: ["./other:/a"]
    depends_on: { db: { condition: service_healthy } }
    healthcheck: { test: b }
    extra_hosts: { b: 192.0.2.2 }
    ulimits: { nofile: 5 }
  gone: !reset null
---
services: { third: { image: third } }
`,
    },
  },
  extends: {
    files: {
      "compose.yaml": `services:
  web: { extends: middle, environment: [C=web], ports: !reset [] }
  middle: { extends: { file: common/base.yaml, service: base }, environment: { B: middle }, volumes: ["./own:/own"] }
`,
      "common/base.yaml": `services:
  root: { build: ., ports: [80] }
  base: { extends: root, env_file: base.env, environment: { B: base, C: base }, volumes: ["./shared:/shared"] }
`,
      "common/base.env": "A=file\n",
    },
  },
  include: {
    files: {
      "compose.yaml": `include: [db/compose.yaml, { path: [cache/a.yaml, cache/b.yaml], env_file: cache.env }]
services: { web: { image: "app:$TAG", depends_on: [db] } }
`,
      ".env": "TAG=outer\n",
      "cache.env": "NAME=cache\n",
      "db/.env": "TAG=inner\nNAME=db\n",
      "db/compose.yaml":
        'services: { db: { image: "$NAME:$TAG", build: { target: a }, volumes: ["./data:/data"] } }',
      "cache/a.yaml": "services: { cache: { image: $NAME } }",
      "cache/b.yaml": "services: { cache: { user: b } }",
    },
  },
  profiles: {
    files: {
      "compose.yaml": `name: shop
services:
  always: { image: $COMPOSE_PROJECT_NAME }
  chosen: { image: app, profiles: [a, c] }
  other: { image: app, profiles: [c], env_file: missing.env }
`,
      ".env": "COMPOSE_PROFILES=a,b\n",
    },
  },
  "octal escapes, /dev/null and a host with two addresses": {
    files: one('env_file: [/dev/null, a.env]\nextra_hosts: ["pair=192.0.2.1,[::1]"]', {
      "a.env": String.raw`A="\0101 \01011 \0351 \012 \0 \0400 \089 \\0101 \101"`,
    }),
  },
  "a byte-order mark and CRLF": {
    files: {
      "compose.yaml":
        "\uFEFFservices:\r\n  web:\r\n    image: $IMAGE\r\n    command: |\r\n      a\r\n      b\r\n",
      ".env": "\uFEFFIMAGE=app\r\n",
    },
  },
};

/** Projects that Docker Compose refuses. */
export const REFUSALS: Readonly<Record<string, Case>> = {
  "a required variable without a value": { files: one("user: ${UNSET:?set it}") },
  "a variable that is not closed": { files: one("user: ${OPEN") },
  "a variable with a blank": { files: one("user: ${A B}") },
  "a .env with a broken line": { files: one("", { ".env": "A B=1\n" }) },
  "a .env with an open quote": { files: one("", { ".env": 'A="1\n' }) },
  "a missing env_file": { files: one("env_file: missing.env") },
  "a command with an open quote": { files: one(`command: a "b`) },
  "a port that is too large": { files: one('ports: ["80:70000"]') },
  "ranges of two lengths": { files: one('ports: ["80-81:90-92"]') },
  "services that extend each other": {
    files: { "compose.yaml": "services: { a: { extends: b }, b: { extends: a } }" },
  },
  "a file that includes itself": { files: { "compose.yaml": "include: [compose.yaml]" } },
  "a key twice": { files: one("user: a\nuser: b") },
  "a misspelt key": { files: one("enviroment: []") },
  "a text for a list": { files: one("ports: 80:80") },
  "a mapping among the variables": { files: one("environment:\n  - A: b") },
  "version 1": { files: { "compose.yaml": "web: { image: app }" } },
};

/** Writes the project of a case, and returns its Compose files. */
export function filesOf({ files, isFolder }: Case): string[] {
  const folder = writeProject(files);
  if (isFolder) return [folder];
  const names = readdirSync(folder).filter((name) => name.endsWith(".yaml"));
  return names
    .sort()
    .reverse()
    .map((name) => join(folder, name));
}
