import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab } from "../../../simulation/lab";
import { cacheDirectory } from "../../../simulation/lab/cache";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { WEB_ADDRESS } from "../../../simulation/lab/vpc-services";
import { within } from "../../../simulation/lab/within";
import { forwardPort } from "../../../simulation/project/forward-port";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { Browser } from "../applications/browser";
import { buildImages } from "../applications/images/build-images";
import { WORDPRESS } from "../applications/sites/wordpress";
import { describeStory, type RunOptions, type Steps } from "../harness";
import { reboot } from "../recovery/recoveries";
import { newProject } from "../new-project";
import { bootHost } from "../one-server/server-stack";
import { requireText } from "../require-text";
import { PASSWORD } from "../volumes/declared";
import { Repository } from "../volumes/scheduled-backups";
import { useAgentKey } from "./agent-key";
import { rentedLab } from "./rented-lab";
import { DEPLOY, DESTROY, type Shell, shellOf } from "./shell";

/** Stages of the applications' Dockerfile, by the names in the README. */
const BLOG_IMAGES = {
  "docker.io/library/wordpress:6": "wordpress",
  "docker.io/library/mariadb:11": "mariadb",
};

const VOLUME = "blog-cluster-data";
const RESTIC_PORT = 8000;

/** How long the blog may take to answer, also after a reboot, in seconds. */
const ANSWER_SEC = 300;

/** Two minutes until the first backup is due, and two for its run, in seconds. */
const BACKUP_SEC = 240;

const BACKUP = `new VolumeBackup(stack, "Backup", {
  volume: blog.volume!,
  jobName: "backup",
  schedule: "*:0/2",
  timeZone: "UTC",
  keep: 14,
  repository: "rest:http://${WEB_ADDRESS}:${RESTIC_PORT}/",
  password: TaskSecret.fromVariable(stack, "backup_password"),
});`;

describeStory({
  name: "rented-blog",
  title: "with a key in ssh-agent, the README's blog keeps a post through a reboot and a restore",
  machines: rentedLab(async ({ print }) => {
    const { layout } = await buildImages([{ images: BLOG_IMAGES }], print);
    return { images: [layout], mesosDisk: true };
  }),
  start: readmeBlog,
});

/** Follows the README and the manual's page on backups, with a key that only ssh-agent holds. */
async function readmeBlog(place: LabPlace, { print }: RunOptions): Promise<Steps> {
  const { lab, standIns, startProject } = place;
  const { host, machine } = await bootHost(lab, 1, "master-agent");
  const project = await startProject({ context: { "cdktf-mesos:labArtifacts": standIns.routes } });
  const env = {
    ...(await useAgentKey(place, machine)),
    // Commands must find the key that `new` has chosen.
    TF_VAR_private_key_file: "",
    XDG_CACHE_HOME: path.dirname(cacheDirectory(process.env)),
    RESTIC_PASSWORD: PASSWORD,
  };
  const type = shellOf(project, print, env);
  const browser = new Browser(`http://${host}`, (port) => machine.connect(port));
  return {
    "new creates a project for the README's blog": () => createProject(project, type, host),
    "deploy runs WordPress and MariaDB, which store a post": async () => {
      requireText("the output", await type(DEPLOY), new RegExp(browser.url));
      await within(ANSWER_SEC, "the first answer", () => browser.get("/"));
      await WORDPRESS.setUp?.(browser);
      await WORDPRESS.store(browser, "entry1");
      await requirePosts(browser, "entry1");
    },
    "the post survives a reboot": async () => {
      await reboot([machine]);
      await requirePosts(browser, "entry1");
    },
    "a scheduled backup is restored, without a later post": async () => {
      declareBackup(project.project);
      await restoreScheduled(lab, type, browser);
    },
    "the blog is destroyed": () => type(DESTROY),
  };
}

async function createProject(project: SimulatedProject, type: Shell, host: string): Promise<void> {
  writeComposeFile(project.project);
  const output = await newProject(
    project,
    type,
    "blog-cluster",
    `--compose ../blog/compose.yaml --host admin@${host}`,
  );
  if (output.includes("Before you deploy")) throw new Error("new must leave nothing to do before the deploy");
  // The lab takes `~` for its own home, and would put its own key there.
  await type('sed --in-place "s|~/|$HOME/|" main.ts');
}

function writeComposeFile(clone: string): void {
  const [, text = ""] =
    /```yaml\n(.*?)```/s.exec(fs.readFileSync(path.join(clone, "README.md"), "utf8")) ?? [];
  fs.mkdirSync(path.join(clone, "../blog"), { recursive: true });
  fs.writeFileSync(path.join(clone, "../blog/compose.yaml"), text);
  fs.writeFileSync(path.join(clone, "../blog/.env"), "DB_PASSWORD=canary-of-the-blog\n");
}

function declareBackup(folder: string): void {
  const file = path.join(folder, "main.ts");
  const program = fs
    .readFileSync(file, "utf8")
    .replace("new ComposeApplication", "const blog = $&")
    .replace("app.synth()", `${BACKUP}\n$&`);
  fs.writeFileSync(file, `import { TaskSecret, VolumeBackup } from "cdktf-mesos";\n${program}`);
  fs.appendFileSync(path.join(folder, "secrets.auto.tfvars"), `backup_password = "${PASSWORD}"\n`, {
    mode: 0o600,
  });
}

async function restoreScheduled({ network }: Lab, type: Shell, browser: Browser): Promise<void> {
  const server = path.join(__dirname, "../volumes/restic-server.js");
  network.start([process.execPath, server, String(RESTIC_PORT)], { stdio: "ignore" });
  const forwarder = await forwardPort(() => network.connect(WEB_ADDRESS, RESTIC_PORT).catch(() => undefined));
  try {
    const repository = new Repository(`rest:${forwarder.url}/`, VOLUME);
    await type(DEPLOY);
    await repository.next(BACKUP_SEC);
    const [backup] = await repository.backups();
    await requirePosts(browser, "entry1");
    await WORDPRESS.store(browser, "entry2");
    await requirePosts(browser, "entry2,entry1");
    await type(`cdktf-mesos restore ${VOLUME} ${backup?.short_id} --from ${repository.address}`);
    await requirePosts(browser, "entry1");
  } finally {
    forwarder.close();
  }
}

/** Reads the posts from MariaDB, the newest first, and the uploaded file of each. */
function requirePosts(browser: Browser, wanted: string): Promise<void> {
  return within(ANSWER_SEC, "the posts", async () => {
    const files = await browser.follow("/?feed=rss2", /\/wp-content\/uploads\/[\w/]+\.txt/g);
    requireText("their files", files.replaceAll("\n", ","), wanted);
  });
}
