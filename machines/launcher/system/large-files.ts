/** Files that are too large to hold in memory, such as the layers of images. */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { dirname } from "node:path";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { ifPresent } from "../../../lib/contracts/existence";
import { parseCurlSettings, usesTls } from "../../runtime/system/curl-settings";
import { sendToMesos } from "../../runtime/system/mesos-http";
import { nodeDisk } from "../../runtime/system/node-disk";
import type { Host } from "../../runtime/system/ports";

const DOWNLOAD_MS = 3600_000;
const SILENT_MS = 60_000;
/**
 * With TLS, Mesos hands libevent a file in one piece, whose length OpenSSL takes as an `int`. Of a larger file it sends only the headers,
 * and it serves no ranges.
 */
const MAX_TLS_BYTES = 2 ** 31 - 1;

export interface LargeFiles {
  /** Writes standard input to a file. */
  saveInput(path: string): Promise<void>;
  /** Writes what a master serves to a file. The result is false unless all of it has come. */
  download(host: Host, endpoint: string, urlPath: string, path: string): Promise<boolean>;
  /** The size of the largest file that the masters can serve, or undefined if there is no limit. */
  maxServedBytes(host: Host): number | undefined;
  /** The SHA-256 of the content of a gzip file, or undefined if that is damaged. */
  unpackedHash(path: string): Promise<string | undefined>;
  /** Afterwards, the file outlasts a loss of power. */
  rename(from: string, to: string): void;
  /** Sets the time of a file's last change, in seconds since 1970. */
  touch(path: string, time: number): void;
  /** The free space on a folder's disk, without that which only root may use. */
  freeMiB(folder: string): number;
  /** Undefined if there is no such file. */
  stat(path: string): { readonly bytes: number; readonly changedAt: number } | undefined;
}

function save(source: Readable, path: string): Promise<void> {
  // The stream would create the file later, perhaps after a failure has been cleaned up.
  return pipeline(source, fs.createWriteStream(path, { fd: fs.openSync(path, "w", 0o600) }));
}

/** @param input returns standard input, which Node opens only when it is used */
export function nodeLargeFiles(input: () => Readable = () => process.stdin): LargeFiles {
  return {
    saveInput: async (path) => save(input(), path),
    download,
    maxServedBytes: ({ files, paths }) =>
      usesTls(parseCurlSettings(files.read(`${paths.secrets}/curl`))) ? MAX_TLS_BYTES : undefined,
    unpackedHash(path) {
      const hash = createHash("sha256");
      return pipeline(fs.createReadStream(path), createGunzip(), hash).then(
        () => hash.digest("hex"),
        () => undefined,
      );
    },
    rename(from, to) {
      nodeDisk.sync(from);
      nodeDisk.rename(from, to);
      nodeDisk.sync(dirname(to));
    },
    touch: (path, time) => fs.utimesSync(path, time, time),
    freeMiB(folder) {
      const { bavail, bsize } = fs.statfsSync(folder);
      return Math.floor((bavail * bsize) / 2 ** 20);
    },
    stat(path) {
      const stats = ifPresent(() => fs.statSync(path));
      return stats && { bytes: stats.size, changedAt: stats.mtimeMs / 1000 };
    },
  };
}

function download(host: Host, endpoint: string, urlPath: string, path: string): Promise<boolean> {
  return new Promise((done) => {
    const sent = sendToMesos(host, { endpoint, path: urlPath, as: "operator" });
    const finish = (isWhole: boolean): void => {
      clearTimeout(timer);
      sent.destroy();
      done(isWhole);
    };
    const timer = setTimeout(finish, DOWNLOAD_MS, false);
    sent.setTimeout(SILENT_MS, () => finish(false));
    sent.on("error", () => finish(false));
    sent.on("response", (response) => {
      if (response.statusCode !== 200) return finish(false);
      save(response, path).then(
        () => finish(true),
        () => finish(false),
      );
    });
  });
}
