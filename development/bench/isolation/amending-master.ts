import { once } from "node:events";
import type { Policy } from "../../../machines/launcher/protection/policies";
import { WEAVE_SECRET } from "../../kernel-agent/loopback-feed";
import { LauncherMachine, SCRIPTS } from "../launcher/launchers";

/** A master to which deploys send policies. */
export class AmendingMaster extends LauncherMachine {
  /** Writes the secret of the feed and the files that `amend-services` would. */
  preset(policies: ReadonlyMap<string, Policy>, more: object = {}): void {
    this.write("etc/cdktf-mesos/secrets/weave", WEAVE_SECRET);
    for (const [name, policy] of policies)
      this.write(`${SCRIPTS}/tasks/${name}.amendment`, `${JSON.stringify({ policy, ...more })}\n`);
  }

  /** Sends all policies, as a deploy does. Returns when the command began, in milliseconds since 1970. */
  async amend(policies: ReadonlyMap<string, Policy>): Promise<number> {
    const lines = [...policies].map(([name, policy]) => `${name} ${JSON.stringify({ policy })}\n`);
    this.write("upload", lines.join(""));
    const began = Date.now();
    await this.command("amend-services", this.path("upload"));
    return began;
  }

  protected async command(...args: string[]): Promise<void> {
    const [code] = (await once(
      this.start(process.execPath, [`${this.root}/launcher.js`, ...args]),
      "exit",
    )) as [number];
    if (code !== 0) throw new Error(`${args[0]} exited with ${code}: ${this.log}`);
  }
}
