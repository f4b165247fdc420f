import * as fs from "node:fs";
import * as path from "node:path";

/** Disk space for the provider, in bytes. */
const NEEDED = 1.5e9;

/** How often progress is shown, in milliseconds. */
const INTERVAL_MS = 3000;

/** Beginning of the names that Terraform gives to providers while it downloads them. */
const PREFIX = "terraform-provider";

/**
 * Prints what Terraform will download, if it has not done so yet.
 *
 * @param folder in which it keeps providers, created if it is missing
 * @param free bytes that are free there
 * @throws Error that names the fix, if that is too little
 */
export function announceDownload(
  folder: string,
  print: (line: string) => void,
  free: () => number = () => freeSpace(folder),
): void {
  fs.mkdirSync(folder, { recursive: true });
  if (fs.readdirSync(folder).length > 0) return;
  if (free() < NEEDED) {
    throw new Error(
      `rehearsal: the real AWS provider needs 1.5 GB of disk space, got ${(free() / 1e9).toFixed(1)} GB at ${folder}; ` +
        "free some, or set XDG_CACHE_HOME to a folder on another disk",
    );
  }
  print(
    "The first time, terraform init gets the AWS provider from Terraform's registry, or from a mirror in your settings: " +
      `up to 300 MB to download, 1.3 GB in ${folder}`,
  );
}

function freeSpace(folder: string): number {
  const { bavail, bsize } = fs.statfsSync(folder);
  return bavail * bsize;
}

/**
 * Prints how much Terraform has downloaded, because it shows no progress itself.
 *
 * @param options.temporary folder for temporary files of Terraform
 * @returns a function that ends it
 */
export function watchDownloads({
  temporary,
  print,
}: {
  readonly temporary: string;
  readonly print: (line: string) => void;
}): () => void {
  let shown = 0;
  const timer = setInterval(() => {
    const megabytes = Math.floor(downloadedTo(temporary) / 1e6);
    if (megabytes > shown) print(`downloading providers: ${megabytes} MB so far`);
    shown = megabytes;
  }, INTERVAL_MS);
  timer.unref();
  return () => clearInterval(timer);
}

function downloadedTo(folder: string): number {
  const names = fs.existsSync(folder) ? fs.readdirSync(folder) : [];
  return names
    .filter((name) => name.startsWith(PREFIX))
    .map((name) => fs.statSync(path.join(folder, name), { throwIfNoEntry: false })?.size ?? 0)
    .reduce((sum, size) => sum + size, 0);
}
