import { type ChildProcess, spawn, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const LIB = join(__dirname, "../../lib");
const PATHS = /\/(?:opt|etc|run|var\/lib)\/(?:cdktf-mesos|mesos-route)/g;

/** A measured process has a session of its own, like a service of a real machine. */
export const AS_SERVICE: SpawnOptions = { detached: true, stdio: ["ignore", "ignore", "inherit"] };

/** All units of a master together ask for a new view as soon as the last one is too old. */
export const UNITS = 'exec {never}<> <(:); while :; do view_refresh; read -r -t 1 -u "$never" || true; done';

/** Linux counts processor time in hundredths of a second, on every architecture that Mesos has. */
const TICKS_PER_SEC = 100;

/** The seconds of processor time that a process and its ended children have used. */
export function processorSec({ pid }: { readonly pid?: number }): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /, "")
    .split(" ");
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SEC;
}

/** A folder with the scripts of the launcher and the router, which keep all their files in it. */
export class ScriptedMachine {
  /** @param masters the addresses of all masters, its own first */
  constructor(
    private readonly folder: string,
    masters: readonly string[],
  ) {
    const scripts = this.path("opt/cdktf-mesos");
    cpSync(join(LIB, "mesos/launcher"), join(scripts, "launcher"), { recursive: true });
    cpSync(join(LIB, "mesos/routes/node"), join(scripts, "router"), { recursive: true });
    for (const name of readdirSync(scripts, { recursive: true, encoding: "utf8" })) {
      const file = join(scripts, name);
      if (statSync(file).isFile())
        writeFileSync(file, readFileSync(file, "utf8").replace(PATHS, `${folder}$&`));
    }
    this.write("opt/cdktf-mesos/launcher/etc/master", `zk://${masters.join(":2181,")}:2181/mesos`);
    this.write("etc/cdktf-mesos/facts.env", `NODE_ADDRESS="${masters[0]}"\n`);
    this.write("etc/cdktf-mesos/secrets/curl", "");
    this.write("etc/cdktf-mesos/router/secret", "bench\n");
    this.write("etc/cdktf-mesos/router/settings.json", '{"behindHttps":false}');
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  write(name: string, content: string | Buffer): void {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), content);
  }

  /** Starts commands that have the functions of the launcher and the router. */
  start(commands: string): ChildProcess {
    return spawn("bash", ["-c", this.script(commands)], AS_SERVICE);
  }

  /** Runs such commands, and returns their output. */
  async run(commands: string): Promise<string> {
    const child = spawn("bash", ["-c", this.script(commands)], {
      ...AS_SERVICE,
      stdio: ["ignore", "pipe", 2],
    });
    const [output, [code]] = await Promise.all([child.stdout?.toArray(), once(child, "close")]);
    if (code !== 0) throw new Error(`${commands} exited with ${code}`);
    return output?.join("") ?? "";
  }

  /** The seconds of processor time that such commands take. */
  async cost(commands: string): Promise<number> {
    const times = await this.run(`TIMEFORMAT='%U %S'; { time { ${commands}; } >/dev/null 2>&3; } 3>&2 2>&1`);
    return times.split(" ").reduce((sum, seconds) => sum + Number(seconds), 0);
  }

  private script(commands: string): string {
    return `set -euo pipefail
      export LC_ALL=C.UTF-8
      source '${this.path("opt/cdktf-mesos/launcher/lib/launcher.sh")}'
      launcher_load periods mesos agents view decide turn routes
      source "$ROUTER_ROOT/lib/certificates.sh"
      source "$ROUTER_ROOT/lib/configuration.sh"
      ${commands}`;
  }
}
