import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { App, Testing } from "cdktf";
import { type ComposeServiceOptions } from "../../lib";
import { TASK_DOMAIN } from "../../lib/contracts/task-domain";
import { inputsIn } from "../support/step-inputs";
import { declare, type Declared, inspect, web } from "./application";

/** Synthesizes a stack, and returns its configuration and the contents of its secret files. */
function synthesized({ stack }: Declared): { configuration: string; secrets: string[] } {
  const app = App.of(stack);
  app.synth();
  const folder = join(app.outdir, "stacks/test");
  const files = fs.readdirSync(join(folder, "secrets"), { recursive: true, encoding: "utf8" });
  const paths = files
    .map((file) => join(folder, "secrets", file))
    .filter((file) => fs.statSync(file).isFile());
  expect(paths.map((file) => fs.statSync(file).mode & 0o777)).toEqual(paths.map(() => 0o600));
  const configuration = fs.readFileSync(join(folder, "cdk.tf.json"), "utf8");
  const read = [...configuration.matchAll(/(secrets\/[\w-]+\/[\w-]+\.\w{16})/g)];
  expect(new Set(read.map(([, file = ""]) => join(folder, file)))).toEqual(new Set(paths));
  return { configuration, secrets: paths.map((file) => fs.readFileSync(file, "latin1")).sort() };
}

afterEach(() => {
  delete process.env.FROM_SHELL;
  delete process.env.AWS_SECRET_ACCESS_KEY;
});

it("no secret reaches the configuration, in clear text or in base64", () => {
  process.env.FROM_SHELL = "canary-shell";
  const declared = declare(
    web(
      `env_file: more.env
environment:
  - FROM_SHELL
  - MIXED=a $DOT b
  - DB_PASSWORD=canary-literal
  - URL=postgres://me:canary-url@db/app
  - spring.datasource.password=canary-dots
command: serve --requirepass canary-option --user $DOT
healthcheck: { test: "check canary-literal" }
secrets: [key, token]
configs: [settings]`,
      `secrets: { key: { file: key.bin }, token: { environment: DOT } }\nconfigs: { settings: { content: "name: $DOT" } }`,
    ),
    {
      ".env": "DOT=canary-dot\n",
      "more.env": "MORE=canary-more\n",
      "key.bin": Buffer.from("canary-\xff", "latin1"),
    },
  );

  const { configuration, secrets } = synthesized(declared);

  expect(configuration).not.toMatch(/canary|Y2FuYXJ5|NhbmFye|jYW5hcn/);
  expect(secrets).toEqual(
    [
      ...[
        "canary-more",
        "canary-shell",
        "a canary-dot b",
        "canary-literal",
        "postgres://me:canary-url@db/app",
        "canary-dots",
      ],
      ...[
        "canary-option",
        "canary-dot",
        "check canary-literal",
        "canary-\xff",
        "canary-dot",
        "name: canary-dot",
      ],
    ].sort(),
  );
  expect(declared.spec("web").args).toEqual([
    "serve",
    "--requirepass",
    "$(word COMMAND_3)",
    "--user",
    "$(word COMMAND_5)",
  ]);
});

it.each([
  ["MYSQL_PWD=a", true],
  ["ConnectionStrings__Default=Server=db;Password=a", true],
  ["me:a@tcp(db)/app", true],
  ["-Dspring.password=a", true],
  ["redis://:a@cache", true],
  ["rails['smtp_password'] = 'a'", true],
  ["--masterauth a", true],
  ["Authorization: Bearer a", true],
  ["me/${UNSET_PASSWORD:-a}", true],
  ["${UNSET_AUTH:-true}", false],
  ["DB_PASSWORD_FILE=/run/secrets/db", false],
  ["http://keycloak:8080", false],
  ["me@example.com", false],
  ["${UNSET:-1}", false],
])("the word %s is a secret: %s", (word, isSecret) => {
  expect(inspect(web(`command: [run, "${word}"]`)).services[0]?.secrets).toHaveLength(isSecret ? 1 : 0);
});

it.each([
  ["[mysqladmin, ping, -pa]", true],
  ["[redis-cli, -a, a]", true],
  ["[sh, -c, 'mysql -u me -pa']", true],
  ["[run, --password=a]", true],
  ["[sh, -c, 'mysql --password=\"$$(cat /run/secrets/db)\"']", false],
  ["[mkdir, -p, a]", false],
])("the command %s has a secret: %s", (command, isSecret) => {
  expect(inspect(web(`command: ${command}`)).services[0]?.secrets).toHaveLength(isSecret ? 1 : 0);
});

it("plainVariables keeps values in the definition", () => {
  const services = { web: { plainVariables: ["PUBLIC_KEY", "LEVEL"] } };

  const { spec } = declare(
    web("environment: { PUBLIC_KEY: a, LOG: $LEVEL }"),
    { ".env": "LEVEL=debug" },
    { services },
  );

  expect(spec("web")).toMatchObject({
    environment: { PUBLIC_KEY: "a", LOG: "debug" },
    secretsHash: undefined,
  });
});

it("a new value updates the task, and the same one does not", () => {
  const version = (value: string) =>
    declare(web("environment: [A]"), { ".env": `A=${value}` }).spec("web").secretsHash;

  expect(version("1")).toMatch(/^[0-9a-f]{5}$/);
  expect([version("1"), version("2") === version("1")]).toEqual([version("1"), false]);
});

it("the keys with which the deploy reaches AWS are not passed on", () => {
  process.env.AWS_SECRET_ACCESS_KEY = "mine";

  expect(declare(web("environment: { KEY: '${AWS_SECRET_ACCESS_KEY:-}' }")).spec("web").environment.KEY).toBe(
    "",
  );
});

