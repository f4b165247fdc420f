import { SAVED_TEXTS } from "../support/saved-texts";
import { warningsOf } from "../support/stacks";
import { declare, inspect, web } from "./application";
import { REFUSALS } from "./readings";

const refused = (...args: Parameters<typeof inspect>) => inspect(...args).findings.refused;

it("reports all refusals together, each with its line and a fix", () => {
  const file = `services:
  web:
    image: App
    privileged: true
    port: [80]
    user: a b
    depends_on: [dbb]
  vpn:
    build: ./missing
    network_mode: host
    cap_add:
      - NET_ADMIN
    mem_limit: lots
  empty: {}
`;

  expect(refused(file)).toEqual([
    expect.stringMatching(/^compose.yaml:3: web: image: 'image' must be a Docker image/),
    "compose.yaml:4: web: privileged: a task gets nothing of its agent; remove it, or run this service elsewhere",
    'compose.yaml:5: web: port: Compose has no such key; did you mean "ports"?',
    expect.stringMatching(/^compose.yaml:6: web: user: 'user' must be a user like/),
    'compose.yaml:7: web: depends_on.dbb: "dbb" is no service; correct the name',
    expect.stringMatching(/^compose.yaml:9: vpn: build: its context must be a folder/),
    expect.stringMatching(/^compose.yaml:10: vpn: network_mode: a task has a network of its own; remove it/),
    "compose.yaml:12: vpn: cap_add: a task cannot get NET_ADMIN; remove it, or run this service elsewhere",
    'compose.yaml:13: vpn: mem_limit: must be a size like 512m, got "lots"',
    "compose.yaml:14: empty: has neither image nor build; add one",
  ]);
  expect(() => declare(file)).toThrow(
    /^test\/Blog: the Compose file cannot run here, for 10 reasons:(?:\n {2}.+){10}\nChange the file/,
  );
});

it.each<[object, string]>([
  [{ routes: [{ port: 80, bypasses: "x" }] }, "routes"],
  [{ routes: [{ port: 80, password: "literal" }] }, "routes"],
  [{ routes: [{ port: 80, protocol: "grpc" }] }, "routes"],
  [{ publishedPorts: [{ port: 81, cidrs: ["::/0"] }] }, "publishedPorts"],
])("the mistake %j is reported as one of the program", (options, property) => {
  expect(() => declare(web(""), {}, { services: { web: options } })).toThrow(
    new RegExp(`^(?![^]*(?:compose.yaml|Compose file|Change the file))[^]*'services\\.web\\.${property}`),
  );
});

it("mistakes of the file and of the program are reported together", () => {
  expect(() => declare(web("privileged: true"), {}, { services: { web: { user: "a b" } } })).toThrow(
    /compose.yaml:4: web: privileged.*\nChange the file.*\n'services\.web\.user' must/,
  );
});

it("nothing is refused of a service that is skipped, or of a key that is off", () => {
  const file = web(
    "privileged: false\ndevices: []",
    "  vpn: { image: a, privileged: true, env_file: missing, user: '${A:?}' }",
  );

  expect(refused(file, {}, { services: { vpn: { skip: true } } })).toEqual([]);
});

it("keys without an effect are reported, once for all services", () => {
  const file = web(
    "logging: { driver: syslog }\nsysctls: [a=1]",
    "  db: { image: db, logging: { driver: syslog } }",
  );

  expect(inspect(file).findings["no effect"]).toEqual([
    expect.stringMatching(/^compose.yaml:4: web, db: logging: the output goes/),
  ]);
  expect(warningsOf(declare(file).stack)).toContainEqual(
    expect.stringMatching(/compose.yaml:5: web: sysctls: is ignored, so/),
  );
});

it.each([
  [web("depends_on: [db]", "  db: { image: db, links: [web] }"), "in a circle"],
  [web("depends_on: [db]", "  db: { image: db, profiles: [a] }"), "is in a profile that is not active"],
  [web("networks: [front]"), "the file does not declare this network"],
  [web("secrets: [key]"), 'the file does not declare "key"'],
  [web("command: ['$${TfToken[TOKEN.1]}']"), "one of its own values"],
  ["services: { a_b: { image: a }, a-b: { image: a } }", "its task would be blog-a-b, like that of a_b"],
  ["services: { web: { build: 'https://example.com/app.git' } }", "clone it"],
  ["", "there is none to run"],
  ["services:\n\tweb: {}", "compose.yaml:2: this is no valid YAML"],
])("%j is refused: %s", (file, reason) => {
  expect(refused(file)).toContainEqual(expect.stringContaining(reason));
});

it.each(Object.entries(REFUSALS))("%s is refused, with its place", (_, { files }) => {
  expect(refused("", files)[0]).toMatch(/^(?:compose\.yaml|\.env):\d+: /);
});

it.each(Object.entries(SAVED_TEXTS))("files in %s with CRLF are read", (_, save) => {
  const found = inspect(save("services:\r\n  web:\r\n    image: $IMAGE\r\n"), {
    ".env": save("IMAGE=app:1\r\n"),
  });

  expect([found.services[0]?.image, found.findings.refused]).toEqual(["app:1", []]);
});

it("a file in another encoding is refused", () => {
  expect(refused(Buffer.from(web("environment: { A: é }"), "latin1"))).toEqual([
    expect.stringContaining("save it in UTF-8"),
  ]);
});

it("text from a file cannot steer the terminal", () => {
  expect(refused(web('"\\e[2J": 1'))).toEqual([
    expect.stringContaining("web: \\u001b[2J: Compose has no such key"),
  ]);
});

describe("input that is too large is refused:", () => {
  const doubling = (line: (index: number) => string) =>
    Array.from({ length: 35 }, (_, index) => line(index + 1)).join("\n");

  it.each([
    ["a file", `#${"-".repeat(300_000)}`, {}, "at most 256 KiB"],
    [
      "aliases",
      `x-0: &a0 []\n${doubling((n) => `x-${n}: &a${n} [*a${n - 1}, *a${n - 1}]`)}`,
      {},
      "at most 200000 values",
    ],
    [
      "variables",
      web(""),
      { ".env": `A0=a\n${doubling((n) => `A${n}=$A${n - 1}$A${n - 1}`)}` },
      "at most 8000000 characters",
    ],
    ["ranges", web("ports: [1-65535]"), {}, "at most 200000 values"],
    ["depth", `x-deep: ${"[".repeat(50)}${"]".repeat(50)}`, {}, "nested at most 40 deep"],
    [
      "services",
      `services:\n${Array.from({ length: 201 }, (_, n) => `  s${n}: {}`).join("\n")}`,
      {},
      "at most 200 services",
    ],
    [
      "includes",
      "include: [0.yaml]",
      {
        ...Object.fromEntries(
          Array.from({ length: 30 }, (_, n) => [
            `${n}.yaml`,
            `include: [${n + 1}.yaml, { path: ${n + 1}.yaml, env_file: [] }]`,
          ]),
        ),
        "30.yaml": "",
      },
      "at most 300 files",
    ],
  ])("%s", (_, file, files, limit) => {
    expect(refused(file, files)).toEqual([expect.stringContaining(limit)]);
  });
});

it("an image whose variable is missing is refused only once", () => {
  expect(inspect('services: { web: { image: "app:${NO_SUCH_TAG:?}" } }').findings.refused).toEqual([
    expect.stringContaining("NO_SUCH_TAG needs a value"),
  ]);
});
