/** Tasks read uploaded entries with mode 640 or 750 through ACLs. The agent's `grant-access` sets them for the paths in a list. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import type { UploadEntry } from "../../../../lib/contracts/upload-format";

const { O_APPEND, O_CREAT, O_NOFOLLOW, O_NONBLOCK, O_WRONLY } = fs.constants;

const LIST = ".group-only";

/** That list. It is a part of the volume's data, so that a restore brings back both. */
export class GroupOnly {
  constructor(
    private readonly data: string,
    private readonly program = "/opt/cdktf-mesos/images/bin/grant-access",
  ) {}

  /** Lists an entry if only its group may read it. */
  public admit(entry: UploadEntry): UploadEntry {
    if (entry.isGroupOnly !== true) return { ...entry, isGroupOnly: false };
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
    if (fs.existsSync(this.program)) execFileSync(this.program, ["--read", this.data], { env: {} });
  }
}
