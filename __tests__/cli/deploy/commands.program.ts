/** `deploy`, `diff` and `destroy` with the real Terraform, on stacks that need no provider. */
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type CommandRun, outputOf } from "../../../simulation/project/command-run";
import { findProgram } from "../../../client/terminal/find-program";
import { shellWord } from "../../../lib/contracts/shell-word";
import { provideTerraform, terraformProgram } from "../../../client/terraform/provide-terraform";
import { SimulatedS3 } from "../../support/simulated-s3";
import { writeSmallProject } from "../../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../../tools/bin/cdktf-mesos.js");

/** The stack `app` comes first, but reads an output of `base`. Each records what it does in a file. */
const APP = `
const { Annotations, App, S3Backend, TerraformResource, TerraformStack, TerraformVariable } = require("cdktf");
const app = new App();
const { s3, problem, invalid } = app.node.getAllContext();
if (process.env.TF_VAR_secret) throw new Error("the synth sees a variable");
const [top, base] = ["app", "base"].map((name) => new TerraformStack(app, name));
function resource(stack, input, more = "") {
  const one = new TerraformResource(stack, "Thing", { terraformResourceType: "terraform_data" });
  const record = (text) => \`echo \${text} \${stack.node.id} \\\${self.triggers_replace} >>../../../record\`;
  one.addOverride("triggers_replace", input);
  one.addOverride("provisioner", [
    { "local-exec": { command: record("create") + more } },
    { "local-exec": { command: record("destroy"), when: "destroy" } },
  ]);
  if (s3) new S3Backend(stack, { bucket: "states", key: stack.node.id, region: "eu-west-1", endpoints: { s3 }, usePathStyle: true,
    skipCredentialsValidation: true, skipRequestingAccountId: true, skipMetadataApiCheck: true });
  return one;
}
const variable = (stack, name, value) => new TerraformVariable(stack, name, { default: value });
const secret = variable(top, "secret");
secret.addOverride("ephemeral", true);
const size = resource(base, variable(base, "size", "small").stringValue).getStringAttribute("triggers_replace");
resource(top, \`\${size}-\${variable(top, "colour", "red")}\`, \` \${secret}\`);
Annotations.of(base)[problem ? "addError" : "addWarning"](problem ?? "take care");
if (invalid) base.node.addValidation({ validate: () => [invalid] });
app.synth();
`;

const { directory, remove } = temporaryDirectory();
const project = join(directory, "my project");
const [calls, record] = [join(directory, "calls"), join(project, "record")];

/** Reads the lines of a file, and removes it. */
function take(file: string): string[] {
  const lines = existsSync(file) ? readFileSync(file, "utf8").trimEnd().split("\n") : [];
  rmSync(file, { force: true });
  return lines;
}

function start(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const own = {
    TERRAFORM_BINARY_NAME: join(directory, "terraform"),
    TF_VAR_secret: "s1",
    CHECKPOINT_DISABLE: "1",
  };
  return spawn(program, args, { cwd: project, env: { ...process.env, ...own, ...env }, stdio: "pipe" });
}

function run(line: string, env?: NodeJS.ProcessEnv): Promise<CommandRun> {
  return outputOf(start(process.execPath, [COMMAND, ...line.split(" ")], env) as never);
}

/** Runs a command in a terminal, and answers its first question, after doing something else. */
async function answer(
  line: string,
  text: string,
  meanwhile = async (): Promise<unknown> => undefined,
): Promise<CommandRun> {
  const command = [process.execPath, COMMAND, ...line.split(" ")].map(shellWord).join(" ");
  const child = start("script", ["--quiet", "--return", "--command", command, "/dev/null"]);
  let shown = "";
  child.stdout.on("data", (more: Buffer) => (shown += more.toString()));
  const ended = outputOf(child as never);
  while (!shown.includes("(yes/no)") && child.exitCode === null)
    await new Promise((done) => setTimeout(done, 20));
  await meanwhile();
  child.stdin.write(text);
  return ended;
}

function setContext(context: object): void {
  writeFileSync(join(project, "cdktf.json"), JSON.stringify({ app: "node main.js", output: "out", context }));
}

const failure = (text: string) => ({ code: 1, output: expect.stringContaining(text) });

beforeAll(() => {
  provideTerraform();
  const terraform = shellWord(findProgram(terraformProgram()));
  const script = `#!/bin/sh\necho "\${PWD##*/} $*" >>${shellWord(calls)}\nexec ${terraform} "$@"\n`;
  writeFileSync(join(directory, "terraform"), script, { mode: 0o755 });
  writeSmallProject(project, APP);
  setContext({});
});
afterAll(remove);

