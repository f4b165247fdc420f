// Every cluster reads the scripts of machines and packs them: up to a sixth of the time of a test that
// synthesizes one. No test changes the repository, so each test file does this work once.
import { join } from "node:path";

type Rootfs = typeof import("../../lib/machine/rootfs");
type Tar = typeof import("../../lib/machine/tar");

const REPOSITORY = join(__dirname, "../../");

function remembered<Value>(known: Map<string, Value>, key: string, make: () => Value): Value {
  if (!known.has(key)) known.set(key, make());
  return known.get(key) as Value;
}

jest.mock("../../lib/machine/rootfs", (): Rootfs => {
  const real = jest.requireActual<Rootfs>("../../lib/machine/rootfs");
  const known = new Map<string, ReturnType<Rootfs["rootfsFiles"]>>();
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
  const known = new Map<string, Buffer>();
  return {
    ...real,
    tarGzip: (files, gzip) =>
      Buffer.from(remembered(known, JSON.stringify([files, gzip?.name]), () => real.tarGzip(files, gzip))),
  };
});
