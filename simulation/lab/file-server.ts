import * as fs from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import * as path from "node:path";
import { decoded, isRegistryRequest, sendFile, serveRegistry } from "../mesos/registry/registry-server";

/**
 * Serves the files of the host that a request names. A folder `v2` in them acts as an image registry.
 *
 * @param sites folder by host name
 */
export function serveFiles(
  sites: Readonly<Record<string, string>>,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const host = request.headers.host ?? "";
  const site = fileFor(sites, host, "/");
  if (isRegistryRequest(request) && site !== undefined) return serveRegistry(site, request, response);
  const file = fileFor(sites, host, request.url ?? "/");
  const stat = file === undefined ? undefined : fs.statSync(file, { throwIfNoEntry: false });
  if (file === undefined || !stat?.isFile()) {
    response.writeHead(404, { "content-type": "text/plain" }).end("the lab has no such file\n");
    return;
  }
  sendFile(file, stat.size, request, response);
}

/**
 * The file that a request asks for.
 *
 * @returns undefined if the host is unknown or the path is malformed
 */
export function fileFor(
  sites: Readonly<Record<string, string>>,
  host: string,
  url: string,
): string | undefined {
  const site = sites[host.replace(/:\d+$/, "")];
  const name = decoded(url.replace(/[?#].*/, ""));
  if (site === undefined || name === undefined || name.includes("\0")) return undefined;
  // normalized as an absolute path, it cannot climb above the site
  return path.join(site, path.posix.normalize(`/${name}`));
}
