/** The files of a recorded machine as a root of their own, in which the migration's scripts see no file, process or network of this computer. */
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { RecordedMachine } from "../../fixtures/releases";

const SCRIPTS = join(__dirname, "../../../cli/migration/bin");

/** These commands succeed, and do nothing. */
const IDLE = ["systemctl", "sync", "nft"];

/** `with_programs ROOT` lends this computer's programs to a root, for reading. */
const WITH_PROGRAMS = `with_programs() {
  local name
  for name in usr bin sbin lib lib64 etc/alternatives; do
    if [[ -L /$name ]]; then
      cp --no-dereference --update "/$name" "$1/$name"
    elif [[ -d /$name ]]; then
      mkdir -p "$1/$name" && mount --rbind -o ro "/$name" "$1/$name"
    fi
  done
}`;

const ENTER = `${WITH_PROGRAMS}
export -f with_programs
mount --bind . . && cd "$PWD"
with_programs .
[[ ! -w usr ]] # or a script could delete programs of this computer
mount --rbind /dev dev
mount -t proc proc proc
exec chroot . bash -euo pipefail -c "$0"`;

export class OldMachine {
  private readonly root = fs.mkdtempSync(join(tmpdir(), "old-machine-"));

  constructor({ files = {}, links = {}, omitted = [] }: Partial<RecordedMachine> = {}) {
    for (const folder of [
      "dev",
      "proc",
      "run",
      "tmp",
      "opt/cdktf-mesos",
      "etc/cdktf-mesos",
      "var/lib/cdktf-mesos",
    ])
      fs.mkdirSync(join(this.root, folder), { recursive: true });
    for (const path of omitted) this.write(path, "left out");
    for (const [path, text] of Object.entries(files)) this.write(path, text);
    for (const [path, target] of Object.entries(links)) fs.symlinkSync(target, this.place(path));
    for (const name of IDLE) this.write(`/commands/${name}`, "#!/bin/sh\n", 0o755);
    fs.cpSync(SCRIPTS, join(this.root, "commands"), { recursive: true });
  }

  /** Runs lines of bash as root, with the scripts on PATH. All their processes end with them. */
  public run(lines: string): { status: number | null; stdout: string; stderr: string } {
    const namespaces = ["--map-root-user", "--mount", "--net", "--pid", "--fork", "--kill-child"];
    const { status, stdout, stderr } = spawnSync("unshare", [...namespaces, "bash", "-ec", ENTER, lines], {
      cwd: this.root,
      env: { PATH: "/commands:/usr/sbin:/usr/bin:/sbin:/bin" },
      stdio: ["ignore", "pipe", "pipe"],
      encoding: "utf8",
    });
    return { status, stdout, stderr };
  }

  /** Whether it has a file, a folder or a link at this path. */
  public has(path: string): boolean {
    return fs.lstatSync(join(this.root, path), { throwIfNoEntry: false }) !== undefined;
  }

  public remove(): void {
    fs.rmSync(this.root, { recursive: true });
  }

  private write(path: string, text: string, mode = 0o644): void {
    fs.writeFileSync(this.place(path), text, { mode });
  }

  private place(path: string): string {
    fs.mkdirSync(dirname(join(this.root, path)), { recursive: true });
    return join(this.root, path);
  }
}
