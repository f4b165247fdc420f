import * as fs from "node:fs";
import * as path from "node:path";
import { cacheDirectory } from "../../../simulation/lab/cache";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { Browser } from "../applications/browser";
import { buildImages } from "../applications/images/build-images";
import { WORDPRESS } from "../applications/sites/wordpress";
import { describeStory, type RunOptions, type Steps } from "../harness";
import { newProject } from "../new-project";
import { bootHost } from "../one-server/server-stack";
import { requireText } from "../require-text";
import { useAgentKey } from "./agent-key";
import { rentedLab } from "./rented-lab";
import { DEPLOY, DESTROY, type Shell, shellOf } from "./shell";

/** Stages of the applications' Dockerfile, by the names in the README. */
const BLOG_IMAGES = {
  "docker.io/library/wordpress:6": "wordpress",
  "docker.io/library/mariadb:11": "mariadb",
};

/** How long the blog may take to answer, in seconds. */
const ANSWER_SEC = 300;

describeStory({
  name: "rented-blog",
  title: "with a key in ssh-agent, the README's blog stores a post, and a restore keeps it",
  machines: rentedLab(async ({ print }) => {
    const { layout } = await buildImages([{ images: BLOG_IMAGES }], print);
    return { images: [layout], mesosDisk: true };
  }),
  start: readmeBlog,
});

/** Follows the README, with a backup, and with a key that only ssh-agent holds. */
async function readmeBlog(place: LabPlace, { print }: RunOptions): Promise<Steps> {
  const { lab, standIns, startProject } = place;
  const { host, machine } = await bootHost(lab, 1, "master-agent");
  const project = await startProject({ context: { "cdktf-mesos:labArtifacts": standIns.routes } });
  const env = {
    ...(await useAgentKey(place, machine)),
    // Commands must find the key that `new` has chosen.
    TF_VAR_private_key_file: "",
    XDG_CACHE_HOME: path.dirname(cacheDirectory(process.env)),
    RESTIC_PASSWORD: "password-of-the-backups",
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
    "the job's backup is restored, without a later post": async () => {
      await type("cdktf-mesos run backup");
      await WORDPRESS.store(browser, "entry2");
      await requirePosts(browser, "entry2,entry1");
      await type("cdktf-mesos restore blog-cluster-data --auto-approve");
      await requirePosts(browser, "entry1");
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
    `--compose ../blog/compose.yaml --host admin@${host} --backup /var/backups/blog`,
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

/** Reads the posts from MariaDB, the newest first, and the uploaded file of each. */
function requirePosts(browser: Browser, wanted: string): Promise<void> {
  return within(ANSWER_SEC, "the posts", async () => {
    const files = await browser.follow("/?feed=rss2", /\/wp-content\/uploads\/[\w/]+\.txt/g);
    requireText("their files", files.replaceAll("\n", ","), wanted);
  });
}
