import type { RunEnding, RunEvent } from "../../../protocol/requests/run-once";
import { parseJson, type TaskInfo } from "../../../runtime/model/definition";
import { ownLines } from "../../../runtime/model/executor-lines";
import { hostOf } from "../../../runtime/model/mesos-json";
import { NO_LEADER } from "../../../runtime/model/view";
import type { RunningProcess } from "../../../runtime/system/ports";
import { type Status, SUBMITTED, SUBSCRIBED } from "../../daemon/execute-output";
import { startExecute } from "../../daemon/mesos-execute";
import { needsText } from "../../model/capacity";
import { type Context, Failure } from "../command";
import { SandboxFile, type Stream, STREAMS } from "../reports/sandbox";

const POLL_SEC = 0.25;
/** How long a busy agent may take to hand over the last output. */
const OUTPUT_SEC = 30;
/** After this time without a container, the user is told why that may be. */
const SLOW_SEC = 15;
/** Less than Mesos returns at once. */
const PART_BYTES = 60_000;

interface Listener {
  emit(event: RunEvent): void;
  /** It looks for no more offers. */
  submitted(): void;
}

/** A task that lives as long as its `mesos-execute`: no launcher takes its framework over. */
export class SingleRun {
  private readonly definition: TaskInfo;
  private readonly file: string;
  private readonly process: RunningProcess;
  private readonly began: number;
  private readonly offsets = { stdout: 0, stderr: 0 };
  private lastLines: string[] = [];
  private framework?: string;
  private subscribedAt?: number;
  private agent?: string;
  private endpoint?: string;
  private status?: Status;
  private hasStarted = false;
  private hasExited = false;

  constructor(
    private readonly context: Context,
    json: string,
    private readonly to: Listener,
  ) {
    const definition = parseJson<TaskInfo | null>(json);
    if (!definition || !/^\w[\w.-]*$/.test(definition.task_id?.value ?? ""))
      throw new Failure("the task needs an id");
    this.definition = definition;
    this.began = context.clock.elapsed();
    // Outside the launcher's folders: it ends each `mesos-execute` of those that it finds at its start.
    this.file = `${context.paths.run}-once/${this.id}.json`;
    // By ZooKeeper, so that it follows a new leader.
    const master = `file://${context.paths.root}/etc/master`;
    this.process = startExecute(
      context,
      { json, file: this.file, master, isCheckpointed: false },
      {
        line: (text) => this.read(text),
        update: (status) => {
          this.status = status;
          this.hasStarted ||= status.state === "TASK_RUNNING";
        },
        ended: () => (this.hasExited = true),
      },
    );
  }

  /** Reports the output, or where the container is held, until the task ends. Nothing of it is left then. */
  public async follow(isHeld: boolean, limitSec = Infinity): Promise<RunEnding> {
    const show = isHeld ? this.announcer() : () => this.showOutput(false);
    try {
      while (!this.hasExited && this.seconds < limitSec) {
        if (this.agent === undefined) this.requireProgress();
        else await show();
        if (!(await this.context.pause(POLL_SEC))) return { kind: "cancelled" };
      }
      this.to.submitted();
      if (!isHeld) await this.showRest();
      const { state, reason, message } = this.status ?? { message: this.lastLines.join("\n") };
      const seconds = Math.round(this.seconds);
      return { kind: "ended", task: this.id, seconds, hasRun: this.hasRun, state, reason, message };
    } finally {
      await this.cleanUp();
    }
  }

  private get id(): string {
    return this.definition.task_id.value;
  }

  private get seconds(): number {
    return this.context.clock.elapsed() - this.began;
  }

  private get hasRun(): boolean {
    const state = this.status?.state;
    return (
      state === "TASK_FINISHED" || (this.hasStarted && (state === "TASK_FAILED" || state === "TASK_KILLED"))
    );
  }

  private read(line: string): void {
    this.lastLines = [...this.lastLines.slice(-4), line];
    const [framework, agent] = [SUBSCRIBED.exec(line)?.[1], SUBMITTED.exec(line)?.[1]];
    if (framework !== undefined) {
      this.framework = framework;
      this.subscribedAt ??= this.seconds;
      this.context.files.remove(this.file);
    } else if (agent !== undefined) {
      this.agent = agent;
      this.to.submitted();
    }
  }

