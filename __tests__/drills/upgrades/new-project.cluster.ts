// A project that `new` of the previous release has made for one server. Its user deletes `defaultsVersion`, and runs `upgrade`.
import * as fs from "node:fs";
import * as path from "node:path";
import { extractCommit } from "../../../development/package/extract-commit";
import { cacheDirectory } from "../../../simulation/lab/cache";
import { installPackages } from "../../../simulation/lab/host";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { isOnPath } from "../../../client/terminal/find-program";
import { boxImage } from "../../cycle/containers/box-image";
import { BOX } from "../../cycle/containers/tasks";
import { Browser } from "../applications/browser";
import { describeCluster, lab, type RunOptions } from "../harness";
import type { PlainHost } from "../hosts/boot-hosts";
import { takeAddresses } from "../hosts/footprint";
import { inContainer } from "../lab-cluster";
import { newProject } from "../new-project";
import { npmSettings } from "../npm-settings";
import { bootHost } from "../one-server/server-stack";
import { shellOf } from "../rented/shell";
import { DEPLOY, migrationDrills } from "./migration-drills";
import { checkOut, OldCluster, PREVIOUS_RELEASE, PROGRAM, REPOSITORY } from "./old-cluster";
import { DESTROY } from "./old-shop";

/** `db` serves a named volume. `web` has its data only in the image's `VOLUME`. */
const COMPOSE = `services:
  web:
    image: ${BOX}
    command: httpd -f -p 8080 -h /shared
    ports: ["80:8080"]
    healthcheck: { test: "true" }
    depends_on: [db]
  db:
    image: ${BOX}
    user: root
    command: httpd -f -p 5432 -h /rows
    expose: [5432]
    volumes: ["rows:/rows"]
    healthcheck: { test: "true" }
volumes:
  rows:
`;

const VOLUME = "notes-data";
const ROWS = Array.from({ length: 1000 }, (_, index) => index + 1).join("\n");

/** The files that the user owns. */
const USERS_FILES = ["main.ts", "cdktf.json", "secrets.auto.tfvars", "../app/compose.yaml"];

interface NewProject extends OldCluster {
  readonly server: PlainHost;
  /** The checkout of the release. */
  readonly release: string;
}

describeCluster(
  {
    name: "new-project",
    masters: 1,
    agents: 1,
    machines: lab({ onlyContainers: true, prepare }),
    prefersRealPrograms: true,
    start,
    deploy: {
      title: `a project from new of ${PREVIOUS_RELEASE} stores rows, and backs them up`,
      play: deploy,
    },
    destroy: DESTROY,
  },
  (drill) => {
    const migrate = { title: `upgrade of ${PREVIOUS_RELEASE} migrates it, and edits no file`, play: upgrade };
    const drills = migrationDrills({ prefix: "new", install, beforehand, migrate, requireRows });
    const title = "the old backup restores before the migration";
    // after the gate, which installs today's commands
    drill.each(
      drills.toSpliced(1, 0, { name: "new-early-restore", title, play: restoreEarly, after: ["new-gate"] }),
    );
    drill("new-restore", "the old backup restores, and the job makes a new one", restore, {
      after: ["new-migrate"],
    });
  },
);

async function prepare({ print }: RunOptions): Promise<{ images: string[] }> {
  installPackages(isOnPath("restic") ? [] : ["restic"], print);
  const folder = path.join(cacheDirectory(process.env), "box-image");
  fs.rmSync(folder, { recursive: true, force: true });
  return { images: [await boxImage(folder)] };
}

