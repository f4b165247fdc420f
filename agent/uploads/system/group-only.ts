/** Tasks read uploaded entries with mode 640 or 750 through ACLs. The agent's `grant-access` sets them for the paths in a list. */
import { execFileSync } from "child_process";
import * as fs from "fs";
import type { UploadEntry } from "../../../lib/contracts/upload-format";

const { O_APPEND, O_CREAT, O_NOFOLLOW, O_NONBLOCK, O_WRONLY } = fs.constants;

const LIST = ".group-only";

/** That list. It is a part of the volume's data, so that a restore brings back both. */
export class GroupOnly {
  /** Undefined on a machine without the program. */
  private readonly knowsList?: boolean;

  constructor(
    private readonly data: string,
    private readonly program = "/opt/cdktf-mesos/images/bin/grant-access",
  ) {
    if (fs.existsSync(program)) this.knowsList = fs.readFileSync(program, "utf8").includes(LIST);
  }

  /** Lists an entry, and returns it as it must be created. On an agent of an earlier release, tasks can only read what everyone can. */
  public admit(entry: UploadEntry): UploadEntry {
    if (entry.isGroupOnly !== true || this.knowsList === false) return { ...entry, isGroupOnly: false };
    const list = fs.openSync(
      `${this.data}/${LIST}`,
      O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_NONBLOCK,
      0o600,
    );
    fs.writeFileSync(list, `/${entry.path}\0`);
    fs.closeSync(list);
    return entry;
  }

  /** Lets the tasks that already run read the new files. */
  public grant(): void {
    if (this.knowsList === true) execFileSync(this.program, ["--read", this.data], { env: {} });
  }
}
