import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { Fn, LocalBackend, type LocalExecProvisioner, TerraformResource, TerraformStack } from "cdktf";
import { checkSecrets } from "../../client/terraform/secret-checks";
import { MesosTask, RouteCertificate, TaskFile, TaskSecret } from "../../lib";
import type { ProvisionerInputs } from "../../lib/contracts/provisioner-inputs";
import { provisionerIn } from "../../lib/contracts/provisioner-format";
import { readStack } from "../../client/stacks/stack-files";
import { exactSecrets, refuseChangedSecrets } from "../../client/terraform/exact-secrets";
import { runTerraform } from "../../client/terraform/run-terraform";
import { importedCluster } from "../support/stacks";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

type Use = "variable" | "file" | "route";

const DECOMPOSED = "gru\u0308n";
const base64 = (text: string) => Buffer.from(text).toString("base64");

describeTerraform("a secret from Terraform", () => {
  let project: TerraformProject;

  beforeAll(async () => {
    project = await terraformProject();
  });
  afterAll(() => project.close());

  /** A task whose steps that send secrets each add a line with their variables to the file `uploaded` in the stack's folder. */
  function declare(
    secretsOf: (stack: TerraformStack) => Record<string, TaskSecret>,
    use: Use = "variable",
  ): StackFolder {
    project.synth((app) => {
      const stack = new TerraformStack(app, "one");
      new NullProvider(stack, "Null");
      new LocalBackend(stack, { path: "../../../one.tfstate" });
      const cluster = importedCluster(stack);
      const secrets = secretsOf(stack);
      const files = Object.entries(secrets).map(([name, secret]) => [
        `/${name}`,
        TaskFile.fromSecret(secret),
      ]);
      const routes = Object.values(secrets).map(({ _value }) => ({
        port: 80,
        password: _value,
        certificate: RouteCertificate.none(),
      }));
      const task = new MesosTask(stack, "Web", {
        cluster,
        taskName: "web",
        image: "app:1",
        ...(use === "route"
          ? { routes }
          : use === "file"
            ? { files: Object.fromEntries(files) }
            : { secrets }),
      });
      const resource = task.node.defaultChild as TerraformResource;
      const steps = resource.provisioners?.slice(0, -1) as LocalExecProvisioner[];
      for (const one of stack.node.findAll())
        if (one instanceof TerraformResource && one !== resource) one.addOverride("provisioner", undefined);
      const command = `node -p "JSON.stringify(process.env)" >>uploaded`;
      resource.provisioners = steps.map((step) => ({ ...step, command, interpreter: undefined }));
    });
    const stack = project.stack("one");
    for (const file of [join(stack.directory, "uploaded"), join(project.directory, "one.tfstate")])
      fs.rmSync(file, { force: true });
    return stack;
  }

  const sentBy = ({ directory }: StackFolder) =>
    fs
      .readFileSync(join(directory, "uploaded"), "utf8")
      .trim()
      .split("\n")
      .map((line) => provisionerIn(JSON.parse(line), "process")?.input as ProvisionerInputs["stage-secrets"]);

  /** Applies a task with secrets of these values. */
  async function applied(values: Record<string, string>, use: Use) {
    const stack = declare(
      (scope) =>
        Object.fromEntries(Object.keys(values).map((name) => [name, TaskSecret.fromVariable(scope, name)])),
      use,
    );
    const file = join(project.directory, "large.tfvars.json");
    fs.writeFileSync(file, JSON.stringify(values));
    await stack.validate();
    const options = {
      folder: stack.directory,
      environment: stack.env as Record<string, string>,
      signal: new AbortController().signal,
    };
    const { errors } = await runTerraform(
      ["apply", "-input=false", "-auto-approve", `-var-file=${file}`],
      options,
    );
    return { stack, errors: JSON.stringify(errors) };
  }

  it("may have 2 MiB in files", async () => {
    const values = { a: randomBytes(2 ** 20 - 500).toString("hex"), b: "b".repeat(1000) };

    const { stack, errors } = await applied(values, "file");

    expect(errors).toBe("[]");
    const json = sentBy(stack)
      .flatMap(({ files }) => files?.parts)
      .join("");
    expect(json === JSON.stringify({ "file 1": base64(values.a), "file 2": base64(values.b) })).toBe(true);
  });

  it.each([
    [2 ** 21, "file", "at most 2 MiB of secrets"],
    [40_000, "variable", "at most 40000 bytes"],
  ] as const)("is refused before any step if all have more than %d bytes", async (bytes, use, rule) => {
    const { stack, errors } = await applied({ a: "x".repeat(bytes), b: "canary".repeat(3) }, use);

    expect(errors).toContain(rule);
    expect(errors).not.toMatch(/canary|Y2FuYXJ5/);
    expect(fs.existsSync(join(stack.directory, "uploaded"))).toBe(false);
  });

  it.each([
    [96_000, /^\[\]$/],
    [96_010, /'routes' must have at most 96000 bytes/],
  ])("of a route is sent or refused in the plan, with %d bytes", async (bytes, expected) => {
    expect((await applied({ a: "x".repeat(bytes) }, "route")).errors).toMatch(expected);
  });

  it("keeps decomposed letters, from wherever it is set", async () => {
    const values = {
      environment: `1${DECOMPOSED}`,
      argument: `2=${DECOMPOSED}`,
      quoted: `3"${DECOMPOSED}\${`,
      heredoc: `4\n  ${DECOMPOSED}\n`,
      json: `5${DECOMPOSED}`,
      composed: "6grün",
    };
    const stack = declare((scope) =>
      Object.fromEntries(Object.keys(values).map((name) => [name, TaskSecret.fromVariable(scope, name)])),
    );
    const [hcl, json] = [join(project.directory, "a.tfvars"), join(project.directory, "b.tfvars.json")];
    fs.writeFileSync(
      hcl,
      `quoted = "3\\"gru\\u0308n$\${"\nheredoc = <<-END\n  4\n    ${DECOMPOSED}\n  END\n`,
    );
    fs.writeFileSync(json, JSON.stringify({ composed: values.composed, json: values.json }));
    const variables = [`-var-file=${hcl}`, `-var-file=${json}`, `-var=argument=${values.argument}`];
    const environment = { ...stack.env, TF_VAR_environment: values.environment, TF_VAR_json: "overridden" };
    const options = { folder: stack.directory, environment, signal: new AbortController().signal };
    expect(await stack.validate()).toMatchObject({ code: 0 });
    expect(() => refuseChangedSecrets(readStack(stack.directory), variables, environment)).not.toThrow();

    const plan = await runTerraform(["plan", "-input=false", "-out=plan", ...variables], options);
    const apply = await runTerraform(["apply", "-input=false", ...variables, "plan"], options);

    expect([plan.errors, apply.errors]).toEqual([[], []]);
    expect(sentBy(stack)[0]?.secrets).toEqual(
      Object.fromEntries(Object.entries(values).map(([name, value]) => [name, base64(value)])),
    );
    expect(JSON.stringify(await stack.stateJson())).not.toContain(base64(values.json));
  });

  it("keeps a decomposed letter in 60 kB, and refuses more than fits into a variable", async () => {
    const a = DECOMPOSED + "x".repeat(60_000);

    const { stack, errors } = await applied({ a }, "file");

    expect(errors).toBe("[]");
    expect(
      sentBy(stack)
        .flatMap(({ files }) => files?.parts)
        .join(""),
    ).toBe(JSON.stringify({ "file 1": base64(a) }));
    expect(() => exactSecrets([], { TF_VAR_a: a, TF_VAR_b: a })).toThrow(
      "(a, b) must have at most 90000 bytes",
    );
  });

  it.each([
    ["variable", base64("one\r\ntwo")],
    ["file", base64("one\r\ntwo\r\n")],
  ] as const)(
    "from a command with several lines keeps its last line break only in a file: %s",
    async (use, sent) => {
      process.env.CDKTF_OUTDIR = "cdktf.out";
      const stack = declare(
        (scope) => ({ KEY: TaskSecret.fromCommand(scope, ["printf", String.raw`one\r\ntwo\r\n`]) }),
        use,
      );
      delete process.env.CDKTF_OUTDIR;
      await stack.validate();
      const options = { folder: stack.directory, environment: stack.env as Record<string, string> };

      await runTerraform(["apply", "-input=false", "-auto-approve"], {
        ...options,
        signal: new AbortController().signal,
      });

      expect(JSON.stringify(sentBy(stack))).toContain(sent);
    },
  );

  it("is refused if only the shell makes it empty, as for a secret that CI lacks", () => {
    const { directory } = declare((scope) => ({ PASSWORD: TaskSecret.fromVariable(scope, "password") }));
    const check =
      (env: NodeJS.ProcessEnv, ...args: string[]) =>
      () =>
        checkSecrets(readStack(directory), args, env);

    expect(check({ TF_VAR_password: "" })).toThrow("TF_VAR_password is empty");
    expect(check({ TF_VAR_password: "" }, "-var=password=")).not.toThrow();
    expect(check({ TF_VAR_password: "x", TF_VAR_session_token: "" })).not.toThrow();
  });

  it("is refused if it has decomposed letters, and Terraform computes with it", () => {
    const { directory } = declare((scope) => ({
      PASSWORD: TaskSecret.fromVariable(scope, "password"),
      ENCODED: TaskSecret.fromTerraform(
        Fn.urlencode(TaskSecret.fromVariable(scope, "password")._value ?? ""),
      ),
    }));
    const refuse = (TF_VAR_password: string) => () =>
      refuseChangedSecrets(readStack(directory), [], { TF_VAR_password });

    expect(refuse(DECOMPOSED)).toThrow("the variable password has decomposed letters");
    expect(refuse(DECOMPOSED.normalize())).not.toThrow();
    expect(exactSecrets([], { TF_VAR_password: DECOMPOSED.normalize() })).toEqual({});
  });
});
