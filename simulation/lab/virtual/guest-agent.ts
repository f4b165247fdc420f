import * as fs from "node:fs";
import { createInterface } from "node:readline";
import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { parsed } from "../../../lib/contracts/attempt";
import { COMMAND_ENV, type LabCommandResult, type MachineAccess } from "../machine-access";

/** The line that `init` prints at each boot. */
const BOOTED = "lab: the kernel has booted";

/** How often a request that has no answer yet looks whether the machine still runs. */
const LOOK_MS = 500;
/** The longest pause between two polls of whether a command has ended. */
const LONGEST_PAUSE_MS = 1000;

interface GuestResponse {
  readonly id?: number;
  readonly return?: Readonly<Record<string, unknown>>;
  readonly error?: { readonly desc: string };
}

/**
 * The way into a virtual machine: qemu's guest agent, at a serial port.
 *
 * @see https://www.qemu.org/docs/master/interop/qemu-ga-ref.html
 */
export class GuestAgent implements MachineAccess {
  private readonly waiting = new Map<number | undefined, (response: GuestResponse) => void>();
  private readonly bootsBefore: number;
  private lastId = 0;

  /** @param consoleLog file with the console output of all its boots */
  constructor(
    private readonly port: Duplex,
    private readonly consoleLog: string,
  ) {
    this.bootsBefore = this.countBoots();
    // a power cut breaks the connection
    const lines = createInterface({ input: port }).on("error", () => port.destroy());
    lines.on("line", (line) => this.take(line));
  }

  public boot(): number | undefined {
    const boots = this.countBoots();
    return this.port.readable && boots > this.bootsBefore ? boots : undefined;
  }

  /** A machine that still boots runs the command when its agent has started. */
  public async run(argv: readonly string[]): Promise<LabCommandResult> {
    const boot = this.boot();
    const variables = Object.entries(COMMAND_ENV).map(([name, value]) => `${name}=${value}`);
    const command = { path: "/usr/bin/env", arg: ["-i", ...variables, ...argv], "capture-output": true };
    try {
      // A request that a machine gets while it shuts down waits for the next boot. That must not be a command.
      await this.request(boot, "guest-ping", {});
      const { pid } = await this.request(boot, "guest-exec", command);
      for (let pauseMs = 20; ; pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS)) {
        await sleep(pauseMs);
        const status = await this.request(boot, "guest-exec-status", { pid });
        if (status.exited === true) return resultOf(status);
      }
    } catch (error) {
      return { code: undefined, stdout: "", stderr: (error as Error).message };
    }
  }

  public async read(name: string): Promise<string | undefined> {
    const { code, stdout } = await this.run(["cat", name]);
    return code === 0 ? stdout : undefined;
  }

  public async shutDown(): Promise<void> {
    await this.run(["systemctl", "poweroff"]);
  }

  /** @throws Error when the agent refuses the request, or that boot has ended */
  private async request(
    boot: number | undefined,
    execute: string,
    args: object,
  ): Promise<Record<string, unknown>> {
    const id = ++this.lastId;
    let look: NodeJS.Timeout | undefined;
    const response = await new Promise<GuestResponse>((resolve) => {
      this.waiting.set(id, resolve);
      this.port.write(`${JSON.stringify({ id, execute, arguments: args })}\n`);
      look = setInterval(() => {
        if (this.boot() !== boot || !this.port.readable)
          resolve({ error: { desc: "the machine has shut down" } });
      }, LOOK_MS);
    });
    clearInterval(look);
    this.waiting.delete(id);
    if (response.error !== undefined) throw new Error(response.error.desc);
    return response.return ?? {};
  }

  /** A reboot may cut an answer off. The next one then continues its line. */
  private take(line: string): void {
    const response = parsed<GuestResponse>(line.slice(Math.max(line.lastIndexOf('{"return":'), 0)));
    if (response !== undefined) this.waiting.get(response.id)?.(response);
  }

  private countBoots(): number {
    const output = fs.existsSync(this.consoleLog) ? fs.readFileSync(this.consoleLog, "latin1") : "";
    return output.split(BOOTED).length - 1;
  }
}

function resultOf(status: Record<string, unknown>): LabCommandResult {
  const text = (key: string) => Buffer.from((status[key] as string | undefined) ?? "", "base64").toString();
  return { code: status.exitcode as number | undefined, stdout: text("out-data"), stderr: text("err-data") };
}
