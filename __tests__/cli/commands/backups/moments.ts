/** Holds an operation in the middle of its work, so that a fault lands there however busy the computer is. */
import { readlinkSync, rmSync } from "node:fs";
import type { Sandbox } from "../../../rootfs/sandbox";

/**
 * `pack` and `unpack` have a moment for each 250 KiB that tar handles, and `send` for each 250 KiB that leave the agent. `switch` has one
 * before each command of the script that swaps the folders, and `call` before each ssh. In a `pull`, both tars have moments.
 */
const PHASES = ["pack", "send", "unpack", "switch", "call"] as const;
export type Phase = (typeof PHASES)[number];

/** The program `moment PHASE`. The size of the file `hold-PHASE` counts the moments that are to pass. */
const MOMENT = `#!/usr/bin/perl
($hold, $held) = ("$ENV{HOME}/hold-$ARGV[0]", "$ENV{HOME}/held");
if (-s $hold) { truncate $hold, (-s _) - 1 }
elsif (unlink $hold) { symlink "$$ " . getppid, $held; select undef, undef, undef, 0.005 while -l $held }
`;

/** The bash that gives the script `volume-data` its moments. Unless a test waits for one, it changes nothing. */
const HOOKS = `for phase in pack unpack; do
  [[ -e ~/hold-$phase && $phase/$1 == @(pack/copy|pack/stream*|unpack/unpack|unpack/fetch|*/pull) ]] || continue
  export TAR_OPTIONS="--checkpoint=25 --checkpoint-action='exec=exec moment $phase'"
done
if [[ -e ~/hold-switch && $1 == switch?(-all) ]]; then
  set -T
  trap '[[ \${FUNCNAME:-} != @(switch?(_all)|settle|link_records) ]] || moment switch' DEBUG
fi
`;

export class Moments {
  constructor(private readonly sandbox: Sandbox) {
    sandbox.write("bin/moment", MOMENT, 0o755);
  }

  /** Adds the moments to the text of the script `volume-data`. */
  public static addTo(script: string): string {
    return `${HOOKS}${script}`;
  }

  /** Holds the next process in a phase, once it has passed this many moments. */
  public holdAfter(phase: Phase, count: number): void {
    this.sandbox.write(`hold-${phase}`, ".".repeat(count));
  }

  /** The process that is held, and its child that holds it. */
  public get held(): { readonly pid: number; readonly holder: number } | undefined {
    try {
      const [holder = 0, pid = 0] = readlinkSync(this.sandbox.path("held")).split(" ").map(Number);
      return { pid, holder };
    } catch {
      return undefined;
    }
  }

  public release(): void {
    for (const name of [...PHASES.map((phase) => `hold-${phase}`), "held"])
      rmSync(this.sandbox.path(name), { force: true });
  }
}