it("a key that cannot be secret takes a variable of any name", () => {
  const { findings } = inspect("services:\n  web:\n    image: app:$TAG\n    user: $TOKEN", {
    ".env": "TAG=1\nTOKEN=canary",
  });

  expect(findings.decided).toEqual([
    expect.stringContaining("compose.yaml:3: web: image: the value of TAG is in the Terraform configuration"),
    expect.stringContaining(
      "compose.yaml:4: web: user: the value of TOKEN is in the Terraform configuration",
    ),
  ]);
  expect(findings.refused).toEqual([]);
});

it.each([
  [web("ports: [$A]"), "A=canary"],
  [web("environment: A=canary"), ""],
  [web("environment: { A: canary: b }"), ""],
  [web(""), "A='canary"],
  [web(""), "canary value"],
])("a refusal of %j with %j shows no value", (yaml, variables) => {
  const found = inspect(yaml, { ".env": variables });

  expect(found.findings.refused).toHaveLength(1);
  expect(JSON.stringify(found)).not.toContain("canary");
});

describe("of the variables", () => {
  const specOf = (keys: string, env = "", options: ComposeServiceOptions = {}) =>
    declare(web(keys), { ".env": env }, { services: { web: options } }).spec("web");

  it.each([false, true])("every value is a secret, whatever its name (job: %s)", (job) => {
    const names = [
      "LICENSE",
      "discovery.type",
      "a-b",
      "2FA",
      "Logging:Level",
      "list[0]",
      'a"\\%{',
      "PATH",
      "LD_PRELOAD",
    ];
    const variables = Object.fromEntries(names.map((name, index) => [name, `canary\n${index}`]));
    const yaml = web(`environment: ${JSON.stringify({ ...variables, ONE: 1, EMPTY: "" })}`);

    const { configuration, secrets } = synthesized(declare(yaml, {}, { services: { web: { job } } }));

    expect(configuration).not.toMatch(/canary|Y2FuYXJ5/);
    expect(secrets).toEqual(["1", ...Object.values(variables)]);
    const [step] = inputsIn(JSON.parse(configuration) as object, "install-service", "install-job");
    expect(step?.secretFiles.map(([name]) => JSON.parse(name) as string)).toEqual([...names, "ONE"]);
  });

  it("a value is secret where it is repeated, also in another service", () => {
    const declared = declare(
      web(
        "command: serve --join=canary-one 1 true\nhealthcheck: { test: check canary-one }\nconfigs: [a]",
        "  client: { image: app:1, environment: { JOIN: canary-one, A: 1, B: true } }\nconfigs: { a: { content: join canary-one } }",
      ),
    );

    const { configuration, secrets } = synthesized(declared);

    expect(configuration).not.toContain("canary");
    expect(secrets).toContain("join canary-one");
    expect(declared.spec("web").args).toEqual(["serve", "$(word COMMAND_2)", "1", "true"]);
  });

  it("a plain variable does not make the text around it plain", () => {
    const spec = specOf(
      "environment: [A=a, B=$HOST, 'C=${UNSET:-c}', D=canary/$HOST, E=canary=$HOST, F=]",
      "HOST=db",
      {
        plainVariables: ["A", "HOST", "UNSET"],
      },
    );

    expect([spec.environment, Object.keys(spec.secrets)]).toEqual([
      { A: "a", B: "db", C: "c", F: "" },
      ["D", "E"],
    ]);
  });

  it.each([
    [undefined, 3],
    ["mine", 2],
  ])("with the secretsVersion %s, an edit of the Compose file updates the task", (secretsVersion, count) => {
    const version = (written: number, outside: number) =>
      specOf(`environment: [A=${written}, B]`, `B=${outside}`, { secretsVersion }).secretsHash;

    expect(version(2, 8)).not.toBe(version(1, 8));
    expect(new Set([version(1, 8), version(1, 8), version(2, 8), version(1, 9)]).size).toBe(count);
  });

  it("a secret heap still sets the limit", () => {
    expect(specOf("environment: { JAVA_OPTS: -Xmx3g }").memoryLimitMiB).toBe(6144);
  });

  it("a missing link is still noticed, but not in .env", () => {
    const url = (name: string) => `http://${name}.${TASK_DOMAIN}:80`;
    const declared = declare(web(`environment: [A=${url("api")}, B]`), { ".env": `B=${url("canary")}` });

    synthesized(declared);

    const manifest = fs.readFileSync(join(App.of(declared.stack).outdir, "manifest.json"), "utf8");
    expect(manifest).toContain("'environment.A' has the host name of");
    expect(manifest).not.toContain("canary");
  });

  it.each([
    ['{ A: "canary\\0" }', "the value of A must have no NUL"],
    ["{ canary name: a }", "the name of a variable must have only ASCII"],
    [`{ A: a, B: ${"canary".repeat(7000)} }`, "put large ones such as B into files"],
  ])("refuses variables that no task could get (%#)", (variables, text) => {
    const { refused } = inspect(web(`environment: ${variables}`)).findings;

    expect(refused).toEqual([expect.stringContaining(text)]);
    expect(refused.join()).not.toContain("canary");
  });
});

it("a mounted .env leaves only a short hash in the configuration", () => {
  const { stack, spec } = declare(web("volumes: [./.env:/app/.env:ro]"), { ".env": "PASSWORD=hunter2" });
  const archive = gunzipSync(spec("web").archive?.gzipped ?? "");

  expect(archive.toString()).toContain("hunter2");
  expect(Testing.synth(stack)).not.toContain(createHash("sha256").update(archive).digest("hex").slice(0, 8));
  expect(spec("web").archive?.hash).toMatch(/^[0-9a-f]{6}$/);
});
