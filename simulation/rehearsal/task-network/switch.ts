import { execFile } from "node:child_process";
import * as path from "node:path";
import { promisify } from "node:util";
import type { NamespaceMode } from "../../aws/account/namespace";
import { Holder } from "../../aws/account/namespace-holder";

/** A network namespace that takes the place of Weave's tunnels. It has a bridge for each cluster, with a link to each of its agents. */
export class Switch {
  /** @throws Error when its namespaces cannot be made */
  public static async start(mode: NamespaceMode): Promise<Switch> {
    const script = path.join(__dirname, "switch.sh");
    const holder = await Holder.start({
      name: "the tasks' network",
      unshare: mode.unshare,
      script,
      args: [],
    });
    return new Switch(holder, mode);
  }

  private links = 0;

  private constructor(
    private readonly holder: Holder,
    private readonly mode: NamespaceMode,
  ) {}

  /** Start of a command line that runs in its network, as its root. Without root, links reach only namespaces that were made there. */
  public get entrance(): readonly string[] {
    return ["nsenter", "--target", String(this.holder.pid), ...this.mode.network, "--"];
  }

  /** Returns the name of a new bridge. */
  public addBridge(): Promise<string> {
    return this.add("type bridge");
  }

  /** Links a bridge to the network of a process, in which the link is called `datapath`. Returns its name here. */
  public plug(bridge: string, pid: number): Promise<string> {
    return this.add(`master ${bridge} type veth peer name datapath netns ${pid}`);
  }

  /** Removes a link, unless it has gone with the network at its other end. */
  public async unplug(link: string): Promise<void> {
    await this.ip(`link delete ${link}`).catch(() => undefined);
  }

  public close(): Promise<void> {
    return this.holder.end();
  }

  private async add(settings: string): Promise<string> {
    const name = `link${++this.links}`;
    await this.ip(`link add ${name} up ${settings}`).catch(({ stderr }: { stderr: string }) => {
      throw new Error(
        `rehearsal: the tasks' network needs the kernel modules bridge and veth, got ${JSON.stringify(stderr.trim())}`,
      );
    });
    return name;
  }

  private ip(command: string): Promise<unknown> {
    const [program = "", ...args] = this.entrance;
    return promisify(execFile)(program, [...args, "ip", ...command.split(" ")]);
  }
}