async function start(place: LabPlace, { print }: RunOptions): Promise<NewProject> {
  const { directory, standIns, startProject } = place;
  const server = await bootHost(place.lab, 1, "master-agent");
  const release = checkOut(directory, PREVIOUS_RELEASE);
  // `new` builds the package from the whole clone.
  extractCommit(REPOSITORY, PREVIOUS_RELEASE, ["."], release);
  const project = await startProject({
    source: release,
    context: { "cdktf-mesos:labArtifacts": standIns.routes },
  });
  const env = {
    ...npmSettings(),
    CDKTF_MESOS_IMAGE_LOOKUP: "off",
    XDG_CACHE_HOME: path.dirname(cacheDirectory(process.env)),
    RESTIC_PASSWORD: "password-of-the-backups",
  };
  fs.mkdirSync(path.join(directory, "app"));
  fs.writeFileSync(path.join(directory, "app/compose.yaml"), COMPOSE);
  const options = `--compose ../app/compose.yaml --host admin@${server.host} --key ${project.account.privateKeyFile} --public`;
  const command = `node ${path.join(release, PROGRAM)}`;
  await newProject(
    project,
    shellOf(project, print, env),
    "notes",
    `${options} --backup /var/backups/notes`,
    command,
  );
  const program = path.join(project.project, "node_modules/.bin/cdktf-mesos");
  return Object.assign(new OldCluster(project, { stacks: ["notes"], env, program, print }), {
    server,
    release,
  });
}

async function deploy(notes: NewProject): Promise<void> {
  await notes.command(DEPLOY);
  await takeAddresses([notes.server]);
  await inService(notes, "db", "seq 1000 >/rows/table");
  await inService(notes, "web", "seq 1000 >/shared/page");
  await notes.command(["run", "backup"]);
  await requireRows(notes);
}

/** The manual's upgrade step comes first. */
function install(notes: NewProject): Promise<unknown> {
  const main = path.join(notes.project.project, "main.ts");
  fs.writeFileSync(
    main,
    fs.readFileSync(main, "utf8").replace(/^ *defaultsVersion: .*\n| DefaultsVersion,/gm, ""),
  );
  return notes.command(["upgrade", REPOSITORY, "--no-deploy"]);
}

async function beforehand(notes: NewProject): Promise<void> {
  const folder = fs.mkdtempSync(path.join(notes.project.project, "../copies-"));
  await notes.command(["backup", "--to", path.join(folder, "repository")]);
  await notes.command(["cp", `${VOLUME}:volumes/rows/table`, folder]);
  expect(fs.readFileSync(path.join(folder, "table"), "utf8")).toBe(`${ROWS}\n`);
}

/** The project has today's package by now, so the release's `upgrade` runs from its checkout. */
async function upgrade(notes: NewProject): Promise<void> {
  const texts = () =>
    USERS_FILES.map((name) => fs.readFileSync(path.join(notes.project.project, name), "utf8"));
  const before = texts();
  const program = path.join(notes.release, PROGRAM);
  const output = await notes.command(["upgrade", REPOSITORY, "--auto-approve"], 0, {
    ...notes.options,
    program,
  });
  expect(output).toContain("The upgrade is deployed.");
  expect(texts()).toEqual(before);
}

/** `exec` needs the migration. */
async function restoreEarly(notes: NewProject): Promise<void> {
  const { machine, id } = await notes.cluster.taskOf("notes-db");
  expect(await inContainer(machine, id, "/bin/sh", "-c", "echo later >>/rows/table")).toMatchObject({
    code: 0,
  });
  await notes.command(["restore", VOLUME, "--auto-approve"]);
  await requireRows(notes);
}

async function restore(notes: NewProject): Promise<void> {
  await inService(notes, "db", "echo later >>/rows/table");
  await notes.command(["restore", VOLUME, "--auto-approve"]);
  await requireRows(notes);
  await notes.command(["run", "backup"]);
  expect((await notes.command(["restore", VOLUME, "--list"])).match(/^\W*[0-9a-f]{8} /gm)).toHaveLength(2);
}

/** Reads one file through the route, and the other as `web` does. Other commands may not work before the migration. */
function requireRows(notes: NewProject): Promise<void> {
  const { cluster, server } = notes;
  const browser = new Browser(`http://${server.host}`, (port) => server.machine.connect(port));
  return within(60, "all rows", async () => {
    const { machine, id } = await cluster.taskOf("notes-web");
    const { stdout } = await inContainer(machine, id, "/bin/wget", "-qO-", "http://db:5432/table");
    expect([await browser.get("/page"), stdout]).toEqual([`${ROWS}\n`, `${ROWS}\n`]);
  });
}

function inService(notes: NewProject, service: string, script: string): Promise<string> {
  return notes.command(["exec", service, "--", "sh", "-c", script]);
}
