/** A cluster of 0.6.0 has today's format, but not our Node. It must upgrade by a plain deploy, while its tasks go on. */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { gzipSync } from "node:zlib";
import { checkOutRelease } from "../../../development/package/extract-commit";
import { LAB_ARTIFACTS } from "../../../lib/contracts/context-keys";
import { NODE_JS, NODE_JS_CHECKSUM } from "../../../lib/contracts/file-paths";
import { cacheDirectory } from "../../../simulation/lab/cache";
import type { LabMachine } from "../../../simulation/lab/machine";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { boxImage } from "../../cycle/containers/box-image";
import { BOX } from "../../cycle/containers/tasks";
import { linkModules } from "../../simulation/rehearsal/small-project";
import { changeContext } from "../edit-project";
import type { Drill, RunOptions } from "../harness";
import { mustSucceed } from "../lab-cluster";
import { changingNothing, DEPLOY } from "./migration-drills";
import { OldCluster, PROGRAM, REPOSITORY } from "./old-cluster";

/** 0.6.0, whose machines run our programs on the Node of their system. */
export const SAME_FORMAT = "23960014";

const ROWS = `${Array.from({ length: 1000 }, (_, index) => index + 1).join("\n")}\n`;

const COMPOSE = `services:
  web:
    image: ${BOX}
    user: root
    command: httpd -f -p 8080 -h /rows
    volumes: ["rows:/rows", "./site:/site"]
    healthcheck: { test: "true" }
volumes:
  rows:
`;

/** @param cluster code that declares `cluster`, with the properties `common` */
const program = (cluster: string) => `
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, HostCluster, MesosCluster, Network, TaskSecret, VolumeBackup } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "notes");
const common = { clusterName: "notes", router: { cidrs: ["0.0.0.0/0"] } };
${cluster}
const services = { web: { routes: [{ port: 8080 }], memoryMiB: 64 } };
const { volume } = new ComposeApplication(stack, "Application", { cluster, applicationName: "notes", services });
const password = TaskSecret.fromVariable(stack, "password");
const backup = { schedule: "03:00", timeZone: "UTC", keep: 3, repository: "/var/backups/notes", jobName: "backup" };
new VolumeBackup(stack, "Backup", { ...backup, volume, password });
app.synth();
`;

/** Such a cluster, with a route, an upload, a volume and its backup. */
export interface Notes extends OldCluster {
  readonly modules: string;
  readonly standIns: LabPlace["standIns"];
}

export async function prepare(): Promise<{ images: string[] }> {
  const folder = fs.mkdtempSync(path.join(cacheDirectory(process.env), "notes-image-"));
  process.once("exit", () => fs.rmSync(folder, { recursive: true, force: true }));
  return { images: [await boxImage(folder)] };
}

/** Writes the project, whose library is that of the release. */
export async function startNotes(place: LabPlace, { print }: RunOptions, cluster: string): Promise<Notes> {
  const { directory, standIns, startProject } = place;
  const [release, source] = [path.join(directory, "release"), path.join(directory, "source")];
  fs.mkdirSync(release);
  checkOutRelease(release, SAME_FORMAT, ["tools"]);
  const modules = path.join(source, "node_modules");
  linkModules(modules, path.join(release, "lib"));
  fs.mkdirSync(path.join(source, "site"));
  const config = { language: "typescript", app: "node --require tsx/cjs main.ts", sendCrashReports: "false" };
  const files = {
    "cdktf.json": JSON.stringify(config),
    // Without these, the program would find this work tree around the lab, and not its own library.
    "package.json": "{}",
    "tsconfig.json": "{}",
    "main.ts": program(cluster),
    "compose.yaml": COMPOSE,
    "site/page": "uploaded\n",
  };
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(path.join(source, name), text);
  const project = await startProject({ source, context: { [LAB_ARTIFACTS]: standIns.routes } });
  const env = { CDKTF_MESOS_IMAGE_LOOKUP: "off", TF_VAR_password: "password-of-the-backups" };
  const options = { stacks: ["notes"], env, program: path.join(REPOSITORY, PROGRAM), print };
  return Object.assign(new OldCluster(project, options), { modules, standIns });
}

