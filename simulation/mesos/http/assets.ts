import * as fs from "node:fs";
import * as path from "node:path";
import { type ApiResponse, NOT_FOUND } from "./response";

/** Default of the flag `webui_dir` in the package of Mesos. */
export const WEBUI_DIR = "/usr/local/share/mesos/webui";

/** Whether a master answers a URL from the folder of its web UI. Every master does, whether it leads or not, and without a password. */
export function isAsset(url: string): boolean {
  return url.startsWith("/assets/");
}

/**
 * A file of the web UI. Like libprocess, this follows links and lists no folders, and leaks a file descriptor each time it
 * serves an empty file.
 *
 * @param locate gives the path at which this process reads a file of the master's machine
 * @see https://github.com/apache/mesos/blob/1.11.0/3rdparty/libprocess/src/process.cpp `ProcessBase::consume(HttpEvent&&)`
 * @see https://github.com/apache/mesos/blob/1.11.0/3rdparty/libprocess/src/http_proxy.cpp `HttpProxy::process`
 */
export function assetResponse(url: string, locate: (file: string) => string = (file) => file): ApiResponse {
  const { pathname } = new URL(url, "http://master");
  try {
    const descriptor = fs.openSync(locate(path.posix.join(WEBUI_DIR, pathname)), "r");
    // A folder leaks one too: reading it fails.
    const body = fs.readFileSync(descriptor);
    if (body.length > 0) fs.closeSync(descriptor);
    return { status: 200, body };
  } catch {
    return NOT_FOUND;
  }
}
