import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { FilledMount, FillRequest } from "../../lib/contracts/fill-request";
import type { LaunchInfo } from "../../machines/agent/start/launch-info";
import { type ContainerStart, START_VARIABLE } from "../../lib/contracts/container-spec";
import { IMAGE_VARIABLE, type ImageSettings } from "../../lib/contracts/image-settings";
import { NODE_JS } from "../../lib/contracts/file-paths";
import { programText } from "../../lib/machine/programs";
import { shipped } from "./sandbox";

export const IS_ROOT = process.getuid?.() === 0;

/** The options of `unshare` for a container that changes nothing on this computer. */
export const NAMESPACES = [...(IS_ROOT ? [] : ["--map-root-user"]), "--mount", "--uts", "--net"];

/**
 * Puts an agent's programs into `opt/cdktf-mesos` of a folder, and the links of `--launcher_dir` into the folder itself.
 *
 * @returns the path by which Mesos calls our `mesos-containerizer`
 */
export function installPrograms(folder: string): string {
  const [opt, wrapper] = [join(folder, "opt/cdktf-mesos"), join(folder, "mesos-containerizer")];
  fs.cpSync(shipped("machines/rootfs/agent/opt/cdktf-mesos"), opt, { recursive: true });
  fs.writeFileSync(join(opt, "lib/start.js"), programText("start"));
  const script = join(opt, "images/bin/mesos-containerizer");
  fs.writeFileSync(script, fs.readFileSync(script, "utf8").replace(NODE_JS, process.execPath));
  fs.symlinkSync(script, wrapper);
  return wrapper;
}

/** Mounts what Mesos would: a new copy of the image, and the folder "mounted" as a volume at /run/data, if there is one. It also runs any file "prepare". */
const EXECUTOR = `set -e
mount -t tmpfs tmpfs /run
if [[ -e config ]]; then install -D config /run/mesos/containers/one/config; fi
mount --bind "$1" "$1"
if [[ -e mounted ]]; then mount --bind mounted "$1/run/data"; fi
cd sandbox
if [[ -e ../prepare ]]; then source ../prepare; fi
exec "\${@:2}"`;

export interface Start {
  /** Without one, the task is of another framework. */
  readonly spec?: ContainerStart;
  readonly image?: ImageSettings;
  /** Those of the definition. */
  readonly variables?: Readonly<Record<string, string>>;
  readonly info?: Partial<LaunchInfo>;
}

/** The agent's real programs prepare a container from the folder `image`. A script of the test takes the place of Mesos' own program. */
export class TestContainer {
  public readonly directory = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-container-")));
  /** The root of the last container. */
  public readonly root = this.path("provisioner/containers/one/rootfs");
  private readonly wrapper = installPrograms(this.path("agent"));

  constructor(...folders: string[]) {
    for (const name of ["image", "sandbox", ...folders]) fs.mkdirSync(this.path(name), { recursive: true });
  }

  public path(name: string): string {
    return join(this.directory, name);
  }

  public read(name: string): string {
    return fs.readFileSync(this.path(name), "utf8");
  }

  public write(name: string, content: string | Buffer = "", mode = 0o644): void {
    fs.mkdirSync(dirname(this.path(name)), { recursive: true });
    fs.writeFileSync(this.path(name), content, { mode });
  }

  /** @param script runs in the container's root, with the test's folder in `$top`, and the launch info in `$info` */
  public start({ spec, image = {}, variables, info }: Start, script = "") {
    const start = `top='${this.directory}' info=$MESOS_CONTAINERIZER_LAUNCH_INFO; cd '${this.root}'`;
    this.write("agent/real/mesos-containerizer", `#!/bin/bash\nset -e\n${start}\n${script}\n`, 0o755);
    fs.rmSync(this.root, { recursive: true, force: true });
    fs.mkdirSync(dirname(this.root), { recursive: true });
    spawnSync("cp", ["--archive", this.path("image"), this.root]);
    const own = { ...variables, ...(spec && { [START_VARIABLE]: JSON.stringify(spec) }) };
    const all = Object.entries({ [IMAGE_VARIABLE]: JSON.stringify(image), ...own });
    const launch: LaunchInfo = {
      rootfs: this.root,
      command: { shell: false, value: "/app", arguments: ["/app"] },
      environment: { variables: all.map(([name, value]) => ({ name, type: "VALUE", value })) },
      ...info,
    };
    // The variables are only for the wrapper.
    const call = ["env", ...Object.entries(own).map(([name, value]) => `${name}=${value}`), this.wrapper];
    const words = [this.root, ...call, "launch", `--launch_info=${JSON.stringify(launch)}`, "--more"];
    const { status, stdout, stderr } = spawnSync(
      "unshare",
      [...NAMESPACES, "bash", "--norc", "-c", EXECUTOR, "executor", ...words],
      { cwd: this.directory, env: { PATH: process.env.PATH }, encoding: "utf8" },
    );
    return { status, stdout, stderr };
  }

  /** The launch info that Mesos' own program gets. */
  public started(start: Start): LaunchInfo {
    const { status, stdout, stderr } = this.start(start, 'echo "$info"');
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    return JSON.parse(stdout) as LaunchInfo;
  }

  public remove(): void {
    fs.rmSync(this.directory, { recursive: true });
  }
}

export const printed = (stdout: string) => ({ status: 0, stdout, stderr: "" });

/** A line of shell that fills volumes in the current folder, with the agent's program in `start.js` there. */
export function fillCommand(followsLinks: boolean, ...mounts: FilledMount[]): string {
  const request: FillRequest = { image: "web", followsLinks, mounts };
  return `'${process.execPath}' start.js fill-volumes '${JSON.stringify(request)}'`;
}
