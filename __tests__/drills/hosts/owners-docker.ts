import { readFileSync } from "node:fs";
import { join } from "node:path";
import { changedLines } from "../changed-lines";
import type { PlainHost } from "./boot-hosts";
import { bash } from "../lab-cluster";

const SCRIPT = readFileSync(join(__dirname, "owners-docker.sh"), "utf8");

/** Lines about what a node adds, with Weave's guard against unencrypted packets. The router of earlier releases also has rules for its ports on Docker's bridge. */
const OURS =
  /weave|^-A OUTPUT ! -p esp .* --mark 0x20000\/0x20000 |^-A INPUT .*-i docker0 .*--dport (53|678[34]) /i;

/** Lines that a boot changes: times, and the rule that the owner has not saved. */
const OF_BOOT = /^started |203\.0\.113\.0/;

/** A Docker with a container, an image, a volume, a network and a firewall rule of the host's owner. */
export class OwnersDocker {
  /**
   * Puts these into the Docker of a host.
   *
   * @param other address of a machine whose SSH server the container can reach
   */
  public static async use(host: PlainHost, other: string, { install = false } = {}): Promise<OwnersDocker> {
    if (install) await asOwner(host, "install");
    await asOwner(host, "use");
    return new OwnersDocker(host, other, without(OURS, await describe(host)));
  }

  private constructor(
    private readonly host: PlainHost,
    private readonly other: string,
    private before: readonly string[],
  ) {}

  /** @throws Error if anything differs besides the additions of a node, or the container has no network */
  public async isSame(): Promise<void> {
    await this.expect(this.before, without(OURS, await describe(this.host)));
  }

  /** @throws Error if anything differs, or is left of the node */
  public async isAlone(): Promise<void> {
    await this.expect(this.before, await describe(this.host));
  }

  /** @throws Error if more differs than a boot changes. Docker writes its rules in any order then. */
  public async isSameAfterBoot(): Promise<void> {
    const now = without(OURS, await describe(this.host));
    await this.expect(without(OF_BOOT, this.before).sort(), without(OF_BOOT, now).sort());
    this.before = now;
  }

  private async expect(before: readonly string[], now: readonly string[]): Promise<void> {
    if (before.join("\n") !== now.join("\n")) {
      const lines = changedLines(before, now).join("\n") || "another order of its rules";
      throw new Error(`the Docker of ${this.host.host} must be as it was, got:\n${lines}`);
    }
    await asOwner(this.host, "reach", this.other, "22");
  }
}

async function describe(host: PlainHost): Promise<string[]> {
  return (await asOwner(host, "describe")).split("\n");
}

function without(pattern: RegExp, lines: readonly string[]): string[] {
  return lines.filter((line) => !pattern.test(line));
}

async function asOwner({ host, machine }: PlainHost, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await bash(machine, SCRIPT, ...args);
  if (code !== 0)
    throw new Error(`"${args.join(" ")}" of Docker's owner must succeed on ${host}, got: ${stderr}`);
  return stdout;
}
