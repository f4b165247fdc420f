import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { App, TerraformLocal, TerraformStack } from "cdktf";

import { scriptDirectory } from "../../../lib/machine/script-directory";
import { launcherFolder } from "../../../lib/deployment/launcher-folder";
import { METADATA_ADDRESS } from "../../../simulation/lab/metadata-service";
import { leftBehind } from "../../../simulation/aws/account/leftovers";
import {
  type RehearsedProject,
  startRehearsedProject,
} from "../../../simulation/rehearsal/rehearsed-project";
import { writeProjectWithCli } from "../rehearsal/small-project";
import { temporaryDirectory } from "../rehearsal/support";

/** Prints what it was given, and ends as it is told. */
const CLI = `
const { AWS_PROFILE, TF_LOG, TF_REATTACH_PROVIDERS, TF_CLI_CONFIG_FILE, TMPDIR, HOME, MARK } = process.env;
const variables = Object.entries(process.env).filter(([name]) => name.startsWith("TF_VAR_"));
console.log(JSON.stringify({
  args: process.argv.slice(2), cwd: process.cwd(), AWS_PROFILE, TF_LOG, TMPDIR, TF_CLI_CONFIG_FILE, HOME, MARK,
  providers: Object.keys(JSON.parse(TF_REATTACH_PROVIDERS)).sort(), variables: Object.fromEntries(variables),
}));
console.error("an error");
process.exitCode = Number(process.env.MARK ?? 0);
if (process.argv[2] === "wait") setInterval(() => undefined, 1000);
`;

/** Prints its home and the name servers that it would ask. */
const TERRAFORM = '#!/bin/sh\necho "HOME=$HOME"\ncat /etc/resolv.conf\n';

/** Prints the route that it would take to the metadata address. That sends nothing. */
const AWS = `#!/bin/sh\nip route get ${METADATA_ADDRESS} 2>&1\n`;

