/** Plays docs/move-to-aws.md with its own commands and edits, on two projects from `new`. */
import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Lab, LabMachine } from "../../../simulation/lab";
import { cacheDirectory } from "../../../simulation/lab/cache";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { ORIGINAL_PROJECT, type SimulatedProject } from "../../../simulation/project/simulated-project";
import { readCdktfJson } from "../../../client/stacks/cdktf-json";
import type { JobState } from "../../../client/cluster/jobs";
import { readPage } from "../../docs/pages";
import { changeContext } from "../edit-project";
import type { RunOptions } from "../harness";
import { LabCluster, runScript } from "../lab-cluster";
import { newProject } from "../new-project";
import { npmAssignments } from "../npm-settings";
import { DEPLOY, DESTROY, type Shell, shellOf } from "../rented/shell";
import { requireText } from "../require-text";
import { request } from "../routes/request";
import { bootHost } from "./server-stack";

const COMPOSE = `services:
  web:
    image: example/notes:1
    mem_limit: 128m
    ports: ["8080:8000"]
    environment: &login { DATABASE_URL: "postgres://postgres@db/postgres", PGPASSWORD: $DB_PASSWORD }
    depends_on: [db]
  report:
    image: example/notes:1
    mem_limit: 64m
    command: [psql, --host=db, --username=postgres, --command=SELECT 1]
    environment: *login
    depends_on: [db]
  db:
    image: postgres:15
    mem_limit: 256m
    environment: { POSTGRES_PASSWORD: $DB_PASSWORD }
    volumes: ["data:/var/lib/postgresql/data"]
volumes:
  data:
`;

const SCHEDULE = 'report: { schedule: "* * * * *", timeZone: "UTC" },';

/** With an address, `new` asks no server for one. */
const VISITORS = "--address 192.0.2.1 --public";

const DEVICE_OF_DATA =
  "findmnt --noheadings --output SOURCE --target /var/lib/cdktf-mesos-volumes/*/*/data/volumes/data/PG_VERSION";

const [OLD, NEW] = ["blog-cluster", "blog-aws"];

/** The page's blocks of commands, in their order. */
const BLOCKS = ["create", "allow", "trial", "move", "resume", "copy back", "remove"] as const;

/** It has no methods, so a kept cluster follows edits of the drills. */
export interface Move {
  readonly project: SimulatedProject<Lab>;
  readonly server: LabMachine;
  /** A shell in the folder that has both projects. */
  readonly type: Shell;
  /** The rows that the site has acknowledged. */
  readonly notes: string[];
}

/** Creates both projects, because the second `new` replaces the clone. */
export async function prepareMove(place: LabPlace, { print }: RunOptions): Promise<Move> {
  const { host, machine: server } = await bootHost(place.lab, 1, "master-agent");
  const project = await place.startProject({
    context: { "cdktf-mesos:labArtifacts": place.standIns.routes },
  });
  const env = { XDG_CACHE_HOME: path.dirname(cacheDirectory(process.env)), TF_VAR_private_key_file: "" };
  const home = project.variables().HOME as string;
  fs.mkdirSync(`${home}/blog`);
  fs.writeFileSync(`${home}/blog/compose.yaml`, COMPOSE);
  fs.writeFileSync(`${home}/blog/.env`, "DB_PASSWORD=canary-of-the-blog\n");
  fs.copyFileSync(`${home}/.ssh/id_ed25519`, `${home}/.ssh/my-key.pem`);

  const inClone = shellOf(project, print, env);
  const { context } = readCdktfJson(project.project);
  await inClone(
    `${npmAssignments()} cdktf-mesos new ../${OLD} --compose ~/blog/compose.yaml --host admin@${host} ${VISITORS}`,
  );
  changeContext({ project: path.join(place.directory, OLD) }, { ...context, [ORIGINAL_PROJECT]: undefined });
  const options = blockOf("create").replace(`npx cdktf-mesos new ../${NEW} `, "");
  await newProject(project, inClone, NEW, `${options} ${VISITORS}`);
  fs.symlinkSync(project.project, path.join(place.directory, NEW));
  return { project, server, type: shellOf(project, print, env, path.join(place.directory, OLD)), notes: [] };
}

export async function deployOld(move: Move): Promise<void> {
  edit(move, OLD, "services: {", `$&\n    ${SCHEDULE}`);
  await typeIn(move, OLD, DEPLOY);
  await addNote(move, move.server);
}

/** Steps 1 to 3, with mistakes that must create no machine. */
export async function tryMove(move: Move): Promise<void> {
  const [volume = "", policy = ""] = blocks("js");
  const refused = async (cluster: string, reason: RegExp): Promise<void> => {
    const command = `${DEPLOY} --data-from ../${OLD} --confirm-cluster ${cluster}`;
    requireText("the refusal", await typeIn(move, NEW, command, 1), reason);
  };
  await refused(NEW, /has the volumes blog-cluster-data, but this program has blog-aws-data/);
  const application = /^new ComposeApplication[^]*?^\}\);/m;
  edit(move, NEW, application, application.exec(fs.readFileSync(programOf(move, OLD), "utf8"))?.[0] ?? "");
  edit(move, NEW, /volume: .*/, volume);
  await refused(NEW, /DataCopyPolicy with clusters: \["blog-aws"\]/);
  for (const name of [OLD, NEW]) {
    edit(move, name, ' } from "cdktf-mesos"', ", DataCopyPolicy$&");
    edit(move, name, "app.synth()", `${policy}\n$&`);
  }
  await play(move, "allow");
  const otherFolder = 'dataFolders: { "volumes/data": "volumes/other" }, ';
  edit(move, NEW, "files:", `${otherFolder}$&`);
  await refused(NEW, /blog-cluster-db would no longer find its data/);
  edit(move, NEW, otherFolder, "");
  await refused(OLD, /not the name blog-aws/);
  expect(awsMachine(move)).toBeUndefined();

  requireText("the trial", await play(move, "trial"), /lacks their later writes/);
  expect(await lastRun(move, NEW)).toBeNull();
}

