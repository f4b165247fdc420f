import * as fc from "fast-check";
import { copyFileSync } from "node:fs";
import { join } from "node:path";

import { TerraformStack, TerraformVariable } from "cdktf";

import { MesosTask, type MesosTaskProps } from "../../lib";
import { hasPlaceholder } from "../../lib/private/placeholders";
import { anyText } from "../support/any-text";
import { taskInfo } from "../support/task-info";
import { testTask } from "../support/task-spec";
import { describeTerraform, type TerraformRun } from "../support/terraform";
import { LoopbackHosts, type LoopbackHost } from "./loopback-hosts";
import { definition, taskArguments, taskEnvironment } from "./running-task";

/** Fixed, so that a failure is seen again; it stands in every failure's message. */
const SEED = 20261123;

const NASTIEST = [
  "",
  " ",
  "${",
  "%{",
  "$${",
  "%%{",
  "$$${x}",
  "${var.secret}",
  "%{ if true }yes%{ endif }",
  "${TfToken[",
  "${TfToken[}",
  "TfToken[TOKEN]",
  '"',
  '\\"',
  "'",
  "\\",
  "\\\\n",
  "\n",
  "\r",
  "\r\n",
  "\t",
  "\u0001\u001b[31m\u007f",
  "e\u0301 and é",
  "\u212b Å A\u030a",
  "\uac00 \u1100\u1161",
  "\u2028\u2029\ufeff",
  "日本語 🧦 👩‍👩‍👧",
  "</script>&lt;",
  "$(id) `id` $HOME !! ; | & > <",
  "#{TfToken} &{TfToken}",
  "1e5 -1.5e+300 NaN",
  "heredoc\nEOF\nEOT\n",
  "@LAUNCHER_ROOT@ %i %% @@",
  "a=b=c",
  "x".repeat(4000),
];

/** The synth refuses a text that no process can be given, or that has the placeholder of a token. Other tests check that. */
const givable = anyText.filter(
  (text) => !/[\0\p{Surrogate}]/u.test(text) && !/\{TfToken\[[^\]]+\]\}/.test(text) && !hasPlaceholder(text),
);

/** A value only Terraform knows. */
const VALUE = 'quotes " and \\ and ${not} %{this}\nlines <&> é 🧦\tend';

const IMAGE = { image: "weaveworksdemos/catalogue-db:0.3.0", startTimeoutSec: 60 };
const TASK_NAMES = ["in-environment", "in-arguments", "in-command", "in-shell"] as const;

/** Tasks that each hold the texts in another place. */
async function tasksWithTexts() {
  const texts = [...NASTIEST, ...(await fc.sample(givable, { seed: SEED, numRuns: 120 }))];
  const environment = Object.fromEntries(texts.map((text, index) => [`TEXT_${index}`, text]));
  const args = texts.filter((_, index) => index % 4 === 0 || index < NASTIEST.length);
  const command = ["/bin/sh", "-c", "sleep infinity; exit", ...args];
  return {
    "in-environment": { ...IMAGE, command: ["/bin/sleep", "infinity"], environment },
    "in-arguments": { ...IMAGE, args: command, environment: { MYSQL_ALLOW_EMPTY_PASSWORD: "yes" } },
    "in-command": { ...IMAGE, command },
    "in-shell": { ...IMAGE, shellCommand: `sleep infinity; exit\n${texts.join("\n")}` },
  } satisfies Record<(typeof TASK_NAMES)[number], Partial<MesosTaskProps>>;
}

describeTerraform("any text", () => {
  let tasks: Awaited<ReturnType<typeof tasksWithTexts>>;
  let hosts: LoopbackHosts;
  let host: LoopbackHost;
  let applied: TerraformRun;
  const machine = () => host.machine;

  beforeAll(async () => {
    tasks = await tasksWithTexts();
    hosts = await LoopbackHosts.start();
    host = await hosts.boot("i-texts");
    const key = join(hosts.directory, "the key's {fi|e} é 🧦;$".replace("$", ""));
    copyFileSync(hosts.rehearsal.privateKeyFile, key);
    hosts.project.synth((app) => {
      const stack = new TerraformStack(app, "texts");
      const value = new TerraformVariable(stack, "value", { type: "string" });
      value.overrideLogicalId("value");
      const cluster = hosts.cluster(stack, { masters: [host], ssh: { privateKeyFile: key } });
      for (const [taskName, props] of Object.entries(tasks)) {
        new MesosTask(stack, taskName, { cluster, taskName, user: "root", ...props });
      }
      const environment = { VALUE: value.stringValue, AROUND: `before ${value.stringValue} after` };
      new MesosTask(stack, "of-terraform", {
        cluster,
        taskName: "of-terraform",
        ...tasks["in-command"],
        environment,
      } as MesosTaskProps);
    });
    applied = await hosts.project.stack("texts").apply("-var", `value=${VALUE}`);
  });
  afterAll(() => hosts.close());

  it("goes through Terraform", () => {
    expect(applied).toMatchObject({ code: 0 });
  });

  it.each(TASK_NAMES)("arrives unchanged in the definition: %s", async (taskName) => {
    const expected = taskInfo(
      { ...testTask({ taskName, user: "root", ...tasks[taskName] }), isPlainMesos: true },
      expect.stringMatching(new RegExp(`^${taskName}-1-\\d{14}$`)) as string,
    );
    const { labels, ...arrived } = await definition(machine(), taskName);

    expect({ seed: SEED, ...arrived, spec: undefined, labels: labels.labels.slice(0, 1) }).toEqual({
      seed: SEED,
      ...expected,
      labels: (expected.labels as { labels: object[] }).labels,
    });
  });

  it("arrives in the environment of the process", async () => {
    expect({ seed: SEED, ...(await taskEnvironment(machine(), "in-environment-1")) }).toMatchObject({
      seed: SEED,
      ...tasks["in-environment"].environment,
    });
  });

  it.each(["in-arguments", "in-command"])("arrives in the arguments of the process: %s", async (task) => {
    const given = await taskArguments(machine(), `${task}-1`);

    expect({ seed: SEED, given: given.slice(3) }).toEqual({
      seed: SEED,
      given: tasks["in-command"].command.slice(3),
    });
  });

  it("arrives as the script of the shell", async () => {
    const [, , script] = await taskArguments(machine(), "in-shell-1");

    expect({ seed: SEED, script }).toEqual({ seed: SEED, script: tasks["in-shell"].shellCommand });
  });

  it("of a Terraform value arrives too", async () => {
    expect(await taskEnvironment(machine(), "of-terraform-1")).toMatchObject({
      VALUE,
      AROUND: `before ${VALUE} after`,
    });
  });

  it("of a Terraform value, when it changes, updates exactly the tasks that hold it", async () => {
    const { resource_changes: changes } = await hosts.project
      .stack("texts")
      .planJson("-var", `value=${VALUE}!`);
    const changed = (changes as { address: string; change: { actions: string[] } }[])
      .filter(({ change }) => change.actions.join() !== "no-op")
      .map(({ address, change }) => [address.replace(/_[0-9A-F]{8}$/, ""), change.actions]);

    expect(changed).toEqual([
      ["null_resource.of-terraform", ["delete", "create"]],
      // Every change of a task is recorded as a release.
      ["terraform_data.Cluster_Launcher_Release", ["delete", "create"]],
    ]);
  });
});
