import { randomBytes } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { checkOutRelease, extractCommit, FOURTH_RELEASE } from "../../development/package/extract-commit";
import {
  type RehearsedProject,
  startRehearsedProject,
} from "../../tools/simulation/rehearsal/rehearsed-project";
import type { State } from "../../tools/stacks/backend";
import { SimulatedS3 } from "../support/simulated-s3";
import { linkModules } from "../tools/simulation/rehearsal/small-project";
import { temporaryDirectory } from "../tools/simulation/rehearsal/support";
import { boxImage } from "./containers/box-image";
import { BOX } from "./containers/tasks";
import { expectSuccess, type Identities, identitiesOf } from "./released-cluster";

const REPOSITORY = join(__dirname, "../..");
const PASSWORD = "password-of-the-takeover";
const ROW = randomBytes(16).toString("hex");

/** `db` notes each of its starts in its volume. */
const COMPOSE = `services:
  web:
    image: ${BOX}
    command: sh -c 'echo web is up; exec httpd -f -p 8080 -h /site'
    ports: ["80:8080"]
    environment: { GREETING: hello, DB_PASSWORD: "\${DB_PASSWORD}" }
    volumes: ["./index.html:/site/index.html:ro"]
    healthcheck: { test: "true" }
    depends_on: { migrate: { condition: service_completed_successfully } }
  migrate:
    image: ${BOX}
    command: echo migrated
    depends_on: [db]
  db:
    image: ${BOX}
    user: root
    command: sh -c 'echo start >>/shared/starts; echo db is up; exec sleep 100000'
    volumes: ["data:/shared"]
    healthcheck: { test: "true" }
volumes:
  data:
`;

const backend = (s3: string) => `new S3Backend(stack, {
  bucket: "states", key: "my-app", region: "eu-west-1", endpoints: { s3: "${s3}" }, usePathStyle: true,
  accessKey: "AKIAKEY", secretKey: "x", skipCredentialsValidation: true, skipRequestingAccountId: true, skipMetadataApiCheck: true,
}).addOverride("use_lockfile", true);`;

