import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { nameFromFolder } from "../../../cli/new-project/application-name";
import { writeTemplate } from "../../../cli/new-project/template-files";
import { inspect } from "../../compose/application";
import { writeProject } from "../../compose/projects";
import { expectGolden } from "../../support/golden";
import { planFor } from "../new-project/support";

const REPOSITORY = join(__dirname, "../../..");

function run(folder: string, ...args: string[]) {
  const program = join(REPOSITORY, "tools/bin/cdktf-mesos.js");
  return spawnSync(process.execPath, [program, ...args], { cwd: folder, encoding: "utf8" });
}

describe("compose", () => {
  it("prints how a runnable file is converted", () => {
    const { status, stdout } = run(join(REPOSITORY, "examples/compose"), "compose", "compose.yaml");

    expectGolden("compose/report.txt", stdout);
    expect(status).toBe(0);
  });

  it.each(["pgdata", "logs/app.log"])("advises .dockerignore for %s if a build may not read it", (closed) => {
    const cwd = writeProject({
      "compose.yaml": "services: { web: { build: . } }",
      Dockerfile: "FROM scratch\nCOPY Dockerfile /",
      "pgdata/": "",
      "logs/app.log": "",
    });
    fs.chmodSync(join(cwd, closed), 0);
    // Root would read it anyway.
    const asUser =
      process.getuid?.() === 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [];
    const words = [...asUser, process.execPath, join(REPOSITORY, "tools/bin/cdktf-mesos.js"), "compose"];
    const compose = () => spawnSync("env", words, { cwd, encoding: "utf8" });

    expect(compose().stdout).toContain(
      `got "${closed}"; if the image does not need it, list it in "${cwd}/.dockerignore"`,
    );
    fs.writeFileSync(join(cwd, ".dockerignore"), closed);
    expect(compose().status).toBe(0);
  });

  it("says how a project gets the profiles and variables of its options", () => {
    const folder = writeProject({
      "compose.yaml": "services: { a: { image: a, profiles: [w] } }",
      "prod.env": "",
    });

    const { stdout } = run(folder, "compose", "--profile", "w", "--env-file", "prod.env");

    expect(stdout).toMatch(/new has no --env-file: .*\n.*put COMPOSE_PROFILES=w into \.env/);
  });

  it("reads COMPOSE_FILE and the project's name, and no variable of the real npx", () => {
    const cwd = writeProject({
      ".env": "COMPOSE_FILE=a.yml",
      "a.yml":
        'name: ${SITE:-shop}\nservices: { a: { image: "a:${NODE:-22}${COLOR-}${EDITOR-}${INIT_CWD-}" } }',
    });
    const args = ["--offline", "--call", 'node "$PROGRAM" compose --json'];
    const env = {
      ...process.env,
      EDITOR: "",
      VISUAL: "",
      PROGRAM: join(REPOSITORY, "tools/bin/cdktf-mesos.js"),
    };

    const { stdout } = spawnSync("npx", args, { cwd, env, encoding: "utf8" });

    expect(JSON.parse(stdout).services).toMatchObject([{ taskName: "shop-a", image: "a:22" }]);
  });

  it.each([
    ["/code/shop/docker", "shop"],
    ["/code/shop/deploy/docker-compose/prod", "shop"],
    ["/code/shop/.devcontainer", "shop"],
    ["/code/docker-registry", "docker-registry"],
    ["/docker", "app"],
  ])("names an application in %s %s", (folder, name) => {
    expect(nameFromFolder(folder)).toBe(name);
  });

  it("exits with 1 if something is refused, and new then creates nothing", () => {
    const folder = writeProject({
      "compose.yaml": "services:\n  vpn:\n    image: vpn\n    privileged: true",
    });

    const [compose, created] = [
      run(folder, "compose"),
      run(folder, "new", "cluster", "--compose", "compose.yaml"),
    ];

    expect([compose.status, created.status, fs.readdirSync(folder)]).toEqual([1, 1, ["compose.yaml"]]);
    expect(compose.stdout).toContain("Refused\n  compose.yaml:4: vpn: privileged: ");
    expect(created.stderr).toContain("\n  compose.yaml:4: vpn: privileged: ");
  });

  it.each([
    ["db: { image: a, ports: [5432] }", undefined],
    ["app: { image: a, ports: [9229, 3000] }", { service: "app", port: 3000 }],
    [
      "api: { image: a, ports: [80] }, shop: { image: a, ports: [4000], depends_on: [api] }",
      { service: "shop", port: 4000 },
    ],
    [
      "adminer: { image: a, ports: [8080] }, blog: { image: a, ports: [2368] }",
      { service: "blog", port: 2368 },
    ],
  ])("proposes a route for %s", (services, web) => {
    expect(inspect(`services: { ${services} }`).web).toEqual(web);
  });
});

describe("new --compose", () => {
  it.each(["aws", "hosts"] as const)("writes a program for %s", async (kind) => {
    const inspection = inspect(
      "services: { my-web: { image: a, ports: [80], volumes: [./state:/state] }, db: { image: neo4j } }",
    );
    const project = writeProject({});

    writeTemplate(project, await planFor(kind === "aws" ? [] : ["--hosts"], inspection), {
      files: ["../compose.yaml"],
      inspection,
    });

    expectGolden(`compose/main-${kind}.txt`, fs.readFileSync(join(project, "main.ts"), "utf8"));
    expect(fs.readdirSync(project)).not.toContain("web");
  });
});