  /** `mesos-execute` would look for a master or an offer forever, and no service could start meanwhile. */
  private requireProgress(): void {
    const { MASTER_SEC, OFFER_SEC } = this.context.periods;
    if (this.subscribedAt === undefined) {
      if (this.seconds >= MASTER_SEC) throw new Failure(`${NO_LEADER}; see: npx cdktf-mesos status`);
    } else if (this.seconds - this.subscribedAt >= OFFER_SEC) {
      throw new Failure(
        `no agent has capacity for ${needsText(this.definition.resources)}; try again, or with run, ask for less with --cpus and --memory`,
      );
    }
  }

  private announcer(): () => Promise<void> {
    let said: "slow" | "held" | undefined;
    return async () => {
      if (said === "held") return;
      const endpoint = this.status?.state === "TASK_RUNNING" ? await this.agentEndpoint() : undefined;
      if (endpoint !== undefined && this.framework !== undefined) {
        this.to.emit({ kind: "held", framework: this.framework, agent: hostOf(endpoint) });
        said = "held";
      } else if (said === undefined && this.seconds > SLOW_SEC) {
        this.context.log("waiting for the container; its agent may be pulling the image");
        said = "slow";
      }
    };
  }

  private async agentEndpoint(): Promise<string | undefined> {
    // No service has an empty name, so this view comes without tasks.
    this.endpoint ??= (await this.context.launcher.view(1, "")).agents.find(
      ({ id }) => id === this.agent,
    )?.endpoint;
    return this.endpoint;
  }

  private async showRest(): Promise<void> {
    const deadline = this.seconds + OUTPUT_SEC;
    while (!(await this.showOutput(true)) && this.hasRun) {
      if (this.seconds >= deadline || !(await this.context.pause(1)))
        return this.context.log(
          "the command has ended, but its agent does not answer, so output may be missing",
        );
    }
  }

  /** @returns whether the agent has served both outputs */
  private async showOutput(isLast: boolean): Promise<boolean> {
    const { framework, agent } = this;
    const endpoint = agent === undefined ? undefined : await this.agentEndpoint();
    if (endpoint === undefined || framework === undefined || agent === undefined) return false;
    let isServed = true;
    for (const stream of STREAMS) {
      const file = new SandboxFile(this.context.mesos, endpoint, { task: this.id, framework, agent }, stream);
      if (!(await this.showStream(file, stream, isLast))) isServed = false;
    }
    return isServed;
  }

  private async showStream(file: SandboxFile, stream: Stream, isLast: boolean): Promise<boolean> {
    const size = await file.size();
    while (size !== undefined && this.offsets[stream] < size) {
      let length = Math.min(PART_BYTES, size - this.offsets[stream]);
      let text = await file.part(this.offsets[stream], length);
      if (text === undefined) return false;
      // A part that ends within a line may cut a character in two, so that line is read again.
      if (!text.endsWith("\n") && (!isLast || length === PART_BYTES)) {
        const lines = text.slice(0, text.lastIndexOf("\n") + 1);
        if (lines === "" && length < PART_BYTES) break;
        if (lines !== "" && Buffer.byteLength(lines) < length)
          [text, length] = [lines, Buffer.byteLength(lines)];
      }
      this.offsets[stream] += length;
      const own = stream === "stdout" ? text : ownLines(text.split("\n")).join("\n");
      if (own !== "") this.to.emit({ kind: stream, text: own });
      if (!(await this.context.pause(0))) break;
    }
    return size !== undefined;
  }

  /** Mesos ends a framework when its process exits. If that process had lost the master, nothing else would end it. */
  private async cleanUp(): Promise<void> {
    const { files, launcher, mesos } = this.context;
    if (!this.hasExited) this.process.kill();
    this.to.submitted();
    files.remove(this.file);
    if (this.framework === undefined || this.hasRun) return;
    const { leader } = await launcher.view(0, "");
    if (leader !== undefined) await mesos.tearDown(leader.endpoint, this.framework);
  }
}
