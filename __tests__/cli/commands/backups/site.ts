/** A host with the volume `db`, its service and a job. The commands, restic and the script `volume-data` are real; ssh and the launcher are not. */
import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { SEAL, tagsOfNext } from "../../../../machines/protocol/backup-format";
import { eventually, type Run, type Running, Sandbox, shipped } from "../../../rootfs/sandbox";
import { apiScript } from "../../../support/fake-launcher";
import { createQuickRepository, PASSWORD } from "../../../support/quick-repository";
import { Moments } from "./moments";

const PROGRAM = join(__dirname, "../../../../tools/bin/cdktf-mesos.js");
const LAUNCHER = "opt/cdktf-mesos/launcher";

/**
 * One process, like the real client, which notes the step of each call. As with sshd, the command has a session and a pipe of its own, and
 * outlives its client.
 */
const SSH = `line=\${*: -1}
[[ $line =~ volume-data[^a-z]+([a-z-]+) ]]; echo "\${BASH_REMATCH[1]:-other}" >>~/steps
[[ ! -e ~/hold-call ]] || moment call
for place in /etc /opt /var/lib; do line=\${line//$place\\/cdktf-mesos/$HOME$place/cdktf-mesos}; done
exec perl -e '$| = 1; open REMOTE, "-|", @ARGV;
  while ($size = sysread REMOTE, $_, 1 << 16) {
    print;
    if (($sent += $size) >= 256_000) { $sent -= 256_000; system "moment", "send" }
  }
  close REMOTE; exit($? & 127 ? 255 : $? >> 8)' env -u RESTIC_PASSWORD setsid sh -c "$line"`;

const SUDO =
  '[[ $1 != -n ]] || shift; [[ $4 != volume-data ]] || exec bash ~/volume-data "${@:5}"; exec "$@"';

/** Whose data the volume has: the name that `fill` has got, `none`, or `damaged`. */
export type Content = string;

export class Site extends Sandbox {
  public readonly folder = this.path("home/db");
  public readonly repository = this.path("repository");
  public readonly moments = new Moments(this);
  /** A process of the service, which a backup pauses. */
  private readonly task = spawn("sleep", ["600"], {
    env: { PATH: process.env.PATH, MESOS_EXECUTOR_ID: this.directory },
    stdio: "ignore",
  });
  private readonly digests = new Map<string, Content>();
  protected readonly variables = { RESTIC_PASSWORD: PASSWORD, RESTIC_CACHE_DIR: this.path("cache") };

  constructor() {
    super();
    createQuickRepository(this.repository);
    this.program("bin/ssh", SSH);
    this.program("bin/sudo", SUDO);
    const script = fs.readFileSync(shipped("machines/scripts/backups/bin/volume-data"), "utf8");
    this.write(
      "volume-data",
      Moments.addTo(script.replace(/=(?=\/(?:opt|run|var)\/)/g, `=${this.directory}`)),
    );
    this.program(
      "opt/cdktf-mesos/bin/volumes",
      "[[ -d ~/home/db/data ]] && echo db ok 0 0 ok 1000 || echo db no-data",
    );
    this.write("opt/cdktf-mesos/lib/node.sh", "node_settings() { NODE_ADDRESS=agent; }");
    const executors = [{ id: this.directory, tasks: [{ resources: { "volume-db": 1 } }] }];
    this.write(
      "opt/cdktf-mesos/lib/services.sh",
      `mesos_get() { [[ -e ~/stopped-postgres ]] || echo '${JSON.stringify({ frameworks: [{ executors }] })}'; }`,
    );
    this.write("etc/cdktf-mesos/node.env", 'CLUSTER_NAME="home"\n');
    this.launcherScript("stop", ": >~/stopped-$1");
    this.launcherScript("start", "rm -f ~/stopped-$1");
    this.launcherScript("jobs", `echo '[{"job": "import", "volumes": [{"name": "db"}]}]'`);
    this.launcherScript("wait-service", "true");
    const variables = Object.entries({ RESTIC_REPOSITORY: this.repository, RESTIC_PASSWORD: PASSWORD });
    const command = {
      arguments: ["/bin/back-up-volume", this.folder, "volume-db", "nightly"],
      environment: { variables: variables.map(([name, value]) => ({ name, value })) },
    };
    this.write(`${LAUNCHER}/jobs/nightly.json`, JSON.stringify(command));
    this.launcherScript(
      "api",
      apiScript(`
      status*) echo '[{"service": "postgres", "task": "p", "volumes": [{"name": "db"}]}]' ;;
      backup-jobs*) jq -cs . ~/${LAUNCHER}/jobs/*.json ;;
      await-service*) echo wait-service >>~/steps; ~/${LAUNCHER}/bin/wait-service >/dev/null && echo '{"outcome":"running"}' ;;
      "stop "* | "start "* | jobs*) echo "$request" >>~/steps; ~/${LAUNCHER}/bin/$request "$name" ;;`),
    );
    this.write("home/db/filled", "");
    this.write("steps", "");
    this.write("command", 'cd; exec "$@"');
  }

  public program(path: string, body: string): void {
    this.write(path, `#!/bin/bash\n${body}\n`, 0o755);
  }

