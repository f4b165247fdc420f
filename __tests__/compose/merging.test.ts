/** The right values for files that are laid over each other. `merging.search.ts` asks Docker Compose about many more. */
import { declare, inspect, web } from "./application";
import { ourReading } from "./docker-compose";
import { type Files, writeProject } from "./projects";

const services = (text: string) => `services: { ${text} }\n`;
const read = (files: Files) => ourReading([writeProject(files)]) as Record<string, Record<string, unknown>>;

/** The files in which the later keys of `web` meet the earlier ones. */
const WAYS: Readonly<Record<string, (earlier: string, later: string) => Files>> = {
  "an override": (earlier, later) => ({
    "compose.yaml": services(`web: { image: a, ${earlier} }`),
    "compose.override.yaml": services(`web: { ${later} }`),
  }),
  extends: (earlier, later) => ({
    "compose.yaml": services(`base: { image: a, ${earlier} }, web: { extends: base, ${later} }`),
  }),
  include: (earlier, later) => ({
    "compose.yaml": `include: [base.yaml]\n${services(`web: { ${later} }`)}`,
    "base.yaml": services(`web: { image: a, ${earlier} }`),
  }),
  "an override that extends and includes": (earlier, later) => ({
    "compose.yaml": services(`web: { image: a, ${earlier} }`),
    "compose.override.yaml": `include: [other.yaml]\n${services(`web: { extends: other, ${later} }`)}`,
    "other.yaml": services("other: { image: a }"),
  }),
};

const healthy = { condition: "service_healthy", required: "true" };

describe.each(Object.entries(WAYS))("with %s", (_, filesOf) => {
  it.each<[string, string, unknown]>([
    ["command: [npm, run, watch]", "command: null", undefined],
    ["entrypoint: [nodemon]", "entrypoint: null", undefined],
    ["user: app", "user: null", "app"],
    ["user: app", "user: !reset null", undefined],
    ["expose: [1]", "expose: !override [2]", ["2"]],
    ["expose: [1]", "expose: [!reset 1, 2]", ["1", "2"]],
    ["environment: [DEBUG=1, A=1]", "environment: { DEBUG: !reset null }", { A: "1" }],
    ["extra_hosts: { a: 192.0.2.1, b: 192.0.2.2 }", "extra_hosts: { a: !reset null }", ["b=192.0.2.2"]],
    ['tmpfs: ["/run:size=1m"]', 'tmpfs: ["/run:size=2m"]', ["/run:size=2m"]],
    [
      "ulimits: { nofile: { soft: 1024, hard: 4096 } }",
      "ulimits: { nofile: { hard: 8192 } }",
      { nofile: { soft: "1024", hard: "8192" } },
    ],
    [
      "depends_on: { db: { condition: service_healthy } }",
      "depends_on: { db: { restart: true } }",
      { db: { ...healthy, restart: "true" } },
    ],
    [
      "depends_on: { db: { condition: service_started, required: false } }",
      "depends_on: { db: { condition: service_healthy } }",
      { db: { condition: "service_healthy" } },
    ],
    [
      "deploy: { restart_policy: { condition: on-failure } }",
      "deploy: { restart_policy: { max_attempts: 3 } }",
      { restart_policy: { condition: "on-failure", max_attempts: "3" } },
    ],
  ])("%s and then %s", (earlier, later, result) => {
    const { web: service } = read(filesOf(earlier, later));

    expect(service?.image).toBe("a");
    expect(service?.[earlier.replace(/:.*/, "")]).toEqual(result);
  });
});

it("a task whose command is null runs that of its image", () => {
  const { spec } = declare(web("command: [npm, run, watch]\nentrypoint: [nodemon]"), {
    "compose.override.yaml": services("web: { command: null, entrypoint: null }"),
  });

  expect([spec("web").command, spec("web").args]).toEqual([undefined, undefined]);
});

it("the earlier of two included files wins, so a shared base does not undo the change of a module", () => {
  const { spec } = declare("include: [orders.yaml, mail.yaml]", {
    "store.yaml": services('store: { image: "postgres:15" }'),
    "orders.yaml": `include: [store.yaml]\n${services('store: { image: "postgres:17" }')}`,
    "mail.yaml": `include: [store.yaml]\n${services("mail: { image: a }")}`,
  });

  expect(spec("store").image).toBe("postgres:17");
});

it("a tag on the whole of an included service has no effect, as under Compose, and gets a warning", () => {
  const { services: all, findings } = inspect(`include: [base.yaml]\n${services("web: !reset null")}`, {
    "base.yaml": web(""),
  });

  expect(all).toMatchObject([{ name: "web" }]);
  expect(findings.warning).toEqual([expect.stringContaining("move the tag to an override file")]);
});

it("an override does not hide a refused key of an earlier file", () => {
  const { findings } = inspect(web("devices: [/dev/kvm]"), {
    "compose.override.yaml": services("web: { devices: [] }"),
  });

  expect(findings.refused).toEqual([expect.stringContaining("web: devices: ")]);
});

it.each([
  ["depends_on: { db: { restart: true } }", 'depends_on.db: must have a valid "condition"'],
  ["ulimits: { nofile: { hard: 1 } }", 'ulimits.nofile: must have a valid "soft"'],
])("%s is refused if no file completes it", (keys, text) => {
  expect(inspect(web(keys)).findings.refused).toEqual([expect.stringContaining(text)]);
});
