import type { ClusterEvent, Message } from "../../../../simulation/mesos/cluster-event";
import type { Process } from "../world/machine";
import { Channel } from "../world/network";
import type { Master } from "./master";

/** The connection of a scheduler to a master. If either machine is lost, the other side hears nothing. */
export class Stream {
  /** Set by the master: its number in the model. */
  public number = -1;
  /** Set by the master: called when it notices that the scheduler is gone. */
  public onClosed?: () => void;
  private isOpen = true;
  private readonly up: Channel;
  private readonly down: Channel;

  constructor(
    public readonly client: Process,
    private readonly master: Master,
    private readonly hear: (message: Message) => void,
    private readonly hearBeat?: () => void,
  ) {
    this.up = new Channel(client.machine, master.machine);
    this.down = new Channel(master.machine, client.machine);
    client.atExit.add(this.close);
    master.process.atExit.add(this.end);
  }

  public toMaster(action: () => void): void {
    this.up.send(() => this.master.process.run(action));
  }

  /** The master ignores a call once it has closed the connection. */
  public call(event: ClusterEvent): void {
    this.toMaster(() => this.onClosed && this.master.happen(event));
  }

  public send(message: Message): void {
    if (message.kind !== "closed") this.toScheduler(() => this.hear(message));
    if (message.kind === "closed" || message.kind === "error") this.end();
  }

  public beat(): void {
    this.toScheduler(() => this.hearBeat?.());
  }

  /** The scheduler closes it. */
  public readonly close = (): void => {
    this.isOpen = false;
    this.client.atExit.delete(this.close);
    this.toMaster(() => this.onClosed?.());
  };

  /** The master closes it, or dies. */
  public readonly end = (): void => {
    const orderly = this.master.isAlive;
    this.onClosed = undefined;
    this.master.process.atExit.delete(this.end);
    this.toScheduler(() => {
      this.close();
      this.hear({ kind: "closed", orderly });
    });
  };

  /** A machine that has rebooted answers with a reset. */
  private toScheduler(action: () => void): void {
    this.down.send(() => {
      if (this.client.isAlive) this.client.run(() => this.isOpen && action());
      else this.master.process.run(() => this.onClosed?.());
    });
  }
}