describe("our own commands", () => {
  const commands = () => take(calls).map((call) => call.split(" ").slice(0, 2).join(" "));

  it.each([
    ["deploy", "there is no terminal in which to confirm the plan; add --auto-approve"],
    ["diff shop", 'there is no stack "shop"; the project has these stacks: base, app'],
    [
      "diff --skip-synth --var sise=hidden",
      '--var must name a variable, got "sise"; the stacks have colour, secret, size',
    ],
    ["diff --skip-synth --var-file none", '--var-file must be a file, got "none"'],
  ])("refuse %s before Terraform runs", async (line, message) => {
    expect(await run(line)).toMatchObject(failure(message));
    expect(commands()).toEqual([]);
  });

  it("show that a stack can be planned only after the one that it reads", async () => {
    const { code, output } = await run("diff");

    expect(output).toContain("WARN [base]: take care");
    expect(output).toContain("app: can be planned once base is deployed");
    expect([code, take(record)]).toEqual([2, []]);
  });

  it("deploy in the order of dependencies, with variables from all sources", async () => {
    writeFileSync(join(project, "a.auto.tfvars"), 'colour = "blue"\nsize = "tiny"\n');
    writeFileSync(join(project, "other.tfvars"), 'secret = "s2"\n');

    expect(await run("deploy --auto-approve --var size=big --var-file other.tfvars")).toMatchObject({
      code: 0,
    });

    expect(take(record)).toEqual(["create base big", "create app big-blue s2"]);
    expect(readFileSync(join(project, "terraform.app.tfstate"), "utf8")).not.toContain("s2");
  });

  it("only plan if nothing has changed", async () => {
    take(calls);

    expect(await run("deploy --auto-approve --var size=big")).toMatchObject({ code: 0 });

    expect(
      commands()
        .filter((call) => !call.endsWith(" output"))
        .sort(),
    ).toEqual(["app plan", "base plan"]);
    expect(await run("diff --skip-synth --var size=big")).toMatchObject({ code: 0 });
  });

  it("plan a stack again after a change of the one that it reads", async () => {
    const { code, output } = await run("diff --json --skip-synth");
    expect([code, JSON.parse(output)]).toMatchObject([
      2,
      { wouldChange: true, stacks: [{ name: "base" }, { after: ["base"] }] },
    ]);

    expect(await run("deploy --auto-approve --skip-synth")).toMatchObject({ code: 0 });

    expect(take(record).filter((line) => line.startsWith("create"))).toEqual([
      "create base tiny",
      "create app tiny-blue s1",
    ]);
  });

  it("apply nothing without a yes, and never another plan than the one that was shown", async () => {
    const deploy = "deploy app --skip-synth --var colour=green";
    expect(await answer(deploy, "no\n")).toMatchObject(failure("not confirmed"));
    expect(await answer(deploy, "\x03")).toMatchObject({ code: 130 });
    expect(take(record)).toEqual([]);

    const other = () => run("deploy app --skip-synth --auto-approve --var colour=black");
    expect(await answer(deploy, "yes\n", other)).toMatchObject({ code: 1 });

    expect(take(record)).toEqual(["destroy app tiny-blue", "create app tiny-black s1"]);
  });

  it("continue an interrupted destroy with its own stacks, and not with all", async () => {
    const { code, output } = await answer("destroy app --skip-synth", "\x03");

    expect([code, take(record)]).toEqual([130, []]);
    expect(output).toContain("run npx cdktf-mesos destroy app again");
  });

  it("keep a workspace apart", async () => {
    const env = { TF_WORKSPACE: "test" };

    expect(await run("deploy base --auto-approve --skip-synth --var size=other", env)).toMatchObject({
      code: 0,
    });
    expect(await run("destroy --auto-approve --skip-synth", env)).toMatchObject({ code: 0 });

    expect(take(record)).toEqual(["create base other", "destroy base other"]);
    rmSync(join(project, "out/stacks/base/terraform.tfstate.d"), { recursive: true });
    rmSync(join(project, "out/stacks/app/terraform.tfstate.d"), { recursive: true, force: true });
  });

  it("stop at an error of a construct, and remove stacks that are gone but not their states", async () => {
    for (const file of ["old/cdk.tf.json", "kept/cdk.tf.json", "kept/errored.tfstate"].map((one) =>
      join(project, "out/stacks", one),
    )) {
      mkdirSync(join(file, ".."), { recursive: true });
      writeFileSync(file, "{}");
    }
    setContext({ problem: "too big" });

    expect(await run("synth")).toMatchObject(failure("the synth has failed:\nERROR [base]: too big"));

    const exists = (file: string) => existsSync(join(project, "out/stacks", file));
    expect(["old", "kept/cdk.tf.json", "kept/errored.tfstate"].map(exists)).toEqual([false, false, true]);
  });

  it("show an error of the program with its place, but without the frames of libraries", async () => {
    setContext({ invalid: "too many replicas" });

    const { code, output } = await run("synth");

    expect([code, ...output.split("\n")]).toEqual([
      1,
      "cdktf-mesos: the synth has failed:",
      "Error: Validation failed with the following errors:",
      "  [base] too many replicas",
      expect.stringMatching(/^ +at .*my project\/main\.js:\d+/),
    ]);
  });

  it("move the states to S3 only when asked, and destroy dependents first", async () => {
    const s3 = await SimulatedS3.start();
    const keys = {
      AWS_ACCESS_KEY_ID: "AKIAKEY",
      AWS_SECRET_ACCESS_KEY: "x",
      AWS_EC2_METADATA_DISABLED: "true",
    };
    setContext({ s3: s3.url });
    try {
      expect(await run("deploy --auto-approve", keys)).toMatchObject(failure("-migrate-state"));
      expect(
        await run("deploy --auto-approve --skip-synth --migrate-state --var colour=black", keys),
      ).toMatchObject({ code: 0 });
      expect(s3.objects.get("/states/app")).toContain("tiny-black");

      expect(await run("destroy base --skip-synth --auto-approve", keys)).toMatchObject(
        failure("destroy base app"),
      );
      expect(await run("destroy --skip-synth --auto-approve", keys)).toMatchObject({ code: 0 });
      expect(take(record)).toEqual(["destroy app tiny-black", "destroy base tiny"]);
    } finally {
      await s3.close();
    }
  });
});
