import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkOutRelease } from "../../development/package/extract-commit";
import { updateApp } from "../../development/package/update-app";
import type { CommandRun } from "../../tools/simulation/project/command-run";
import {
  type RehearsedProject,
  startRehearsedProject,
} from "../../tools/simulation/rehearsal/rehearsed-project";
import { leftBehind } from "../../tools/simulation/aws/account/leftovers";
import { type RunningTask, runningTasks } from "./running-tasks";
import { withoutCli } from "./without-cli";

const STACKS = ["mesos", "sock-shop"];

/** The machines, tasks and secrets that must survive a takeover unchanged. */
export interface Identities {
  readonly machines: string[];
  readonly tasks: Record<string, RunningTask>;
  /** A checksum of the secrets that each machine was given, by its name. */
  readonly secrets: Record<string, string>;
}

/** The app of a release in a rehearsal, with a task that its user has added. */
export class ReleasedCluster {
  /** @param connected whether tasks reach each other, so that the shop can be used */
  public static async start(commit: string, connected: boolean): Promise<ReleasedCluster> {
    const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-takeover-"));
    const source = join(directory, "release");
    mkdirSync(source);
    checkOutRelease(source, commit);
    addOwnTask(source);
    return new ReleasedCluster(await startRehearsedProject({ source, directory, connected }), directory);
  }

  private constructor(
    public readonly project: RehearsedProject,
    private readonly directory: string,
  ) {}

  /** Replaces the app by that of this work tree. */
  public update(): void {
    updateApp(this.project.project);
    addOwnTask(this.project.project);
  }

  /** Follows the steps of docs/upgrade.md. */
  public async upgrade(env: Record<string, string>): Promise<void> {
    this.update();
    expectSuccess(await this.project.cdktfMesos(["deploy", "--auto-approve"], { env }));
  }

  /** Upgrades a cluster with so many machines, and expects every machine, task and password to stay. */
  public async expectTakenOver(env: Record<string, string>, machines: number): Promise<void> {
    const before = await this.identities();
    expect(before.machines).toHaveLength(machines);
    expect(before.tasks).toHaveProperty("own-1");

    await this.upgrade(env);

    await this.expectOldLauncherGone();
    expect(await this.identities()).toEqual(before);
  }

  /** Deploys both stacks, and returns the output. */
  public deploy(env: Record<string, string>): Promise<string> {
    return this.mustSucceed("deploy", STACKS, env);
  }

  /** Destroys both stacks, and expects no resource and no machine to be left. */
  public async expectDestroyed(env: Record<string, string>): Promise<void> {
    await this.mustSucceed("destroy", [...STACKS].reverse(), env);
    for (const stack of STACKS) expect(this.project.state(stack).resources).toEqual([]);
    expect(this.project.account.machines()).toEqual([]);
  }

  /** Expects that the masters soon run no script of the earlier launcher, and no `mesos-execute` that it has left. */
  public async expectOldLauncherGone(): Promise<void> {
    const { account } = this.project;
    const script = `for _ in {1..60}; do
        left=$(cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' '\\n' | grep -E '^(/opt/.*/bin/run-(task|job)|--task=file:)') || exit 0
        sleep 1
      done
      echo "$left"`;
    for (const { id } of account.machines().filter(({ name }) => name.includes("master")))
      expect(await account.machine(id)?.run(["/bin/bash"], { input: script })).toMatchObject({
        code: 0,
        stdout: "",
      });
  }

  public identities(): Promise<Identities> {
    return identitiesOf(this.project);
  }

  /** Ends the rehearsal, and expects it to leave nothing on this computer. */
  public async close(): Promise<void> {
    const footprint = { directory: this.directory, sshPort: this.project.account.sshPort };
    await this.project.close();
    rmSync(this.directory, { recursive: true, force: true });
    expect(leftBehind(footprint)).toEqual([]);
  }

  private async mustSucceed(
    verb: "deploy" | "destroy",
    stacks: string[],
    env: Record<string, string>,
  ): Promise<string> {
    const run = await withoutCli(this.project, verb, stacks, env);
    expectSuccess(run);
    return run.output;
  }
}

/** Reads what must survive a takeover. */
export async function identitiesOf({ account }: RehearsedProject): Promise<Identities> {
  const secrets = account.machines().map(async ({ id, name }) => {
    const result = await account.machine(id)?.run(["cat", "/etc/cdktf-mesos/secrets/joined"]);
    return [name, result?.stdout.trim() ?? ""] as const;
  });
  return {
    machines: account.machines().map(({ id, name }) => `${name} ${id}`),
    tasks: await runningTasks(account),
    secrets: Object.fromEntries(await Promise.all(secrets)),
  };
}

/** Expects the exit code 0, and otherwise shows the end of the output. */
export function expectSuccess({ code, output }: CommandRun): void {
  expect({ code, tail: code === 0 ? "" : output.slice(-4000) }).toEqual({ code: 0, tail: "" });
}

/** Adds a task to the user's copy of the app that leaves everything to the defaults. */
function addOwnTask(project: string): void {
  const file = join(project, "main.ts");
  const code = readFileSync(file, "utf8");
  const task =
    'new MesosTask(sockShop, "Own", { cluster: sockShop.node.findChild("Cluster") as never, taskName: "own", ' +
    'image: "redis:6.0.17-alpine" });';
  const changed = code
    .replace('import { App } from "cdktf";', '$&\nimport { MesosTask } from "./lib";')
    .replace("sockShop.addDependency(mesos);", `$&\n${task}`);
  expect(changed).toMatch(/import \{ MesosTask \}[^]*new MesosTask\(/);
  writeFileSync(file, changed);
}
