import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { TerraformStack, TerraformVariable, Testing } from "cdktf";
import { Environment, MesosTask, TaskSecret } from "../../lib";
import { writeProject } from "../compose/projects";
import { importedCluster } from "../support/stacks";

const shell = (script: string) => ["sh", "-c", script];

/** Synthesizes two tasks with the secret, as a command does. */
function synth(command: string[], outdir = writeProject({})) {
  const app = Testing.app({ outdir });
  const stack = new TerraformStack(app, "blog");
  const cluster = importedCluster(stack);
  for (const taskName of ["web", "worker"]) {
    const secrets = { KEY: TaskSecret.fromCommand(stack, command) };
    new MesosTask(stack, taskName, { cluster, taskName, image: "nginx:1.27", secrets });
  }
  app.synth();
  const folder = join(outdir, "stacks/blog/secrets/commands");
  return {
    files: fs.readdirSync(folder).map((name) => join(folder, name)),
    template: fs.readFileSync(join(outdir, "stacks/blog/cdk.tf.json"), "utf8"),
  };
}

beforeEach(() => (process.env.CDKTF_OUTDIR = "cdktf.out"));
afterEach(() =>
  ["CDKTF_OUTDIR", "CDKTF_MESOS_ENVIRONMENT"].forEach((name) => Reflect.deleteProperty(process.env, name)),
);

describe("TaskSecret.fromCommand", () => {
  it("runs the command once, and keeps its output in a private file that Terraform reads", () => {
    const count = join(writeProject({}), "count");
    const { files, template } = synth(shell(`echo >>${count}; printf 'two\\n%s \\n' lines`));

    expect(files.map((file) => [fs.readFileSync(file, "utf8"), fs.statSync(file).mode & 0o777])).toEqual([
      ["two\nlines \n", 0o600],
    ]);
    expect(fs.readFileSync(count, "utf8")).toBe("\n");
    expect(template).toMatch(/sensitive\(replace\(file\(\\"secrets\/commands\//);
    expect(template).not.toContain("lines ");
  });

  it("saves a key that OpenSSH can load, and a password without its line break", () => {
    const key = join(writeProject({}), "key");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);

    expect(execFileSync("ssh-keygen", ["-y", "-f", ...synth(["cat", key]).files])).toEqual(
      fs.readFileSync(`${key}.pub`),
    );
    expect(fs.readFileSync(synth(["echo", "password"]).files[0] ?? "", "utf8")).toBe("password");
  });

  it.each([
    [["no-such-password-manager"], /not installed/],
    [shell("printf %s%s hun ter2; echo locked >&2; exit 3"), /^(?![^]*hunter2)[^]*ended with 3\s+locked/],
    [shell("echo"), /printed nothing/],
    [shell("printf '\\377'"), /not UTF-8/],
    [shell("head -c 3000000 /dev/zero"), /more than 2 MiB/],
  ])("reports the failure of %j", (command, error) => {
    expect(() => synth(command)).toThrow(error);
  });

  it("leaves no old value after a failure", () => {
    const [outdir, vault] = [writeProject({}), join(writeProject({ key: "old" }), "key")];
    const [file = ""] = synth(["cat", vault], outdir).files;
    fs.rmSync(vault);

    expect(() => synth(["cat", vault], outdir)).toThrow(/must print a secret/);
    expect(fs.existsSync(file)).toBe(false);
  });

  it("refuses an empty command, and a token", () => {
    const stack = new TerraformStack(Testing.app(), "blog");
    const token = new TerraformVariable(stack, "name", {}).stringValue;

    for (const command of [[], [""], ["cat", token]])
      expect(() => TaskSecret.fromCommand(stack, command)).toThrow(/'command' must/);
  });

  it("runs nothing in a unit test", () => {
    delete process.env.CDKTF_OUTDIR;
    const app = Testing.app({ outdir: writeProject({}) });
    TaskSecret.fromCommand(new TerraformStack(app, "blog"), ["false"]);

    expect(() => app.synth()).not.toThrow();
  });

  it("runs none of production's commands for another environment", () => {
    process.env.CDKTF_MESOS_ENVIRONMENT = "staging";
    const app = Testing.app({ outdir: writeProject({}) });
    const production = new TerraformStack(app, "blog");
    const { stack } = new Environment(production, "Environment", { names: ["staging"] });
    TaskSecret.fromCommand(production, ["false"]);

    expect(() => TaskSecret.fromCommand(stack, ["pass", "blog/key"])).toThrow(/the word "staging"/);
    expect(() => app.synth()).not.toThrow();
  });
});
