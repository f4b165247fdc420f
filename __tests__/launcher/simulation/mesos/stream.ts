import type { SchedulerEvent } from "../../../../launcher/model/mesos-json";
import type { SubscriptionListener } from "../../../../launcher/system/ports";
import type { Process } from "../world/machine";
import { Channel } from "../world/network";

/** The connection of a scheduler to a master. If either machine is lost, the other side hears nothing. */
export class Stream {
  /** Set by the master: called when it notices that the scheduler is gone. */
  public onClosed?: () => void;
  private isOpen = true;
  private readonly up: Channel;
  private readonly down: Channel;

  constructor(
    public readonly client: Process,
    private readonly server: Process,
    private readonly listener: SubscriptionListener,
  ) {
    this.up = new Channel(client.machine, server.machine);
    this.down = new Channel(server.machine, client.machine);
    client.atExit.add(this.close);
    server.atExit.add(this.end);
  }

  public toMaster(action: () => void): void {
    this.up.send(() => this.server.run(action));
  }

  /** A machine that has rebooted answers with a reset. */
  public toScheduler(action: () => void): void {
    this.down.send(() => {
      if (this.client.isAlive) this.client.run(() => this.isOpen && action());
      else this.server.run(() => this.onClosed?.());
    });
  }

  public send(event: SchedulerEvent): void {
    this.toScheduler(() => this.listener.event(event));
  }

  /** The scheduler closes it. */
  public readonly close = (): void => {
    this.isOpen = false;
    this.client.atExit.delete(this.close);
    this.toMaster(() => this.onClosed?.());
  };

  /** The master closes it. */
  public readonly end = (): void => {
    this.onClosed = undefined;
    this.server.atExit.delete(this.end);
    this.toScheduler(() => {
      this.close();
      this.listener.closed();
    });
  };
}