describe("RehearsedProject", () => {
  const { directory, remove } = temporaryDirectory();
  const source = join(directory, "source");
  const folder = join(directory, "rehearsal");
  const { PATH } = process.env;
  const warnings: string[] = [];
  let project: RehearsedProject;

  beforeAll(async () => {
    process.env.AWS_PROFILE = "an-account";
    process.env.TF_LOG = "TRACE";
    process.env.TF_VAR_access_key = "AKIA";
    process.env.TERRAFORM_BINARY_NAME = join(directory, "terraform");
    writeFileSync(process.env.TERRAFORM_BINARY_NAME, TERRAFORM, { mode: 0o755 });
    writeProjectWithCli(source, CLI);
    mkdirSync(join(directory, "bin"));
    writeFileSync(join(directory, "bin/aws"), AWS, { mode: 0o755 });
    process.env.PATH = `${join(directory, "bin")}:${PATH}`;
    project = await startRehearsedProject({ source, directory: folder, warn: (line) => warnings.push(line) });
  });
  afterAll(async () => {
    for (const name of ["AWS_PROFILE", "TF_LOG", "TF_VAR_access_key", "TERRAFORM_BINARY_NAME"])
      Reflect.deleteProperty(process.env, name);
    process.env.PATH = PATH;
    await project.close();
    remove();
  });

  it("runs the project's own cdktf on the copy, and passes none of the caller's credentials", async () => {
    const lines: string[] = [];
    const { code, output } = await project.cdktf(["deploy", "a b", "$x"], {
      onLine: (line) => lines.push(line),
      env: { MARK: "7" },
    });

    expect(code).toBe(7);
    expect(lines.sort()).toEqual(output.split("\n").sort());
    expect(lines).toContain("an error");
    expect(JSON.parse(lines.find((line) => line.startsWith("{")) as string)).toEqual({
      args: ["deploy", "a b", "$x"],
      cwd: join(folder, "project"),
      HOME: join(folder, "home"),
      MARK: "7",
      TMPDIR: join(folder, "tmp"),
      TF_CLI_CONFIG_FILE: join(folder, "terraform.rc"),
      providers: expect.arrayContaining([
        "registry.terraform.io/hashicorp/aws",
        "registry.terraform.io/hashicorp/null",
      ]),
      variables: {
        TF_VAR_private_key_file: project.account.privateKeyFile,
        TF_VAR_aws_key_name: "rehearsal",
        TF_VAR_admin_cidrs: '["127.0.0.0/8"]',
        TF_VAR_simulated_shell: "true",
        TF_VAR_ssh_port: String(project.account.sshPort),
      },
    });
  });

  it("lets Terraform download with the user's settings and network, and do all else without", async () => {
    mkdirSync(join(project.project, "cdktf.out/stacks/a"), { recursive: true });

    const init = await project.terraform("a", ["init"]);
    const plan = await project.terraform("a", ["plan"]);

    expect(init.output).toBe(`HOME=${homedir()}\n${readFileSync("/etc/resolv.conf", "utf8")}`.trimEnd());
    expect(plan.output).toContain(`HOME=${join(folder, "home")}\nnameserver 127.0.0.1\n`);
  });

  it("gives the programs of AWS no credentials, no server and no metadata address", () => {
    const aws = (keys: object) =>
      spawnSync("aws", ["s3", "ls"], { env: { ...project.variables(), ...keys }, encoding: "utf8" });

    expect(project.variables()).toMatchObject({
      AWS_EC2_METADATA_DISABLED: "true",
      AWS_ENDPOINT_URL: "http://simulated-aws.test",
      AWS_SHARED_CREDENTIALS_FILE: "/dev/null",
    });
    expect(aws({})).toMatchObject({ status: 1, stderr: expect.stringContaining("does not reach AWS") });
    expect(aws({ AWS_ACCESS_KEY_ID: "made-up" }).stdout).toContain("Permission denied");
  });

  it("has the masters make up the secrets that AWS stores, after each synth", async () => {
    const secret = { type: "REFERENCE", reference: { name: "ssm:/a", key: "password" } };
    const definition = JSON.stringify({ command: { environment: { variables: [{ name: "A", secret }] } } });
    writeFileSync(join(directory, "task.json"), definition);

    for (let synths = 0; synths < 2; synths++) {
      const app = new App({ outdir: join(project.project, "cdktf.out") });
      const stack = new TerraformStack(app, "secrets");
      const { path } = scriptDirectory(stack, "Files", launcherFolder());
      new TerraformLocal(stack, "definition", definition);
      app.synth();
      await project.terraform("secrets", ["plan"]);

      const script = join(app.outdir, "stacks/secrets", path, "bin/fetch-secrets");
      // This comes first, because the launcher's own script must not run here.
      expect(readFileSync(script, "utf8")).toContain("only-for-a-rehearsal");
      expect(execFileSync(script, ["web", join(directory, "task.json")], { encoding: "utf8" })).toContain(
        JSON.stringify({ type: "VALUE", value: { data: btoa("only-for-a-rehearsal") } }),
      );
    }
    expect(warnings).toEqual([expect.stringContaining('have the value "only-for-a-rehearsal"')]);
  });

  it("exposes the process, so that it can get a signal", async () => {
    const run = await project.cdktf(["wait"], {
      onStart: (child) => child.stdout?.once("data", () => child.kill("SIGTERM")),
    });

    expect(run.code).toBe(-1);
  });

  it("reads a stack's state, and returns an empty one if there is none", () => {
    expect(project.state("mesos")).toEqual({ resources: [] });

    const resources = [
      { type: "aws_instance", name: "M", mode: "managed", instances: [{ attributes: { id: "i-1" } }] },
    ];
    writeFileSync(
      join(project.project, "terraform.mesos.tfstate"),
      JSON.stringify({ version: 4, resources }),
    );

    expect(project.state("mesos").resources).toEqual(resources);
  });

  it("names machines that no state knows", async () => {
    for (const id of ["i-1", "i-2"]) {
      await project.account.hooks.created?.("aws_instance", { id, tags_all: { Name: `name-of-${id}` } });
    }

    expect(project.orphans(["mesos", "sock-shop"])).toEqual([
      { id: "i-2", name: "name-of-i-2", addresses: [] },
    ]);
    expect(project.orphans(["sock-shop"]).map(({ id }) => id)).toEqual(["i-1", "i-2"]);
  });

  it("has machines without a route to the metadata address", async () => {
    const route = await project.account.machine("i-1")?.run(["ip", "route", "get", METADATA_ADDRESS]);

    expect(route?.stderr).toContain("Permission denied");
  });

  it("leaves its key when it is closed, and nothing else, though a script outlives Terraform", async () => {
    const script = ["-c", "sleep 2; true", "./assets/MesosLocalScripts/1/bin/close-logins"];
    await once(spawn("bash", script, { env: { ...process.env, ...project.variables() } }), "spawn");

    await project.close();

    const left = leftBehind({ directory: folder, sshPort: project.account.sshPort });
    expect(left.filter((line) => !line.startsWith(`file ${folder}/id_ed25519`))).toEqual([
      `file ${folder}/machines`,
    ]);
    expect(readdirSync(source).sort()).toEqual(["cdktf.json", "node_modules"]);
  });

  it("stops the machines' network when the folder is not a project", async () => {
    const other = join(directory, "other");
    mkdirSync(join(directory, "empty"));

    await expect(
      startRehearsedProject({ source: join(directory, "empty"), directory: other }),
    ).rejects.toThrow(
      new Error(
        `cdktf.json is missing in ${JSON.stringify(join(directory, "empty"))}; run it in the folder of a cdktf project`,
      ),
    );
    expect(existsSync(join(other, "project"))).toBe(false);
    // a second one may use the folder at once
    await expect(
      startRehearsedProject({ source: join(directory, "empty"), directory: other }),
    ).rejects.toThrow("cdktf.json is missing");
  });
});
