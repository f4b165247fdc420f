import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { extractCommit, presentIn, PROGRAMS } from "../../../development/package/extract-commit";
import { storedKeyPair } from "../../../simulation/aws/account/key-pair";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { OWN_KEYS } from "../../../simulation/terraform/prepare-connections";
import { readCdktfJson } from "../../../client/stacks/cdktf-json";
import { changeContext } from "../edit-project";
import { shellOf } from "../rented/shell";
import { BUCKET } from "./bucket";
import { HEARTBEAT_URL } from "./heartbeat";

const CHECKOUT = path.join(__dirname, "../../..");
const TEMPLATE = path.join(CHECKOUT, "cli/new-project/template/common");

/** The files that the user keeps in a password manager, by their paths in the repository. */
const SECRETS = {
  ".env": ["DB_PASSWORD=canary-of-the-database"],
  "deploy/secrets.auto.tfvars": [
    `backup_password = "${BUCKET.RESTIC_PASSWORD}"`,
    `backup_key_id = "${BUCKET.AWS_ACCESS_KEY_ID}"`,
    `backup_key = "${BUCKET.AWS_SECRET_ACCESS_KEY}"`,
    `heartbeat_url = "${HEARTBEAT_URL}"`,
  ],
};

/** The things that all laptops share. */
export interface Office {
  readonly simulated: SimulatedProject;
  /** The bare git repository of the application. */
  readonly origin: string;
  /** A `restic` that reaches the bucket. */
  readonly restic: string;
  readonly print: (line: string) => void;
}

/** A user's computer: a home with an SSH key of its own, a git clone and the user's secrets. */
export interface Laptop {
  readonly office: Office;
  readonly home: string;
  /** The cluster's project, in the clone. */
  readonly folder: string;
  readonly publicKey: string;
}

/** Makes the folder `project` a git repository, with the lab's sources of programs and images in its cdktf.json. */
export async function createOrigin({
  directory,
  standIns,
  startProject,
}: LabPlace): Promise<Pick<Office, "simulated" | "origin">> {
  const [source, draft, origin] = [`${directory}/source`, `${directory}/draft`, `${directory}/origin.git`];
  fs.cpSync(path.join(TEMPLATE, "cdktf.json"), path.join(source, "cdktf.json"));
  fs.symlinkSync(path.join(CHECKOUT, "node_modules"), path.join(source, "node_modules"));
  const simulated = await startProject({ source, context: { "cdktf-mesos:labArtifacts": standIns.routes } });
  const project = path.join(draft, "deploy");
  fs.cpSync(path.join(__dirname, "project"), draft, { recursive: true });
  fs.writeFileSync(path.join(draft, ".gitignore"), ".env\n");
  fs.cpSync(path.join(TEMPLATE, "gitignore"), path.join(project, ".gitignore"));
  for (const name of ["cdktf.json", "package.json", "tsconfig.json"])
    fs.cpSync(path.join(TEMPLATE, name), path.join(project, name));
  changeContext(
    { project },
    {
      ...readCdktfJson(simulated.project).context,
      repository: BUCKET.RESTIC_REPOSITORY,
      // An hour ago: the drills count backups, so they start each one themselves.
      backupTime: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16),
    },
  );
  git(draft, "init");
  commit(draft);
  git(draft, "clone", "--bare", ".", origin);
  return { simulated, origin };
}