describe(`a Compose application on three masters with its state in S3, deployed by release ${FOURTH_RELEASE}`, () => {
  const { directory, remove } = temporaryDirectory();
  const [release, source] = [join(directory, "release"), join(directory, "source")];
  let s3: SimulatedS3;
  let project: RehearsedProject;
  let installed: string;
  let before: Identities;

  /** Gives the project the library and the commands of a checkout. */
  function install(checkout: string): void {
    const library = join(source, "node_modules/cdktf-mesos/lib");
    rmSync(library);
    symlinkSync(join(checkout, "lib"), library);
    installed = checkout;
  }

  /** The output of an installed command, which must succeed. */
  async function command(...args: string[]): Promise<string> {
    const program = join(installed, "tools/bin/cdktf-mesos.js");
    const run = await project.run(process.execPath, [program, ...args], project.project);
    expectSuccess(run);
    return run.output;
  }

  function edit(name: string, text: string, replacement: string): void {
    const file = join(project.project, name);
    expect(readFileSync(file, "utf8")).toContain(text);
    writeFileSync(file, readFileSync(file, "utf8").replace(text, replacement));
  }

  const state = () => JSON.parse(s3.objects.get("/states/my-app") ?? "") as State;
  const data = () => command("exec", "app-db", "--", "cat", "/shared/rows", "/shared/starts");

  /** The replicas that have started since the release deployed them. */
  async function started(): Promise<string[]> {
    const { tasks } = await identitiesOf(project);
    return Object.keys(tasks)
      .filter((name) => tasks[name]?.framework !== before.tasks[name]?.framework)
      .sort();
  }

  beforeAll(async () => {
    mkdirSync(release);
    checkOutRelease(release, FOURTH_RELEASE);
    extractCommit(REPOSITORY, FOURTH_RELEASE, ["tools"], release);
    for (const part of ["common", "compose-aws"])
      cpSync(join(release, "tools/new-project/template", part), source, { recursive: true });
    linkModules(join(source, "node_modules"));
    install(release);
    s3 = await SimulatedS3.start();
    const images = [await boxImage(join(directory, "image"))];
    const s3Port = Number(new URL(s3.url).port);
    project = await startRehearsedProject({
      source,
      directory: join(directory, "run"),
      images,
      connected: true,
      s3Port,
    });

    const files = {
      "compose.yaml": COMPOSE,
      ".env": `DB_PASSWORD=${PASSWORD}\n`,
      "index.html": "the page\n",
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(project.project, name), text);
    edit("main.ts", "{ App, ", "{ App, S3Backend, ");
    edit("main.ts", "agentCount: 2,", "$& masterCount: 3,");
    edit("main.ts", '"Application", { cluster', '$&, applicationName: "app"');
    edit("main.ts", "app.synth();", `${backend(s3.url)}\n$&`);
    await command("deploy", "--auto-approve");
    before = await identitiesOf(project);
  });

  afterAll(async () => {
    await project.close();
    await s3.close();
    remove();
  });

  it("has data in its volume before the upgrade", async () => {
    await command("exec", "app-db", "--", "sh", "-c", `echo ${ROW} >/shared/rows`);

    expect(await data()).toBe(`${ROW}\nstart`);
    expect(before.machines).toHaveLength(5);
    expect(Object.keys(before.tasks)).toEqual(expect.arrayContaining(["app-db-1", "app-web-1"]));
  });

  it("answers the new commands before their first deploy", async () => {
    install(REPOSITORY);

    expect(await command("ps")).toMatch(/web-1 .*running/);
    expect(await command("logs", "--tail", "50", "web")).toContain("web is up");
    expect(await data()).toBe(`${ROW}\nstart`);
  });

  it("is taken over: every machine, task and password stays, and so do the data and the state", async () => {
    const { lineage, serial } = state();

    await command("deploy", "--auto-approve");

    expect(await identitiesOf(project)).toEqual(before);
    expect(await data()).toBe(`${ROW}\nstart`);
    expect(state().lineage).toBe(lineage);
    expect(state().serial).toBeGreaterThan(serial);
    expect(JSON.stringify(state())).not.toContain(PASSWORD);
    expect([...s3.objects.keys()]).toEqual(["/states/my-app"]);
    expect(project.state("my-app").resources).toEqual([]);
  });

  it("has nothing left to change then", async () => {
    expect(await command("diff", "--skip-synth")).toMatch(/no changes/i);
  });

  it("lists the old tasks, and shows what they printed before the upgrade", async () => {
    expect(await command("ps")).toMatch(/db-1 .*running[^]*web-1 .*running/);
    const logs = await command("logs");
    expect(logs).toMatch(/db-1.*db is up/);
    expect(logs).toMatch(/web-1.*web is up/);
  });

  it("runs a command in an old task, with its user, variables, secrets and files", async () => {
    const script = 'echo "$(id -un) $COLOR $GREETING $DB_PASSWORD $(cat /site/index.html)"';

    expect(await command("exec", "web", "--", "sh", "-c", script)).toBe(
      `app blue hello ${PASSWORD} the page`,
    );
  });

  it("scales a service on the old agents, and keeps its first replica", async () => {
    await command("scale", "web=2");

    expect(await started()).toEqual(["app-web-2"]);
  });

  it("deploys one service, and leaves the change of another for later", async () => {
    edit("compose.yaml", "web is up", "web is new");
    edit("compose.yaml", "db is up", "db is new");

    await command("deploy", "web", "--auto-approve");

    expect(await started()).toEqual(["app-web-1"]);
    expect(await command("logs", "web")).toContain("web is new");
  });

  it("gives the old data to the next version of a task", async () => {
    await command("deploy", "--auto-approve");

    expect(await data()).toBe(`${ROW}\nstart\nstart`);
  });

  it("is destroyed, and its state in S3 is empty", async () => {
    await command("destroy", "--auto-approve");

    expect(state().resources).toEqual([]);
    expect(project.account.machines()).toEqual([]);
  });
});
