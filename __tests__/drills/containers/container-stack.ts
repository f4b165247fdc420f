import { randomBytes } from "node:crypto";
import { settingEnvName } from "../../../lib/app/settings/schema";
import type { Lab, LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import { requireText } from "../require-text";
import { LabCluster } from "../lab-cluster";
import type { RunOptions } from "../harness";
import { request } from "../routes/request";
import { sockShop, trySockShop } from "../sock-shop-command";
import { PostgresSession } from "../volumes/postgres-session";
import { type Declared, PID_FILE, PORTS, SECRET_VARIABLE } from "./declared";

/** The stack of `main.ts` in a lab. */
export class ContainerStack {
  public readonly cluster: LabCluster;
  /** The content of the secret file. */
  public readonly secret = randomBytes(15).toString("hex");
  public declared: Declared = { version: "1", database: "postgres", stopsSlowly: false };
  private readonly env: Record<string, string>;

  constructor(
    public readonly project: SimulatedProject<Lab>,
    private readonly options: RunOptions,
  ) {
    this.cluster = new LabCluster(project.account);
    this.env = {
      [settingEnvName("masterCount")]: String(options.masters),
      [settingEnvName("agentCount")]: String(options.agents),
      [`TF_VAR_${SECRET_VARIABLE}`]: this.secret,
    };
    useProgram(project, "containers");
  }

  /** The agent with the volumes. */
  public get agent(): LabMachine {
    return this.cluster.agents[0] as LabMachine;
  }

  /**
   * Deploys it with these changes.
   *
   * @throws Error with the end of the output, if that fails
   */
  public async deploy(changed: Partial<Declared> = {}): Promise<void> {
    this.declared = { ...this.declared, ...changed };
    changeContext(this.project, { labContainers: this.declared });
    await cdktf(this.project, ["deploy", ...MESOS_STACK], this.env);
    await this.cluster.remember();
  }

  /** Returns the output of a deploy with these changes, which must fail. */
  public async failedDeploy(changed: Partial<Declared>): Promise<string> {
    changeContext(this.project, { labContainers: { ...this.declared, ...changed } });
    const { code, output } = await this.project.cdktf(["deploy", ...MESOS_STACK], { env: this.env });
    if (code === 0) throw new Error("the deploy must fail, got exit code 0");
    return output;
  }

  /** Destroys it. */
  public destroy(): Promise<string> {
    return cdktf(this.project, ["destroy", ...MESOS_STACK, SKIP_SYNTH], this.env);
  }

  /**
   * Runs the command `sock-shop`, and returns its output.
   *
   * @throws Error with the end of that output, if it fails
   */
  public sockShop(...args: string[]): Promise<string> {
    return sockShop(this.project, args, { env: this.env });
  }

  /** Runs a Bash script in a task with the command `exec`, and returns its output and errors, also if it fails. */
  public async exec(task: string, script: string): Promise<string> {
    const args = ["exec", task, "--", "bash", "-c", `exec 2>&1; ${script}`];
    return (await trySockShop(this.project, args, { env: this.env })).output.trim();
  }

  /** Kills the main process of a task with nginx or Redis, and waits until a new replica serves. */
  public async kill(task: string): Promise<void> {
    const before = await this.cluster.taskOf(task);
    const output = await this.exec(task, `kill -KILL "$(<${PID_FILE})"`);
    await within(120, task, async () => {
      if ((await this.cluster.taskOf(task)).framework === before.framework)
        throw new Error(`it must start again after the kill, which printed ${JSON.stringify(output)}`);
    });
    await this.cluster.untilServing();
  }

  /**
   * Requests a path of the task `web` once, through the last agent's router.
   *
   * @throws Error unless a complete answer comes, with this status
   */
  public async get(path: string, status = 200): Promise<string> {
    const connect = () => (this.cluster.agents.at(-1) as LabMachine).connect(80);
    const reply = await request(`http://web.example.com${path}`, { connect, timeoutMs: 60_000 });
    if (reply.status !== status)
      throw new Error(`${path} must have the status ${status}, got ${reply.status}`);
    return reply.body.trim();
  }

  /** Waits until a path of the task `web` has this content. */
  public untilServed(path: string, wanted: string): Promise<void> {
    return within(60, path, async () => requireText("the answer", await this.get(path), wanted));
  }

  /** Logs in to PostgreSQL at its published port. */
  public openSession(): Promise<PostgresSession> {
    return within(60, "PostgreSQL", async () =>
      PostgresSession.open(await this.agent.connect(PORTS.postgres)),
    );
  }

  /** Prints a detail of an event. */
  public print(line: string): void {
    this.options.print(`        ${line}`);
  }
}
