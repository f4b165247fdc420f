import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { launcherFolder } from "../../../lib/mesos/launcher-folder";
import { MachineFolder } from "../machine-folder";
import { AS_SERVICE } from "../measured-process";

const PATHS = /\/(?:opt|etc|run|var\/lib)\/(?:cdktf-mesos|mesos-route)/g;
const [LAUNCHER, ROUTER] = ["opt/cdktf-mesos/launcher", "opt/cdktf-mesos/router"];

/** A folder with the launcher and the router, which keep all their files in it. */
export class RoutedMachine extends MachineFolder {
  /** @param masters the addresses of all masters, its own first */
  constructor(folder: string, masters: readonly string[]) {
    super(folder);
    cpSync(launcherFolder(), this.path(LAUNCHER), { recursive: true });
    cpSync(join(__dirname, "../../../lib/mesos/routes/node"), this.path(ROUTER), { recursive: true });
    for (const name of readdirSync(this.path(ROUTER), { recursive: true, encoding: "utf8" })) {
      const file = this.path(`${ROUTER}/${name}`);
      if (statSync(file).isFile())
        writeFileSync(file, readFileSync(file, "utf8").replace(PATHS, `${folder}$&`));
    }
    this.write(`${LAUNCHER}/etc/master`, `zk://${masters.join(":2181,")}:2181/mesos`);
    this.write("etc/cdktf-mesos/facts.env", `NODE_ADDRESS="${masters[0]}"\n`);
    this.write("etc/cdktf-mesos/secrets/curl", "");
    this.write("etc/cdktf-mesos/router/secret", "bench\n");
    this.write("etc/cdktf-mesos/router/settings.json", '{"behindHttps":false}');
  }

  /** Starts the launcher's process, with the options of its unit. */
  startLauncher(): ChildProcess {
    const unit = this.read(`${LAUNCHER}/lib/mesos-launcher.service`);
    const args = /^ExecStart=\S+ (.+)$/m.exec(unit)?.[1]?.split(" ") ?? [];
    return spawn(
      process.execPath,
      args.map((word) => word.replace("@LAUNCHER_ROOT@", this.path(LAUNCHER))),
      { ...AS_SERVICE, env: { ...process.env, CDKTF_MESOS_SYSTEM_FOLDER: this.folder } },
    );
  }

  /** Starts commands that have the functions of the router. */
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
      for library in router certificates configuration; do source '${this.path(ROUTER)}'/lib/$library.sh; done
      ${commands}`;
  }
}
