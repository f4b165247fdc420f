import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { App, LocalBackend, TerraformOutput, TerraformStack, Testing } from "cdktf";
import { FORMAT, MIGRATION_VARIABLE } from "../../lib/contracts/format";
import { formatGate, outputFormat, requireGate } from "../../lib/deployment/format-gate";
import { TerraformData } from "../../lib/private/terraform-data";
import { closedGates } from "../../cli/migration/gate";
import { oldFormatMarks } from "../../cli/migration/old-commands-recover";
import type { StackRunner } from "../../client/terraform/stack-runner";
import type { Template } from "../../client/stacks/template";
import { type StoredState } from "../../client/cluster/stored-state";
import { onTerminal } from "../support/on-terminal";
import { testApp } from "../support/stacks";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

const APPLY = ["apply", "-auto-approve"];
const REFUSAL = "run this command, which shows its plan and asks first: npx cdktf-mesos deploy";

/** A stack's folder. Its first deploy, if any, had no gate and gave the oldest resource this trigger. */
function project(earlier?: { trigger?: string }) {
  const folder = mkdtempSync(join(directory, "state-"));
  const write = (declare: (stack: TerraformStack, oldest: TerraformData) => void): Template => {
    const stack = new TerraformStack(testApp(), "test");
    declare(stack, new TerraformData(stack, "Oldest", {}));
    writeFileSync(join(folder, "main.tf.json"), Testing.synth(stack, false));
    return stack.toTerraform() as Template;
  };
  const terraform = (...args: string[]): string => {
    const { stdout, stderr } = spawnSync("terraform", args, {
      cwd: folder,
      env: { ...process.env, TF_CLI_ARGS: "-no-color" },
      encoding: "utf8",
    });
    return (stdout + stderr).replace(/\s+/g, " ");
  };
  if (earlier !== undefined) {
    write((_, oldest) => oldest.addOverride("triggers_replace", earlier.trigger));
    expect(terraform(...APPLY)).toContain("1 added");
  }
  const template = write((stack, oldest) => {
    formatGate(stack, "blog", oldest);
    new TerraformOutput(stack, "format", { value: outputFormat(stack) });
  });
  const file = join(folder, "terraform.tfstate");
  const state = (): string => readFileSync(file, "utf8");
  const closed = (): string[] =>
    closedGates(template, JSON.parse(state()) as StoredState).map(({ cluster }) => cluster);
  const runner = { template, read: async () => [state()] } as unknown as StackRunner;
  return { runner, write, terraform, file, state, closed };
}

it("lets a new cluster pass, also after a first deploy that was interrupted", () => {
  const { terraform, closed } = project();

  expect(terraform(...APPLY, "-target=terraform_data.Oldest")).toContain("1 added");
  expect(closed()).toEqual([]);
  expect(terraform(...APPLY)).toContain(`format = ${FORMAT}`);
  expect(closed()).toEqual([]);
  expect(terraform("plan")).toContain("No changes");
});

it.each([undefined, "may have a generated secret"])(
  "stops the deploy of an older cluster with the trigger %s before any change, but not its destroy",
  (trigger) => {
    const { terraform, state, closed } = project({ trigger });
    const resources = (): unknown => (JSON.parse(state()) as StoredState).resources;
    const before = resources();

    expect(terraform(...APPLY)).toContain(REFUSAL);
    expect(resources()).toEqual(before);
    expect(closed()).toEqual(["blog"]);
    expect(terraform("destroy", "-auto-approve")).toContain("1 destroyed");
  },
);

it("stays closed until the migration has ended", () => {
  const { terraform, closed } = project({});

  expect(terraform(...APPLY, `-var=${MIGRATION_VARIABLE}=running`)).toContain("format = 0");
  expect(terraform("plan")).toContain(REFUSAL);
  expect(terraform("plan", "-destroy")).toContain("2 to destroy");
  expect(closed()).toEqual(["blog"]);

  const last = [`-var=${MIGRATION_VARIABLE}=done`, "-replace=terraform_data.Format"];
  expect(terraform(...APPLY, ...last)).toContain(`format = ${FORMAT}`);
  expect(terraform("plan")).toContain("No changes");
  expect(closed()).toEqual([]);
});

it("lets recover set up an older cluster in the present format, but only if all its hosts are lost", async () => {
  const { runner, terraform } = project({});

  await expect(oldFormatMarks(runner, "blog", ["192.0.2.1"])).rejects.toThrow("recover with it");
  terraform("state", "rm", ...(await oldFormatMarks(runner, "blog", [])).slice(1));

  expect(terraform(...APPLY)).toContain(`format = ${FORMAT}`);
  expect(await oldFormatMarks(runner, "blog", ["192.0.2.1"])).toEqual([]);
});

it("stops the deploy of a cluster in a later format", () => {
  const { terraform, file, state } = project();
  terraform(...APPLY);
  writeFileSync(file, state().replaceAll(`"value": ${FORMAT},`, `"value": ${FORMAT + 1},`));

  expect(terraform("plan")).toContain("Install that release");
});

it("stops a program without a gate for as long as the gate is required", () => {
  const { write, terraform, state } = project();
  const withoutGate = (): string => {
    write(() => undefined);
    return terraform(...APPLY);
  };
  write((stack, oldest) => requireGate(formatGate(stack, "blog", oldest)));
  terraform(...APPLY);
  const before = state();

  expect(withoutGate()).toContain("needs_a_newer_cdktf_mesos_and_this_cluster is required");
  expect(state()).toBe(before);

  write((stack, oldest) => formatGate(stack, "blog", oldest));
  terraform(...APPLY);
  expect(withoutGate()).toContain("terraform_data.Format: Destruction complete");
});

it("shows its refusal in cdktf deploy, after a plan of 4,000 lines", () => {
  const { file } = project({});
  const folder = mkdtempSync(join(directory, "cdktf-"));
  const app = new App({ outdir: join(folder, "cdktf.out") });
  const stack = new TerraformStack(app, "test");
  new LocalBackend(stack, { path: file });
  formatGate(stack, "blog", new TerraformData(stack, "Oldest", {}));
  const lines = Array.from({ length: 4000 }, (_, index) => `line ${index}`.padEnd(60, "."));
  new TerraformData(stack, "Long", { input: { lines } });
  app.synth();
  writeFileSync(
    join(folder, "cdktf.json"),
    '{ "language": "typescript", "app": "false", "projectId": "test", "sendCrashReports": false }',
  );
  const PATH = [join(__dirname, "../../node_modules/.bin"), process.env.PATH].join(delimiter);

  // On a terminal without a size, cdktf redraws all its lines, and falls behind Terraform.
  const { status, stdout } = spawnSync(...onTerminal("cdktf", "deploy", "--skip-synth"), {
    cwd: folder,
    env: { ...process.env, PATH, CI: undefined, CHECKPOINT_DISABLE: "1", TF_CLI_CONFIG_FILE: "/dev/null" },
    encoding: "utf8",
    maxBuffer: 2 ** 30,
  });

  expect(status).toBe(1);
  expect(stdout.slice(-2000)).toContain("npx cdktf-mesos deploy");
});
