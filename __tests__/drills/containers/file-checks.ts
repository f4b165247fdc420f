import { createHash, randomUUID } from "node:crypto";
import { spawnSync } from "node:child_process";
import { pullName } from "../images/image-layout";
import { bash } from "../lab-cluster";
import { requireText } from "../require-text";
import type { ContainerStack } from "./container-stack";
import { IMAGES } from "./declared";

/** Both nginx serve their files and can change none, and PostgreSQL has the row of `initdb.d`. */
export async function checkFiles(stack: ContainerStack): Promise<void> {
  for (const server of ["", "/proxy/uploads"]) {
    await stack.untilServed(`${server}/index.txt`, "the home page");
    await stack.untilServed(`${server}/docs/page.txt`, "a page in a folder");
    await stack.untilServed(`${server}/token`, stack.secret);
  }
  const paths = ["/etc/nginx/nginx.conf", "/srv/site/new", "/tmp/new", "/var/cache/nginx/new"];
  const output = await stack.exec("web", `stat -c '%U %a' /run/secrets/token; touch ${paths.join(" ")}`);
  const refusals = paths.slice(0, -1).map((path) => `touch: cannot touch '${path}': Read-only file system`);
  requireText("the attempts to write", output, ["nginx 400", ...refusals].join("\n"));
  await checkNotes(stack);
}

/** PostgreSQL answers at its published port, with the row of `initdb.d`. */
export async function checkNotes(stack: ContainerStack): Promise<void> {
  const session = await stack.openSession();
  const notes = await session.query("SELECT note FROM notes");
  session.close();
  requireText("the notes", notes.join(), "from initdb.d");
}

/** The secret that nginx serves is nowhere else, neither as it is nor in Base64. */
export async function checkSecret(stack: ContainerStack): Promise<void> {
  await stack.untilServed("/token", stack.secret);
  const forms = [stack.secret, Buffer.from(stack.secret).toString("base64")];
  const search = `grep --recursive --files-with-matches --devices=skip --fixed-strings -e ${forms.join(" -e ")}`;
  const { status, stdout } = spawnSync("bash", ["-c", `${search} .`], { cwd: stack.project.project });
  if (status !== 1) throw new Error(`the project and its state must lack the secret, got ${String(stdout)}`);
  for (const machine of stack.cluster.all) {
    // The files of images are large, and the same for all tasks.
    const found = await bash(machine, `${search} --exclude-dir=layers /var/lib/mesos /var/log`);
    requireText(`the files with the secret on ${machine.address}`, found.stdout, "");
  }
  const rootsOfProcesses = "/proc/[0-9]*/root";
  // This task is root, and on the agent of the task `reader`.
  const reached = await stack.exec(
    "writer",
    `${search} --no-messages /run /mnt /tmp /dev/shm ${rootsOfProcesses}/run/secrets; id -un`,
  );
  requireText("what another task finds", reached, "root");
}

/** What the writer puts into the folder `public` reaches the reader, which gets nothing else and cannot write. */
export async function checkSharedVolume(stack: ContainerStack): Promise<void> {
  const text = randomUUID();
  // Everyone may write there, so only the mount can refuse it.
  const written = await stack.exec("writer", `echo ${text} | tee private >public/note && chmod 777 public`);
  requireText("the writer's output", written, "");
  await stack.untilServed("/proxy/uploads/shared/note", text);
  await stack.get("/proxy/uploads/shared/private", 404);
  requireText("the reader's attempt", await stack.exec("reader", "touch /srv/shared/new"), /Read-only file/);
}

/** Runs the job, whose report the reader must serve, and an image. */
export async function runJobs(stack: ContainerStack): Promise<void> {
  const hash = createHash("sha256").update(stack.secret).digest("hex");
  requireText("the job's output", await stack.sockShop("run", "report"), new RegExp(hash));
  const report = await stack.get("/proxy/uploads/shared/report");
  requireText("its report", report, new RegExp(`^shop-db\\n[\\d.]+ +reporter.*\\n${hash} `));
  const ask = ["redis-cli", "-h", "db", "CONFIG", "GET", "dbfilename"];
  requireText(
    "the answer of `db`",
    await stack.sockShop("run", pullName(IMAGES.redis), "--", ...ask),
    /^db$/m,
  );
}
