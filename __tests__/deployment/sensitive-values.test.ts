import { Fn, Lazy, Op, TerraformLocal, TerraformStack, TerraformVariable, Testing, Token } from "cdktf";
import {
  ComposeApplication,
  HealthCheck,
  MesosJob,
  MesosTask,
  type MesosTaskProps,
  TaskFile,
  TaskSecret,
} from "../../lib";
import { withKnownImages } from "../compose/known-images";
import { writeProject } from "../compose/projects";
import { importedCluster, testStack } from "../support/stacks";

const sensitive = (stack: TerraformStack) =>
  new TerraformVariable(stack, "password", { type: "string", sensitive: true }).stringValue;

/** Synthesizes a task whose properties have a sensitive variable. */
function synth(propsOf: (secret: string, stack: TerraformStack) => Partial<MesosTaskProps>): () => string {
  const stack = testStack();
  const props = { cluster: importedCluster(stack), taskName: "web", image: "nginx:1.27" };
  new MesosTask(stack, "Web", { ...props, ...propsOf(sensitive(stack), stack) });
  return () => Testing.synth(stack);
}

const REFUSAL = /must have no secret, because the state records it, got .*; pass it in 'secrets'/;

describe("a sensitive variable", () => {
  it.each<[string, (secret: string) => Partial<MesosTaskProps>]>([
    ["environment.A", (secret) => ({ environment: { A: secret } })],
    ["args.1", (secret) => ({ args: ["--password", secret] })],
    ["labels.a", (secret) => ({ labels: { a: secret } })],
    ["healthCheck.command", (secret) => ({ healthCheck: HealthCheck.command(`ping ${secret}`) })],
    ["secretsVersion", (secret) => ({ secretsVersion: Fn.sha256(secret) })],
    ["image", (secret) => ({ image: `app:${secret}` })],
    ["files", (secret) => ({ files: { "/a.ini": TaskFile.fromText(`password=${secret}`) } })],
  ])("is refused in %s", (property, propsOf) => {
    expect(synth(propsOf)).toThrow(
      new RegExp(
        `^test/Web: '${property}.*' must have no secret.*the sensitive variable "password".*'secrets'`,
      ),
    );
  });

  it.each<[string, (secret: string, stack: TerraformStack) => string]>([
    ["a text", (secret) => `postgres://me:${secret}@db`],
    ["functions", (secret) => Fn.jsonencode({ a: [Fn.urlencode(secret)] })],
    ["a condition", (secret) => Token.asString(Fn.conditional(Op.eq(1, 1), secret, ""))],
    ["a Lazy", (secret) => Fn.upper(Lazy.stringValue({ produce: () => secret }))],
    [
      "local values",
      (secret, stack) =>
        new TerraformLocal(stack, "outer", new TerraformLocal(stack, "inner", `a${secret}`).asString)
          .asString,
    ],
    ["Terraform's syntax", (_, stack) => new TerraformLocal(stack, "raw", "${lower(var.password)}").asString],
    ["another stack", (_, stack) => sensitive(new TerraformStack(stack.node.root, "other"))],
    ["Fn.sensitive", () => Token.asString(Fn.sensitive(Fn.file("password.txt")))],
  ])("is found in %s", (_, valueOf) => {
    expect(synth((...args) => ({ environment: { A: valueOf(...args) } }))).toThrow(REFUSAL);
  });

  it.each<[string, (stack: TerraformStack, props: MesosTaskProps, environment: { A: string }) => unknown]>([
    ["addEnvironment", (stack, props, { A }) => new MesosTask(stack, "Web", props).addEnvironment("A", A)],
    [
      "a job",
      (stack, { cluster, image }, environment) =>
        new MesosJob(stack, "Job", { cluster, image, jobName: "job", environment }),
    ],
    [
      "the options of a Compose service",
      (stack, { cluster }, environment) => {
        const files = [writeProject({ "compose.yaml": "services: { web: { image: 'app:1' } }" })];
        const services = { web: { environment } };
        withKnownImages(() => new ComposeApplication(stack, "Blog", { cluster, files, services }));
      },
    ],
  ])("is refused in %s", (_, declare) => {
    const stack = testStack();
    const props = { cluster: importedCluster(stack), taskName: "web", image: "nginx:1.27" };
    declare(stack, props, { A: sensitive(stack) });

    expect(() => Testing.synth(stack)).toThrow(REFUSAL);
  });

  it("is accepted as a secret, and after Fn.nonsensitive", () => {
    const template = synth((secret, stack) => ({
      secrets: { A: TaskSecret.fromTerraform(secret) },
      files: { "/a": TaskFile.fromSecret(TaskSecret.fromTerraform(secret)) },
      environment: {
        B: Token.asString(Fn.nonsensitive(secret)),
        C: new TerraformVariable(stack, "plain", {}).stringValue,
        D: "${var.password}",
      },
    }));

    expect(template()).toContain('"spec.environment.B": "${nonsensitive(var.password)}');
  });
});