  /** Replaces a script of the launcher, or one that answers a request. */
  public launcherScript(name: string, body: string): void {
    this.program(`${LAUNCHER}/bin/${name}`, body);
  }

  /** Gives the volume new data: many small files that end with zeros, as the pages of a database do, and a large one. */
  public fill(name: Content, volume = "db"): void {
    const data = `home/${volume}/data`;
    this.lose(volume);
    for (let number = 0; number < 60; number++)
      this.write(`${data}/${number % 4}/${number}`, `${name} ${number}`.padEnd(8704, "\0"));
    this.write(`${data}/rows`, `${name}\n`.repeat(200_000));
    this.digests.set(digestOf(this.path(data)), name);
  }

  public lose(volume = "db"): void {
    fs.rmSync(this.path("home", volume, "data"), { recursive: true, force: true });
  }

  /** @param folder relative to that of the volume */
  public content(folder = "data"): Content {
    const path = join(this.folder, folder);
    return fs.existsSync(path) ? (this.digests.get(digestOf(path)) ?? "damaged") : "none";
  }

  public has(name: string): boolean {
    return fs.existsSync(this.path(name));
  }

  /** Those of the service, the job and the service's process that do not run. */
  public stopped(): string[] {
    const isPaused = /^State:\tT/m.test(fs.readFileSync(`/proc/${this.task.pid}/status`, "utf8"));
    return ["postgres", "import"]
      .filter((name) => this.has(`stopped-${name}`))
      .concat(isPaused ? "process" : []);
  }

  /** The step of each call of ssh so far. */
  public steps(): string[] {
    return this.read("steps").split("\n").slice(0, -1);
  }

  /** Starts a command of `cdktf-mesos` in a process group of its own, as a shell does. */
  public type(line: string): Running {
    const volumes = [
      { cluster: "home", name: "db", host: "one", folder: this.folder, resource: "volume-db" },
    ];
    const SITE = JSON.stringify({ name: "home", masters: ["one"], agents: [], volumes });
    const words = line.split(" ").concat(line.startsWith("backup") ? [] : "--auto-approve");
    const node = [process.execPath, "--require", join(__dirname, "without-terraform.js"), PROGRAM];
    return this.start(this.path("command"), [...node, ...words], { ...this.variables, SITE });
  }

  /** Runs a command, and returns its output. @throws Error with that output, if it fails */
  public async succeed(line: string): Promise<string> {
    const run = await this.type(line).ended;
    if (run.code !== 0) throw new Error(`${line} has exited with ${run.code}:\n${outputOf(run)}`);
    return outputOf(run);
  }

  /** Runs a line of bash that may use restic, and returns its output. */
  public shell(line: string): string {
    const env = {
      ...this.variables,
      PATH: process.env.PATH,
      HOME: this.directory,
      RESTIC_REPOSITORY: this.repository,
    };
    return execFileSync("bash", ["-ec", line], { cwd: this.directory, env, encoding: "utf8", stdio: "pipe" });
  }

  /** Stores the data as earlier releases did, and returns the id. @param filter a command that changes the archive */
  public storeUnsealed(filter = "cat", options = ""): string {
    const restic = `restic backup --json --quiet --stdin --stdin-filename db.tar --host home ${options}`;
    const printed = this.shell(`tar --sort=name -cC home/db/data . | ${filter} | ${restic}`);
    return /"snapshot_id":"(\w{8})/.exec(printed)?.[1] ?? "";
  }

  /** Stores the data as `backup` does, but faster. */
  public storeSealed(): string {
    return this.storeUnsealed(`{ cat; printf '${SEAL}'; }`, `--tag ${tagsOfNext([], Date.now()).join()}`);
  }

  /** The ids of all processes that the commands of this site have started, on either side of ssh. */
  public processes(): number[] {
    return fs.readdirSync("/proc").flatMap((pid) => {
      try {
        const isOwn =
          /^\d+$/.test(pid) &&
          fs.readFileSync(`/proc/${pid}/environ`, "latin1").split("\0").includes(`HOME=${this.directory}`);
        return isOwn ? Number(pid) : [];
      } catch {
        return [];
      }
    });
  }

  /** Waits until the processes that a killed command has left have ended by themselves. */
  public settled(): Promise<void> {
    // One look can miss a process that starts while another ends.
    return eventually(() => this.processes().length + this.processes().length === 0);
  }

  public override remove(): void {
    for (const pid of this.processes()) signal(pid, "SIGKILL");
    this.task.kill("SIGKILL");
    super.remove();
  }
}

export function outputOf({ stdout, stderr }: Run): string {
  return `${stderr}${stdout}`;
}

/** Sends a signal to a process that may have ended. */
export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // it has
  }
}

function digestOf(folder: string): string {
  const hash = createHash("sha256");
  for (const name of (fs.readdirSync(folder, { recursive: true }) as string[]).sort()) {
    const path = join(folder, name);
    // Old data keeps its identity among its files.
    if (folder.includes("data.before-") && name.startsWith(".cdktf-mesos-")) continue;
    hash.update(`${name}\0`).update(fs.statSync(path).isFile() ? fs.readFileSync(path) : "");
  }
  return hash.digest("hex");
}