/** Deploys with the release, stores rows, and backs them up. Then the project gets the library of this work tree. */
export async function deployNotes(notes: Notes): Promise<void> {
  const old = { ...notes.options, program: path.join(notes.modules, "../../release", PROGRAM) };
  await notes.command(DEPLOY, 0, old);
  await notes.command(["exec", "web", "--", "sh", "-c", "seq 1000 >/rows/table"], 0, old);
  await notes.command(["run", "backup"], 0, old);
  fs.rmSync(notes.modules, { recursive: true });
  linkModules(notes.modules);
}

/** The drills `PREFIX-commands`, `PREFIX-upgrade` and `PREFIX-restore`. */
export function upgradeDrills(prefix: string): Drill<Notes>[] {
  return [
    {
      name: `${prefix}-commands`,
      title: "commands work before the first deploy of this version",
      play: (notes) => changingNothing(notes, () => requireRows(notes)),
    },
    {
      name: `${prefix}-upgrade`,
      title: "cdktf deploy installs our Node and restarts no task, and a second deploy changes nothing",
      lasting: true,
      play: async (notes) => {
        await notes.cluster.whileTasksGoOn(() => notes.cdktfDeploy());
        await requireNode(notes, notes.standIns.routes.node[0]?.sha256, [
          "launcher",
          "certificates",
          "router-follow",
        ]);
        await requireRows(notes);
        await changingNothing(notes, () => notes.command(DEPLOY));
      },
    },
    {
      name: `${prefix}-restore`,
      title: "the old backup restores, the service starts again, and the job makes a new backup",
      after: [`${prefix}-upgrade`],
      play: async (notes) => {
        await notes.command(["exec", "web", "--", "sh", "-c", "echo later >>/rows/table"]);
        await notes.command(["restore", "notes-data", "--auto-approve"]);
        await requireRows(notes);
        await notes.command(["run", "backup"]);
      },
    },
  ];
}

/** Deploys the same Node under another checksum, as a user takes a security fix. These units, without `mesos-`, must then run it. */
export async function takeFix(notes: Notes, units: readonly string[]): Promise<void> {
  const { artifacts, routes } = notes.standIns;
  const url = new URL(routes.node[0]?.url as string);
  const site = path.join(artifacts, url.host);
  const archive = Buffer.concat([fs.readFileSync(path.join(site, url.pathname)), gzipSync("")]);
  fs.writeFileSync(path.join(site, "fixed.tar.gz"), archive);
  const sha256 = createHash("sha256").update(archive).digest("hex");
  const node = [{ kind: "download", url: `${url.origin}/fixed.tar.gz`, sha256 }];
  changeContext(notes.project, { [LAB_ARTIFACTS]: { ...routes, node } });
  await notes.cluster.whileTasksGoOn(() => notes.command(DEPLOY));
  await requireNode(notes, sha256, units);
  await requireRows(notes);
}

/** Reads the rows with `cp` and through the route, and the uploaded file in the task. */
export async function requireRows(notes: Notes): Promise<void> {
  await notes.command(["status"]);
  const folder = fs.mkdtempSync(path.join(notes.project.project, "../copies-"));
  await notes.command(["cp", "notes-data:volumes/rows/table", folder]);
  expect(fs.readFileSync(path.join(folder, "table"), "utf8")).toBe(ROWS);
  expect(await notes.command(["exec", "web", "--", "cat", "/site/page"])).toContain("uploaded");
  const { machine } = await notes.cluster.taskOf("notes-web");
  await within(60, "the route", async () =>
    expect((await mustSucceed(machine, "curl", "-fsS", "http://127.0.0.1/table")).trim()).toBe(ROWS.trim()),
  );
}

/** Each machine that runs one of these units must have this Node, and run the unit on it. */
async function requireNode(
  notes: Notes,
  sha256: string | undefined,
  units: readonly string[],
): Promise<void> {
  const look = `for unit; do pid=$(systemctl show -P MainPID "mesos-$unit"); [ "$pid" = 0 ] || echo "$unit $(readlink /proc/$pid/exe) $(cat ${NODE_JS_CHECKSUM})"; done`;
  const on = async (machine: LabMachine) => mustSucceed(machine, "sh", "-c", look, "-", ...units);
  const lines = (await Promise.all(notes.cluster.all.map(on))).flatMap((text) => text.match(/.+/g) ?? []);
  expect(new Set(lines)).toEqual(new Set(units.map((unit) => `${unit} ${NODE_JS} ${sha256}`)));
}
