import { readFileSync } from "node:fs";
import { join } from "node:path";
import { COMMANDS } from "../../../machines/launcher/commands";
import { installLauncher } from "../../../machines/launcher/commands/install/install-launcher";
import { pathsOf } from "../../../machines/runtime/model/paths";
import type { Finished } from "../../../machines/runtime/system/ports";
import { TestHost } from "../support/test-host";

export const ROOT = "/opt/cdktf-mesos/launcher";
export const UNITS = "/etc/systemd/system";
export const LINKS = `${UNITS}/multi-user.target.wants`;
export const UPLOAD = "/home/admin/upload";

const TEMPLATES = ["lib/mesos-launcher.service", "lib/count-failures", "lib/api", "lib/relay"];
const NAMES = ["status", "stop-service", "install-launcher"];

/** A master with an uploaded launcher, and as much of systemd as an installation uses. */
export class Master extends TestHost {
  /** The programs that were run, each with its arguments. */
  public readonly calls: string[] = [];
  /** The states of the loaded units. */
  public readonly units = new Map<string, string>();
  /** Answers a call in the place of the program. */
  public instead: (call: string) => Partial<Finished> | undefined = () => undefined;

  constructor() {
    super();
    this.files.remove(ROOT);
    for (const folder of [LINKS, "/run"]) this.files.makeFolder(folder, 0o755);
    for (const file of ["launcher.js", "etc/master"]) this.files.put(`${UPLOAD}/${file}`, `new ${file}`);
    for (const file of [...TEMPLATES, "bin/fetch-secrets"])
      this.files.put(
        `${UPLOAD}/${file}`,
        readFileSync(join(__dirname, "../../../machines/scripts/launcher", file), "utf8"),
      );
    this.processes.run = async (program, args) => {
      const call = [program, ...args].join(" ");
      this.calls.push(call);
      const answer = this.instead(call) ?? (program === "systemctl" ? this.systemctl(args) : {});
      return { code: 0, stdout: "", stderr: "", ...answer };
    };
  }

  /** Runs the uploaded launcher's installation. */
  public installLauncher() {
    const command = installLauncher(() =>
      Object.fromEntries(Object.entries(COMMANDS).filter(([name]) => NAMES.includes(name))),
    );
    const fromUpload: typeof command = {
      ...command,
      run: (context, args) => command.run({ ...context, paths: pathsOf(UPLOAD) }, args),
    };
    return this.run("install-launcher", fromUpload, [ROOT, "3", "/usr/bin/node"]);
  }

  /** All files outside the upload. */
  public installed(): Record<string, string> {
    return Object.fromEntries([...this.files.texts].filter(([path]) => !path.startsWith(UPLOAD)));
  }

  private systemctl(args: readonly string[]): object {
    const [verb, ...units] = args.filter((word) => !word.startsWith("--"));
    for (const unit of units) {
      if (verb === "enable") this.files.put(`${LINKS}/${unit}`, "");
      if (verb === "disable") this.files.remove(`${LINKS}/${unit}`);
      if (verb === "restart") this.units.set(unit, "active");
      if (verb === "disable") this.units.delete(unit);
    }
    return {};
  }
}
