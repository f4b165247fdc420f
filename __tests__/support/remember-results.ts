// Every cluster packs the scripts of machines, and every task gets a hash that is slow on purpose. Each worker does this work once.
import { hash } from "node:crypto";

type Tar = typeof import("../../lib/machine/tar");
type ShortHash = typeof import("../../lib/contracts/short-hash");

declare const workerMemory: Map<string, unknown>;

function remembered<Value>(key: string, make: () => Value): Value {
  if (!workerMemory.has(key)) workerMemory.set(key, make());
  return workerMemory.get(key) as Value;
}

jest.mock("../../lib/machine/tar", (): Tar => {
  const real = jest.requireActual<Tar>("../../lib/machine/tar");
  return {
    ...real,
    tarGzip: (files, gzip) => {
      const key = `tar ${hash("sha1", JSON.stringify([files, gzip?.name]))}`;
      return Buffer.from(remembered(key, () => real.tarGzip(files, gzip)));
    },
  };
});

jest.mock("../../lib/contracts/short-hash", (): ShortHash => {
  const real = jest.requireActual<ShortHash>("../../lib/contracts/short-hash");
  return {
    shortHash: (content, salt) =>
      remembered(`hash ${hash("sha1", content)} ${salt}`, () => real.shortHash(content, salt)),
  };
});
