import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { NotDeployed } from "../../../../client/cluster/not-deployed";
import { defaultStack } from "../../../../client/cluster/outputs/default-stack";
import { readOutputs } from "../../../../client/cluster/outputs/read-outputs";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

describe("readOutputs", () => {
  const { directory, remove } = temporaryDirectory();
  const project = join(directory, "project");
  const stack = join(project, "cdktf.out/stacks/mesos");

  beforeEach(() => {
    mkdirSync(stack, { recursive: true });
    terraformPrints({});
  });
  afterEach(() => delete process.env.TERRAFORM_BINARY_NAME);
  afterAll(remove);

  /** Replaces Terraform by a program that prints these outputs, and a warning. */
  function terraformPrints(outputs: object): void {
    const file = join(directory, "terraform");
    const script = `#!/bin/sh\necho 'a warning' >&2\ncat <<'EOF'\n${JSON.stringify(outputs)}\nEOF\n`;
    writeFileSync(file, script, { mode: 0o755 });
    process.env.TERRAFORM_BINARY_NAME = file;
  }

  /** Replaces Terraform by a program that fails with this error. */
  function terraformFails(error: string): void {
    const file = join(directory, "terraform");
    writeFileSync(file, `#!/bin/sh\necho '${error}' >&2\nexit 1\n`, { mode: 0o755 });
    process.env.TERRAFORM_BINARY_NAME = file;
  }

  /** Writes the stack as cdktf does, with its state at this path. */
  function synthesize(path: string, outputs = ["cluster", "agent_addresses", "exports"]): void {
    const output = Object.fromEntries(outputs.map((name) => [name, { value: "" }]));
    writeFileSync(
      join(stack, "cdk.tf.json"),
      JSON.stringify({ terraform: { backend: { local: { path } } }, output }),
    );
  }

  it("warns of a deploy if the state may be elsewhere, and asks for one if it is here without outputs", () => {
    synthesize("../../../terraform.mesos.tfstate");
    const got = "the stack mesos is not deployed, or was destroyed; ";

    expect(() => readOutputs(project, "mesos")).toThrow(/deployed from another folder.*otherwise deploy it/);
    writeFileSync(join(project, "terraform.mesos.tfstate"), "{}");
    expect(() => readOutputs(project, "mesos")).toThrow(new Error(`${got}deploy it`));
    expect(() => readOutputs(project, "mesos")).toThrow(NotDeployed);
  });

  it("says that nothing is deployed, and quotes Terraform only if that was initialized for some state", () => {
    synthesize("new.tfstate");
    terraformFails("Error: Backend initialization required");

    expect(() => readOutputs(project, "mesos")).toThrow(
      `nothing of the stack mesos is deployed from "${project}"; if`,
    );
    mkdirSync(join(stack, ".terraform"));
    writeFileSync(join(stack, ".terraform/terraform.tfstate"), '{"backend":{"type":"s3"}}');
    expect(() => readOutputs(project, "mesos")).toThrow('got "Error: Backend initialization required"');
    rmSync(stack, { recursive: true });
  });

  it("names recover for own hosts, without a state and in the middle of a recovery", () => {
    const terraform = { backend: { local: { path: "hosts.tfstate" } } };
    const output = { cluster: {}, agent_addresses: {}, exports: {} };
    writeFileSync(
      join(stack, "cdk.tf.json"),
      JSON.stringify({ "//": { mesos_copies: { "mesos/Mesos": {} } }, terraform, output }),
    );

    expect(() => readOutputs(project, "mesos")).toThrow(/go to that one, .* do not deploy, .* recover$/);
    writeFileSync(join(stack, "hosts.tfstate"), "{}");
    expect(() => readOutputs(project, "mesos")).toThrow(/destroyed; deploy it if it is new.* recover$/);
  });

  it("reads the state again if a running deploy has just emptied it", () => {
    const outputs = { mesos_cluster_blog_0123abcd: { value: { name: "blog" } } };
    synthesize("../../../terraform.mesos.tfstate");
    writeFileSync(join(project, "terraform.mesos.tfstate"), "");
    writeFileSync(
      join(directory, "terraform"),
      `#!/bin/sh\nmkdir "$0.asked" && echo {} || echo '${JSON.stringify(outputs)}'\n`,
    );

    expect(readOutputs(project, "mesos")).toEqual(outputs);
  });

  it("reads a local state itself, unless Terraform was initialized for another", () => {
    const named = (name: string) => ({ mesos_cluster_blog_0123abcd: { value: { name } } });
    const readAfterInit = (type: string, path: string) => {
      mkdirSync(join(stack, ".terraform"), { recursive: true });
      writeFileSync(
        join(stack, ".terraform/terraform.tfstate"),
        JSON.stringify({ backend: { type, config: { path } } }),
      );
      return readOutputs(project, "mesos");
    };
    synthesize("own.tfstate");
    writeFileSync(join(stack, "own.tfstate"), JSON.stringify({ outputs: named("file") }));
    terraformPrints(named("terraform"));

    expect(readOutputs(project, "mesos")).toEqual(named("file"));
    expect(readAfterInit("local", "own.tfstate")).toEqual(named("file"));
    expect(readAfterInit("local", "other.tfstate")).toEqual(named("terraform"));
    expect(readAfterInit("consul", "own.tfstate")).toEqual(named("terraform"));
    rmSync(stack, { recursive: true });
  });

  it("explains how a new clone reaches a state in S3, without a deploy", () => {
    rmSync(join(project, "cdktf.out"), { recursive: true });
    process.env.TERRAFORM_BINARY_NAME = "false";
    expect(() => readOutputs(project, "mesos")).toThrow(
      "; go to the project's folder, which has a cdktf.json",
    );
    writeFileSync(join(project, "cdktf.json"), "{}");
    expect(() => readOutputs(project, "mesos")).toThrow('; the "app" of cdktf.json must declare a stack');

    mkdirSync(stack, { recursive: true });
    writeFileSync(join(stack, "cdk.tf.json"), JSON.stringify({ terraform: { backend: { s3: {} } } }));
    expect(() => readOutputs(project, "mesos")).toThrow("run npx cdktf-mesos diff mesos,");
    terraformFails("Error: No valid credential sources found");
    expect(() => readOutputs(project, "mesos")).toThrow("; set credentials that can read the state, ");
  });

  it("says that a stack has no cluster", () => {
    synthesize(join(project, "terraform.mesos.tfstate"), ["cluster", "hosts"]);
    terraformPrints({ cluster: { value: {} }, hosts: { value: [] } });

    expect(() => readOutputs(project, "mesos")).toThrow(/stack mesos must have a cluster.*--stack/);
  });

  it("names the stacks of the project if it has none of this name", () => {
    process.env.TERRAFORM_BINARY_NAME = "false";

    expect(() => readOutputs(project, "shop")).toThrow(/got "no stack of this name".*--stack.*: mesos/);
  });

  it("takes the only stack if none is named, and that of the demo shop among several", () => {
    const other = join(project, "cdktf.out/stacks/other");
    for (const folder of [stack, other]) {
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, "cdk.tf.json"), "{}");
    }
    expect(defaultStack(project)).toBe("mesos");

    // the Finder of macOS leaves such files
    writeFileSync(join(project, "cdktf.out/stacks/.DS_Store"), "");
    rmSync(stack, { recursive: true });
    expect(defaultStack(project)).toBe("other");

    rmSync(join(project, "cdktf.out"), { recursive: true });
    expect(defaultStack(project)).toBe("mesos");
  });

  it("takes the stack that creates the cluster, and lists the choices if several do", () => {
    const declare = (name: string, cluster: string, isImported: boolean) => {
      const folder = join(project, "cdktf.out/stacks", name);
      const mesos = { [`${name}/Mesos`]: { name: cluster, isImported } };
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, "cdk.tf.json"), JSON.stringify({ "//": { mesos } }));
    };
    declare("apps", "blue", true);
    declare("machines", "blue", false);
    expect(defaultStack(project)).toBe("machines");

    declare("staging", "green", false);
    expect(defaultStack(project, "green")).toBe("staging");
    expect(() => defaultStack(project)).toThrow(
      "several stacks; choose one:\n  --stack machines --cluster blue\n  --stack staging --cluster green",
    );
    expect(() => defaultStack(project, "red")).toThrow('the project has no cluster "red"; choose one:');
    rmSync(join(project, "cdktf.out"), { recursive: true });
  });

  it("finds the stacks in the folder that cdktf.json names", () => {
    synthesize(join(project, "terraform.mesos.tfstate"), ["cluster"]);
    renameSync(join(project, "cdktf.out"), join(project, "synthesized"));
    writeFileSync(join(project, "cdktf.json"), JSON.stringify({ output: "synthesized" }));

    expect(() => readOutputs(project, "mesos")).toThrow("must have a cluster, got none");
    rmSync(join(project, "cdktf.json"));
  });
});
