// Every cluster reads the scripts of machines and packs them, and every task gets a hash that is slow on purpose: a third of the time of
// a test that synthesizes one. No test changes the repository, so each worker does this work once.
import { hash } from "node:crypto";
import { join } from "node:path";

type Rootfs = typeof import("../../lib/machine/rootfs");
type Tar = typeof import("../../lib/machine/tar");
type ShortHash = typeof import("../../lib/contracts/short-hash");

declare const workerMemory: Map<string, unknown>;

const REPOSITORY = join(__dirname, "../../");

function remembered<Value>(known: Map<string, unknown>, key: string, make: () => Value): Value {
  if (!known.has(key)) known.set(key, make());
  return known.get(key) as Value;
}

jest.mock("../../lib/machine/rootfs", (): Rootfs => {
  const real = jest.requireActual<Rootfs>("../../lib/machine/rootfs");
  // Arrays would keep the sandbox of their file alive.
  const known = new Map<string, unknown>();
  return {
    ...real,
    rootfsFiles: (directory) =>
      directory.startsWith(REPOSITORY)
        ? [...remembered(known, directory, () => real.rootfsFiles(directory))]
        : real.rootfsFiles(directory),
  };
});

jest.mock("../../lib/machine/tar", (): Tar => {
  const real = jest.requireActual<Tar>("../../lib/machine/tar");
  return {
    ...real,
    tarGzip: (files, gzip) => {
      const key = `tar ${hash("sha1", JSON.stringify([files, gzip?.name]))}`;
      return Buffer.from(remembered(workerMemory, key, () => real.tarGzip(files, gzip)));
    },
  };
});

jest.mock("../../lib/contracts/short-hash", (): ShortHash => {
  const real = jest.requireActual<ShortHash>("../../lib/contracts/short-hash");
  return {
    shortHash: (content, salt) =>
      remembered(workerMemory, `hash ${hash("sha1", content)} ${salt}`, () => real.shortHash(content, salt)),
  };
});
