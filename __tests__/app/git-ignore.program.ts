import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { writeProject } from "../compose/projects";

const REPOSITORY = join(__dirname, "../..");

const PROGRAM = `
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, HostCluster } from ${JSON.stringify(join(REPOSITORY, "lib"))};

const app = new App();
const stack = new TerraformStack(app, "blog");
const hosts = [{ host: "192.0.2.1" }];
const cluster = new HostCluster(stack, "Mesos", { clusterName: "blog", masters: hosts, agents: hosts, ssh: { privateKeyFile: "/key" } });
new ComposeApplication(stack, "Blog", { cluster, services: { web: { keepImageVolumes: false } } });
app.synth();
`;

const OWN_FILES = {
  "cdktf.json": "{}",
  "compose.yaml":
    'services: { web: { image: "app:1", environment: [PASSWORD], volumes: ["./site:/site"] } }\n',
  "main.ts": PROGRAM,
  "site/index.html": "",
};

/** The files that Terraform, the user and our commands add later. */
const LATER = [
  ...["terraform.blog.tfstate", "terraform.blog.tfstate.backup", ".terraform.blog.tfstate.lock.info"],
  ...["cdktf.out/stacks/blog/plan", "cdktf.out/upload-digests/one.json", "secrets.auto.tfvars"],
  ...[".rehearsal/run-1/key", ".lab/run-1/key"],
];

it("in a project without a .gitignore, git add -A stages no secret and no state", () => {
  const cwd = writeProject({ ...OWN_FILES, ".git/info/exclude": "node_modules\n" });
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, {
      cwd,
      encoding: "utf8",
      env: { PATH: process.env.PATH, PASSWORD: "hunter2", CDKTF_MESOS_IMAGE_LOOKUP: "off" },
    });
  fs.symlinkSync(join(REPOSITORY, "node_modules"), join(cwd, "node_modules"));

  run("node_modules/.bin/tsx", "main.ts");
  for (const file of LATER) {
    fs.mkdirSync(join(cwd, file, ".."), { recursive: true });
    fs.writeFileSync(join(cwd, file), "");
  }
  run("git", "init", "-q");
  run("git", "add", "-A");

  expect(run("grep", "-rl", "hunter2", "cdktf.out")).toContain("/secrets/");
  expect(run("git", "ls-files").trim().split("\n")).toEqual(
    [".gitignore", "cdktf.out/.gitignore", "cdktf.out/manifest.json", ...Object.keys(OWN_FILES)].sort(),
  );
}, 120_000);
