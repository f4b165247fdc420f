import * as fs from "node:fs";
import type { ServerResponse } from "node:http";
import type { May } from "./acls";

/** The `--external_log_file` of a master or an agent. Like Mesos, it is served only if it existed when the program started. */
export class LogFile {
  private readonly file?: string;

  constructor(
    private readonly role: "master" | "slave",
    file: string | undefined,
  ) {
    if (file !== undefined && fs.existsSync(file)) this.file = file;
  }

  /** Whether a request is for its download. */
  public isRequested({ pathname, searchParams }: URL): boolean {
    return pathname === "/files/download" && searchParams.get("path") === `/${this.role}/log`;
  }

  /** Answers such a request. */
  public send(response: ServerResponse, may: May): void {
    if (this.file === undefined || !fs.existsSync(this.file)) response.writeHead(404).end();
    else if (may("access_mesos_logs")) response.writeHead(200).end(fs.readFileSync(this.file));
    else response.writeHead(403).end();
  }
}
