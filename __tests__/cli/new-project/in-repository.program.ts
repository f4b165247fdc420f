/** A new project in its application's repository, with the real Git and Terraform. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { writeTemplate } from "../../../cli/new-project/template-files";
import { synthesize } from "../../../client/stacks/synthesize";
import { inspect } from "../../compose/application";
import { writeProject } from "../../compose/projects";
import { linkModules } from "../../simulation/rehearsal/small-project";
import { planFor } from "./support";

const YAML = `services:
  web: {build: ., ports: ["80:80"], volumes: [".:/app", "./site.conf:/etc/site.conf:ro", "data:/data"]}
volumes: {data: }`;

const FILES = {
  "compose.yaml": YAML,
  Dockerfile: "FROM scratch\nCOPY . /app\nRUN make\n",
  "site.conf": "1",
  ".gitignore": "vendor/\n*.tgz\n",
};

/** A task without Compose, and a stack for which Terraform needs no provider. */
const MORE = `const { MesosTask, TaskImage } = require("cdktf-mesos");
new MesosTask(stack, "Own", { cluster, taskName: "own", image: TaskImage.fromFolder("..") });
new TerraformStack(app, "plain").addOverride("resource.terraform_data.thing.input", 1);
`;

const repository = writeProject(FILES);
const project = join(repository, "deploy");
const stackOf = (folder: string) => join(folder, "cdktf.out/stacks/deploy");
const sh = (cwd: string, line: string) =>
  execFileSync("sh", ["-ec", line], { cwd, encoding: "utf8", stdio: "pipe" });
let template: string;

/** The template, without the path of the state. */
function synth(folder: string, env = {}): string {
  linkModules(join(folder, "node_modules"));
  synthesize(folder, { ...process.env, ...env });
  return fs.readFileSync(join(stackOf(folder), "cdk.tf.json"), "utf8").replace(`${folder}/terraform.`, "");
}

beforeAll(async () => {
  const inspection = inspect(YAML, FILES);
  const args = [
    "--host",
    "me@server.invalid",
    "--key",
    "/keys/first",
    "--backup",
    "s3:s3.example.com/backups",
  ];
  writeTemplate(project, await planFor(args, inspection), { files: ["../compose.yaml"], inspection });
  const main = join(project, "main.ts");
  fs.writeFileSync(main, fs.readFileSync(main, "utf8").replace("app.synth", `${MORE}$&`));
  sh(project, "mkdir vendor; touch vendor/cdktf-mesos.tgz");
  template = synth(project);
  sh(
    repository,
    "git init; git add .; git -c user.name=me -c user.email=me@example.com -c commit.gpgsign=false commit -m all",
  );
});

it("has a backup, and enters no image and no upload", () => {
  const assets = join(stackOf(project), "assets");

  expect(template).toContain("s3:s3.example.com/backups");
  expect(sh(assets, "ls -d */*/context/*").match(/site\.conf$|deploy$/gm)).toEqual([
    "site.conf",
    "site.conf",
  ]);
  expect(sh(assets, "cat */*/manifest.json").match(/"path":"folders\/(?:site|deploy)/g)).toEqual([
    '"path":"folders/site',
  ]);
});

it("can be planned from the application's folder", () => {
  const [tsx, sizes] = [require.resolve("tsx/cjs"), require.resolve("../../../cli/new-project/machine-size")];

  const code = `const { cheapestType, machineCosts } = require("${sizes}");
    machineCosts(cheapestType({ cpus: 0, memoryMiB: 0 }).type, "eu-west-1").monthly`;

  expect(parseFloat(sh(repository, `FORCE_COLOR=0 node -r '${tsx}' -p '${code}'`))).toBeGreaterThan(0);
});

it("refuses to destroy an application", () => {
  const command = join(__dirname, "../../../tools/bin/cdktf-mesos.js");

  expect(() => sh(project, `node '${command}' destroy blog --auto-approve --skip-synth`)).toThrow(
    "blog is an application, and destroy takes only stacks",
  );
});

it("is the same in a colleague's clone, with other names, modes, home and key", () => {
  const home = dirname(writeProject({}));
  sh(home, `umask 077; git clone '${repository}' other; mv other/deploy other/infra`);
  const clone = join(home, "other/infra");

  expect(sh(clone, "ls . vendor").match(/.*(?:tgz|tfvars|out)$/gm)).toEqual(["cdktf-mesos.tgz"]);
  expect(synth(clone, { HOME: home, CDKTF_MESOS_SSH_KEY: "/keys/second" })).toBe(
    template.replaceAll("/keys/first", "/keys/second"),
  );
});

it("keeps its state for plain Terraform after its folder is renamed", () => {
  const terraform = "CHECKPOINT_DISABLE=1 terraform -chdir=cdktf.out/stacks/plain";
  sh(project, `${terraform} init; ${terraform} apply -auto-approve; mv ../deploy ../infra`);

  expect(
    sh(
      join(repository, "infra"),
      `node -r tsx/cjs -r cdktf-mesos/lib/app/preload main.ts; ${terraform} init -input=false; ${terraform} plan`,
    ),
  ).toContain("No changes.");
});
