import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { environmentFor, provisionerBundle } from "./support";

describe("master-majority", () => {
  let directory: string;
  let terraform: ChildProcess | undefined;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-majority-"));
  });
  afterEach(() => {
    terraform?.kill();
    terraform = undefined;
    rmSync(directory, { recursive: true, force: true });
  });

  /** Starts a process with the arguments of a Terraform, which does nothing. */
  function terraformRuns(...args: string[]): void {
    terraform?.kill();
    terraform = spawn("bash", ["-c", "read -r; exit", "terraform", ...args], {
      stdio: ["pipe", "ignore", "ignore"],
    });
  }

  async function run(
    action: "leave" | "back",
    master: number,
    env: Record<string, string> = {},
    masterCount = 3,
  ) {
    const name = action === "leave" ? "leave-majority" : "return-to-majority";
    const child = spawn(process.execPath, [provisionerBundle()], {
      cwd: directory,
      env: {
        PATH: process.env.PATH,
        HOME: directory,
        ...environmentFor(name, { cluster: "demo", master: `master-${master}`, masterCount }),
        TERRAFORM_PID: String(terraform?.pid),
        ...env,
      },
    });
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
    const status = await new Promise<number | null>((done) => child.once("close", done));
    return { status, errors };
  }

  const leave = (masters: number[], env?: Record<string, string>, count?: number) =>
    Promise.all(masters.map((master) => run("leave", master, env, count)));
  const PASSES = { status: 0, errors: "" };
  const refused = (missing: string) => ({
    status: 1,
    errors: expect.stringContaining(`at a time, but these would be: ${missing}.`) as string,
  });

  it("keeps two of three masters that would go in one deploy, and lets one go afterwards", async () => {
    terraformRuns("apply", "-auto-approve");

    expect(await leave([1, 2])).toEqual([refused("master-1 master-2"), refused("master-1 master-2")]);
    expect(await leave([1])).toEqual([PASSES]);
  });

  it("lets the next one go only once the first is back", async () => {
    terraformRuns("apply");

    expect(await leave([1])).toEqual([PASSES]);
    expect(await leave([2])).toEqual([refused("master-1 master-2")]);
    expect(await run("back", 1)).toEqual(PASSES);
    expect(await leave([2])).toEqual([PASSES]);
  });

  it("lets two of five go", async () => {
    terraformRuns("apply");

    expect(await leave([1, 5], {}, 5)).toEqual([PASSES, PASSES]);
  });

  test.each([
    ["terraform destroy", ["destroy", "-auto-approve"], {}],
    ["terraform apply -destroy", ["apply", "-destroy"], {}],
    ["a destroy that an environment variable asks for", ["apply"], { TF_CLI_ARGS_apply: "-destroy" }],
    ["a saved plan that cannot be read", ["apply", "saved.plan"], { TERRAFORM_BINARY_NAME: "false" }],
    ["a program that is not Terraform", ["up"], {}],
    ["a process that cannot be seen", ["apply"], { TERRAFORM_PID: "99999999" }],
  ])("never stops %s", async (_, args, env) => {
    writeFileSync(join(directory, "saved.plan"), "PK");
    terraformRuns(...args);

    expect(await leave([1, 2, 3], env as Record<string, string>)).toEqual([PASSES, PASSES, PASSES]);
    expect(readdirSync(directory)).not.toContain("missing-masters");
  });
});