/** Stops the old server as in step 4, and takes the way back without a copy. */
export async function giveUp(move: Move): Promise<void> {
  const stoppedRun = await stopOld(move);
  await play(move, "resume");
  await addNote(move, move.server);
  await awaitRun(move, OLD, stoppedRun);
}

/** Step 4. */
export async function moveToAws(move: Move, report: (figure: string) => void): Promise<void> {
  const stoppedRun = await stopOld(move);
  expect(await typeBlock(move, halvesOfMove()[1])).not.toContain("WARNING");
  const machine = awsMachine(move) as LabMachine;
  await addNote(move, machine);
  report(`${move.notes.length} rows`);
  requireText("the device of the data", await runScript(machine, DEVICE_OF_DATA), /nvme/);
  await awaitRun(move, NEW, null);
  expect(await lastRun(move, OLD)).toEqual(stoppedRun);
}

export async function copyBack(move: Move, report: (figure: string) => void): Promise<void> {
  const stoppedRun = await lastRun(move, OLD);
  await whileWriting(move, awsMachine(move) as LabMachine, () => play(move, "copy back"));
  await addNote(move, move.server);
  report(`${move.notes.length} rows`);
  await awaitRun(move, OLD, stoppedRun);
}

export async function destroyBoth(move: Move): Promise<void> {
  await play(move, "remove");
  await typeIn(move, NEW, DESTROY);
}

/** A visitor writes until the site stops. @returns the last run of its job */
async function stopOld(move: Move): Promise<JobState["last"]> {
  await whileWriting(move, move.server, () => typeBlock(move, halvesOfMove()[0]));
  return lastRun(move, OLD);
}

function halvesOfMove(): [stop: string, copy: string] {
  return blockOf("move").split(/(?=cd \.\.\/blog-aws)/) as [string, string];
}

function blocks(language: string): string[] {
  return readPage("docs/move-to-aws.md").blocks.flatMap((one) => (one.language === language ? one.code : []));
}

function blockOf(name: (typeof BLOCKS)[number]): string {
  return blocks("sh")[BLOCKS.indexOf(name)] ?? "false";
}

function play(move: Move, name: (typeof BLOCKS)[number]): Promise<string> {
  return typeBlock(move, blockOf(name));
}

/** Commands take their answers only from a terminal. A project's folder has the name of its cluster. */
function typeBlock({ type }: Move, block: string): Promise<string> {
  const answered = block
    .replace(/--data-from .*/, '$& --confirm-cluster "${PWD##*/}"')
    .replace(/cdktf-mesos (?:deploy|destroy)/, "$& --auto-approve");
  return type(`set -e; npx() { "node_modules/.bin/$@"; }\n${answered}`);
}

function typeIn({ type }: Move, name: string, command: string, code = 0): Promise<string> {
  return type(`cd ../${name} && node_modules/.bin/${command}`, code);
}

function programOf({ project }: Move, name: string): string {
  return path.join(project.project, "..", name, "main.ts");
}

function edit(move: Move, name: string, from: RegExp | string, to: string): void {
  const file = programOf(move, name);
  const text = fs.readFileSync(file, "utf8");
  if (text.replace(from, to) === text) throw new Error(`the program of ${name} must have ${String(from)}`);
  fs.writeFileSync(file, text.replace(from, to));
}

function awsMachine({ project, server }: Move): LabMachine | undefined {
  return new LabCluster(project.account).masters.find((one) => one !== server);
}

function visit(machine: LabMachine, note?: string) {
  const body = note === undefined ? undefined : "";
  return request(`http://${machine.address}/${note ?? ""}`, { body, connect: () => machine.connect(80) });
}

/** Stores a row that names the machine, and records it if the site acknowledges it. */
async function write({ notes }: Move, machine: LabMachine): Promise<boolean> {
  const note = `${machine.address}-${Date.now()}`;
  const reply = await visit(machine, note).catch(() => undefined);
  if (reply?.status === 200) notes.push(note);
  return reply?.status === 200;
}

/** @throws Error unless the site stores a row, and has all that were acknowledged. It may also have one whose answer was cut off */
async function addNote(move: Move, machine: LabMachine): Promise<void> {
  await within(120, "a new row", async () => expect(await write(move, machine)).toBe(true));
  const rows = (await visit(machine)).body.split("\n");
  expect(rows.filter((row) => move.notes.includes(row))).toEqual(move.notes);
}

async function whileWriting(move: Move, machine: LabMachine, act: () => Promise<unknown>): Promise<void> {
  const acted = act();
  const settled = acted.then(
    () => true,
    () => true,
  );
  do await write(move, machine);
  while (!(await Promise.race([settled, sleep(250, false)])));
  await acted;
}

async function lastRun(move: Move, name: string): Promise<JobState["last"]> {
  const output = await typeIn(move, name, "cdktf-mesos status --jobs --json 2>/dev/null || true");
  return (JSON.parse(output) as JobState[])[0]?.last ?? null;
}

/** Waits until a later run of the job than this one has succeeded. */
function awaitRun(move: Move, name: string, earlier: JobState["last"]): Promise<void> {
  return within(180, `a run of the job in ${name}`, async () => {
    const last = await lastRun(move, name);
    if (last?.task === earlier?.task) await sleep(10_000);
    expect([last?.task === earlier?.task, last?.state]).toEqual([false, "TASK_FINISHED"]);
  });
}