/** Sets up a laptop that knows nothing of the cluster. */
export function newLaptop(office: Office, release?: string): Laptop {
  // In any other folder, the lab would move the state and replace the key.
  const homes = path.join(office.simulated.project, OWN_KEYS);
  fs.mkdirSync(homes, { recursive: true });
  const home = fs.mkdtempSync(path.join(homes, "laptop-"));
  const clone = fs.mkdtempSync(path.join(home, "notes-"));
  git(home, "clone", office.origin, clone);
  for (const [file, lines] of Object.entries(SECRETS))
    fs.writeFileSync(path.join(clone, file), `${lines.join("\n")}\n`, { mode: 0o600 });
  fs.mkdirSync(path.join(home, ".ssh"), { mode: 0o700 });
  const { publicKey } = storedKeyPair(path.join(home, ".ssh"), path.basename(home));
  const laptop = { office, home, publicKey, folder: path.join(clone, "deploy") };
  install(laptop, release);
  office.simulated.writeEnvironment(path.join(home, "environment.sh"), variablesOf(laptop));
  office.print(`      a new laptop: source ${home}/environment.sh; cd ${laptop.folder}`);
  return laptop;
}

/** Copies the sources of a release, or else of this work tree, and links them as `npm link` does. That saves the package's build. */
export function install({ home, folder, office }: Laptop, release?: string): void {
  const modules = path.join(folder, "node_modules");
  const own = path.join(home, "cdktf-mesos");
  const parts = presentIn(release ?? "HEAD", ["lib", "tools", "tsconfig.json", ...PROGRAMS]);
  for (const one of [modules, own]) {
    fs.rmSync(one, { recursive: true, force: true });
    fs.mkdirSync(one);
  }
  fs.symlinkSync(own, path.join(modules, "cdktf-mesos"));
  if (release === undefined) execFileSync("cp", ["--archive", ...parts, own], { cwd: CHECKOUT });
  else extractCommit(CHECKOUT, release, parts, own);
  const manifest = { name: "cdktf-mesos", version: "0.0.0", main: "lib/index.ts" };
  fs.writeFileSync(path.join(own, "package.json"), JSON.stringify(manifest));
  const commands = {
    "cdktf-mesos": path.join(own, "tools/bin/cdktf-mesos.js"),
    terraform: path.join(own, "tools/terraform/bin/safe-terraform"),
    cdktf: path.join(CHECKOUT, "node_modules/.bin/cdktf"),
    restic: office.restic,
  };
  fs.mkdirSync(path.join(modules, ".bin"));
  for (const [name, file] of Object.entries(commands)) fs.symlinkSync(file, path.join(modules, ".bin", name));
}

/**
 * Types a line into Bash in the project's folder, and returns its output.
 *
 * @throws Error if it has another exit code, or prints a password
 */
export function type(laptop: Laptop, line: string, wantedCode = 0): Promise<string> {
  const { simulated, print } = laptop.office;
  return shellOf(simulated, print, variablesOf(laptop), laptop.folder)(line, wantedCode);
}

/** Replaces a text in a file such as `main.ts`, and pushes that. */
export function edit({ folder }: Laptop, file: string, from: RegExp, to: string): void {
  const text = fs.readFileSync(path.join(folder, file), "utf8");
  if (!from.test(text)) throw new Error(`${file} must match ${String(from)}`);
  fs.writeFileSync(path.join(folder, file), text.replace(from, to));
  commit(folder);
  git(folder, "push");
}

function variablesOf({ home }: Laptop): Record<string, string> {
  return {
    HOME: home,
    // Commands must find the key that the program names.
    TF_VAR_private_key_file: "",
    CDKTF_MESOS_IMAGE_LOOKUP: "off",
    // If a command is missing, npx must fail, and not download a package of that name.
    npm_config_yes: "false",
    npm_config_update_notifier: "false",
  };
}

/** Adds all files that git does not ignore, so that a state or a secret among them would show. */
function commit(folder: string): void {
  git(folder, "add", "--all");
  git(folder, "commit", "--allow-empty", "--message=Change");
  expect(git(folder, "ls-files")).not.toMatch(/tfstate|secret/);
}

function git(cwd: string, ...args: string[]): string {
  const user = ["-c", "user.name=User", "-c", "user.email=user@example.com"];
  return execFileSync("git", [...user, ...args], {
    cwd,
    env: { PATH: process.env.PATH },
    stdio: "pipe",
    encoding: "utf8",
  });
}
