import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Aspects, Lazy, type TerraformStack, TerraformVariable, Testing } from "cdktf";

import { provisionerInput } from "../../client/stacks/template";
import {
  ComposeApplication,
  type ContainerOptions,
  MesosJob,
  MesosTask,
  TaskFile,
  TaskRole,
  TaskSecret,
} from "../../lib";
import { sentSpec } from "../support/connecting";
import { importedCluster, testStack } from "../support/stacks";
import { type Block, configurationOf } from "../support/template";

type Variables = Pick<ContainerOptions, "environment" | "secrets">;

const clusterOf = (stack: TerraformStack) =>
  importedCluster(stack, { masterRoleArn: "arn:aws:iam::123456789012:role/masters" });

/** The whole configuration, in which the order of dependencies does not count. */
function synthesized(stack: TerraformStack): unknown {
  return JSON.parse(Testing.synth(stack, true), (key, value) =>
    key === "depends_on" ? value.sort() : value,
  );
}

describe.each([
  [
    "task",
    (stack: TerraformStack, props: ContainerOptions) =>
      new MesosTask(stack, "It", { ...props, taskName: "it" }),
  ],
  [
    "job",
    (stack: TerraformStack, props: ContainerOptions) =>
      new MesosJob(stack, "It", { ...props, jobName: "it" }),
  ],
])("the variables that are added to a %s", (kind, make) => {
  function declared(variables: (stack: TerraformStack) => Variables) {
    const stack = testStack();
    const common = { cluster: clusterOf(stack), image: "app:1" };
    const it = make(stack, { ...common, files: { "/a": TaskFile.fromText("a") }, ...variables(stack) });
    const after = kind === "job" ? { startAfterJobs: ["it"] } : { startAfterTasks: ["it"] };
    new MesosTask(stack, "Follower", { ...common, taskName: "follower", ...after, restartWith: ["it"] });
    return { stack, it };
  }

  const first = (stack: TerraformStack): Required<Variables> => ({
    environment: { KEPT: "1", REPLACED: "old" },
    secrets: { A: TaskSecret.fromVariable(stack, "a"), B: TaskSecret.fromParameter("/b") },
  });
  const later = (stack: TerraformStack): Required<Variables> => ({
    environment: { REPLACED: `"${new TerraformVariable(stack, "port", {}).numberValue}"\n`, NEW: "${HOME}" },
    secrets: { C: TaskSecret.fromVariable(stack, "c"), D: TaskSecret.fromSecretsManager("d") },
  });

  it.each([
    ["no others", (): Variables => ({})],
    ["others", first],
  ])("give the same stack as its properties, beside %s", (_, own) => {
    const atOnce = declared((stack) => {
      const [one, other] = [own(stack), later(stack)];
      return {
        environment: { ...one.environment, ...other.environment },
        secrets: { ...one.secrets, ...other.secrets },
      };
    });
    const { stack, it } = declared(own);
    const { environment, secrets } = later(stack);
    it.addEnvironment("C", "until it is a secret");
    for (const [name, value] of Object.entries(environment)) it.addEnvironment(name, value);
    for (const [name, secret] of Object.entries(secrets)) it.addSecret(name, secret);

    expect(synthesized(stack)).toEqual(synthesized(atOnce.stack));
  });

  it("are recorded like plain texts if they come from a Lazy, so the state does not show them", () => {
    const recorded = (later: (produce: () => string) => string) => {
      const { stack, it } = declared((stack) => {
        const host = new TerraformVariable(stack, "host", {}).stringValue;
        return { environment: { A: later(() => "sesame"), URL: `db://${later(() => `me:sesame@${host}`)}` } };
      });
      it.addEnvironment(
        "B",
        later(() => "sesame"),
      );
      return Object.values<Block>(configurationOf(stack).resource.null_resource).map((one) => ({
        triggers: one.triggers,
        comment: one["//"],
      }));
    };
    const lazy = recorded((produce) => Lazy.stringValue({ produce }));

    expect(JSON.stringify(lazy.map(({ triggers }) => triggers))).not.toContain("sesame");
    expect(lazy).toEqual(recorded((produce) => produce()));
  });

  it("replace the value of a Lazy", () => {
    const replaced = (A: string) => {
      const { stack, it } = declared(() => ({ environment: { A } }));
      it.addEnvironment("A", "new");
      return synthesized(stack);
    };

    expect(replaced(Lazy.stringValue({ produce: () => "old" }))).toEqual(replaced("old"));
  });

  it("are checked as its properties are, and replace no secret", () => {
    const { stack, it } = declared((stack) => ({
      ...first(stack),
      role: TaskRole.fromRoleArn(stack, "Role", "arn:aws:iam::123456789012:role/it"),
    }));

    expect(() => it.addEnvironment("A", "plain")).toThrow(
      `test/It: 'environment' must not replace a secret, got "A"`,
    );
    expect(() => it.addEnvironment("A=", "1")).toThrow("test/It: 'environment' must have names");
    expect(() => it.addSecret("E", TaskSecret.fromTerraform("plain"))).toThrow(
      "'secrets.E' must be a Terraform value",
    );
    expect(() => it.addSecret("AWS_ACCESS_KEY_ID", TaskSecret.fromVariable(stack, "a"))).toThrow(
      "'role' must be",
    );
    expect(Testing.synth(stack)).not.toMatch(/plain|AWS_ACCESS_KEY_ID/);
  });
});

const resourceOf = (stack: TerraformStack, id: string): Block =>
  Object.entries(configurationOf(stack).resource.null_resource).find(([name]) => name.startsWith(id))?.[1];

it("an aspect can add a variable, and the caller's object stays as it is", () => {
  const stack = testStack();
  const environment = Object.freeze({ A: "1" });
  new MesosTask(stack, "Web", { cluster: clusterOf(stack), taskName: "web", image: "app:1", environment });
  Aspects.of(stack).add({
    visit: (node) => node instanceof MesosTask && node.addEnvironment("STAGE", "test"),
  });

  expect(sentSpec(resourceOf(stack, "Web")).spec?.environment).toEqual({ A: "1", STAGE: "test" });
});

it("added variables replace those of a Compose file", () => {
  const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-"));
  const file = join(folder, "compose.yaml");
  writeFileSync(file, "services:\n  web:\n    image: nginx\n    environment: { A: a, B: b, C: c }\n");
  const stack = testStack();
  const web = new ComposeApplication(stack, "Blog", { cluster: clusterOf(stack), files: [file] }).task("web");
  web.addEnvironment("A", "plain");
  web.addSecret("B", TaskSecret.fromParameter("/b"));
  const resource = resourceOf(stack, "Blog_web");
  rmSync(folder, { recursive: true });

  expect(sentSpec(resource).spec).toMatchObject({ environment: { A: "plain" } });
  expect(sentSpec(resource).spec?.secrets).toEqual({ B: { from: "ssm", id: "/b" }, C: { from: "upload" } });
  expect(provisionerInput(resource, "install-service")?.secretFiles?.map(([name]) => name)).toEqual(['"C"']);
});
