import { gzipSync } from "node:zlib";

import type { ImageReader, Installed, PackageReader } from "../../../../client/cluster/artifacts/inspector";
import { makeLock } from "../../../../client/cluster/artifacts/make-lock";
import { ARTIFACT_LOCK_CHARACTERS } from "../../../../lib/contracts/artifact-lock";
import { type AptRoute, type ArtifactRoutes, CODENAMES } from "../../../../lib/contracts/artifact-route";
import { sha256 } from "../../../../lib/contracts/hash";
import { artifactRoutes } from "../../../../lib/machine/setup/machine-artifacts";
import { testStack } from "../../../support/stacks";

const KEY = { keyUrl: "https://own.example/key", keyFingerprint: "A".repeat(40) };
const repository = (url: string): AptRoute => ({ kind: "apt", package: "mesos", version: "9* 7*", url });
const [OWN, COPY] = [repository("https://own.example"), repository("https://copy.example")];
const SIGNED = { ...OWN, ...KEY, url: "http://own.example" };
const FILE = { kind: "download", url: "https://copy.example/mesos.deb", codename: "noble" } as const;
const ROUTES: ArtifactRoutes = {
  mesos: [SIGNED, OWN, COPY, FILE],
  weaveImages: ["first:1", "second:2"].map((image) => ({ kind: "image", image })),
  zooKeeper: [{ kind: "distribution", package: "zookeeper" }],
  node: [],
};

const NOTHING: Installed = { source: "", pin: "", identity: "", failures: "" };
const WEAVE: Installed = {
  ...NOTHING,
  source: "image first:1",
  pin: "first:1@sha256:11",
  identity: "programs",
};
const UNSIGNED: Installed = { ...NOTHING, failures: "apt http://own.example mesos (another key)" };
const BY_KEY: Installed = {
  ...NOTHING,
  source: "apt http://own.example mesos",
  pin: "http://own.example/signed.deb 5151",
  identity: "9.ubuntu2404",
};

/** Fake repositories and registries, which record each download. */
class Sources implements PackageReader, ImageReader {
  public readonly downloads: string[] = [];
  public readonly files = new Map<string, { version: string; sha256: string }>();
  public readonly images = new Map<string, string>();
  public readonly lists = new Map<string, string>();

  /** Adds a package to a repository, and returns its pin. Its content depends only on its version and system. */
  public publish({ url, package: name }: AptRoute, codename: string, version: string) {
    const root = url.endsWith("/") ? url : `${url}/${codename}/`;
    const [index, file] = [
      `${root}dists/${codename}/main/binary-amd64/Packages.gz`,
      `pool/main/a/${name}/${name}_${version}_${codename}.deb`,
    ];
    const sum = sha256(version + codename);
    const entry = `Package: ${name}\nVersion: ${version}\nFilename: ${file}\nSHA256: ${sum}\n\n`;
    this.lists.set(index, (this.lists.get(index) ?? "") + entry);
    this.files.set(root + file, { version, sha256: sum });
    return { url: root + file, sha256: sum, codename };
  }

  public async indexes(urls: readonly string[]): ReturnType<PackageReader["indexes"]> {
    return new Map(
      urls.flatMap((url) => (this.lists.has(url) ? [[url, gzipSync(this.lists.get(url) ?? "")]] : [])),
    );
  }

  public async package(url: string): ReturnType<PackageReader["package"]> {
    this.downloads.push(url);
    return this.files.get(url) ?? { failure: "404" };
  }

  public async image(image: string): ReturnType<ImageReader["image"]> {
    this.downloads.push(image);
    const identity = this.images.get(image);
    return identity === undefined ? { failure: "404" } : { digest: "sha256:22", identity };
  }
}

let sources: Sources;
beforeEach(() => void (sources = new Sources()));

function lockOf(
  mesos: Installed,
  { codename = "noble", weaveImages = WEAVE, routes = {} as Partial<ArtifactRoutes>, hasFolder = false } = {},
): ReturnType<typeof makeLock> {
  const artifacts = { mesos, weaveImages, zooKeeper: NOTHING };
  return makeLock({ routes: { ...ROUTES, ...routes }, hasFolder }, { codename, artifacts }, sources);
}

describe("a first master with a signed Mesos", () => {
  it("gives later machines its own package and image, and downloads nothing", async () => {
    const { lock, lines } = await lockOf(BY_KEY);

    expect(lock.mesos).toMatchObject({
      identity: "9",
      routes: [{ url: "http://own.example/signed.deb", sha256: "5151", codename: "noble" }],
    });
    expect(lock.weaveImages?.routes).toMatchObject(
      ["first:1@sha256:11", "first:1", "second:2"].map((image) => ({ image, sha256: "programs" })),
    );
    expect(Object.keys(lock)).toEqual(["mesos", "weaveImages"]);
    expect(lines).toEqual([
      "using Mesos 9 from http://own.example, with a valid signature",
      "using Weave first:1@sha256:11",
    ]);
    expect(sources.downloads).toEqual([]);
  });

  it("pins the same version for other systems, and no other file for its own", async () => {
    sources.publish(OWN, "noble", "9.ubuntu2404");
    sources.publish(OWN, "jammy", "7.ubuntu2204");
    const jammy = sources.publish(COPY, "jammy", "9.ubuntu2204");

    expect((await lockOf(BY_KEY)).lock.mesos?.routes).toMatchObject([{ sha256: "5151" }, jammy]);
  });
});

describe("a first master for which no signed source works", () => {
  it("downloads one package, shows its URL and checksum, and pins every copy of that file", async () => {
    sources.publish(OWN, "noble", "7");
    const [own, copy] = [OWN, COPY].map((route) => sources.publish(route, "noble", "9"));

    const { lock, lines } = await lockOf(UNSIGNED);

    expect(lock.mesos).toMatchObject({ identity: "9", routes: [own, copy] });
    expect(sources.downloads).toEqual([own?.url]);
    expect(lines.join("\n")).toMatch(
      new RegExp(`another key.*\nusing Mesos 9 from ${own?.url}\nits SHA-256 is ${own?.sha256}`),
    );
  });

  it("never pins what an index over plain HTTP lists", async () => {
    sources.publish(SIGNED, "noble", "9");

    await expect(lockOf(UNSIGNED)).rejects.toThrow(
      /^'artifacts.mesos' must name a way that works, got apt .*another key.*copy.example\/mesos.deb \(404\)/,
    );
  });

  it("passes over a package that its server lacks", async () => {
    sources.files.delete(sources.publish(OWN, "noble", "9").url);
    const copy = sources.publish(COPY, "noble", "7");

    expect((await lockOf(UNSIGNED)).lock.mesos).toMatchObject({ identity: "7", routes: [copy] });
  });

  it("stops at a package that differs from its index", async () => {
    sources.files.set(sources.publish(OWN, "noble", "9").url, { version: "9", sha256: "bad" });
    sources.publish(COPY, "noble", "9");

    await expect(lockOf(UNSIGNED)).rejects.toThrow(/must be what its repository's index says, .* got bad;/);
  });

  it.each([
    ["noble", true],
    ["trixie", true],
    ["bookworm", false],
  ])("takes a file without an index only if it fits %s", async (codename, fits) => {
    sources.files.set(FILE.url, { version: "9.ubuntu2404", sha256: "f1" });

    const made = lockOf(UNSIGNED, { codename }).then(({ lock }) => lock.mesos);

    if (fits) expect(await made).toMatchObject({ identity: "9", routes: [{ ...FILE, sha256: "f1" }] });
    else await expect(made).rejects.toThrow("must name a way that works");
  });

  it("also pins the file without an index for a system that no index serves", async () => {
    const bookworm = sources.publish(OWN, "bookworm", "9");
    sources.files.set(FILE.url, { version: "9", sha256: "f1" });

    expect((await lockOf(UNSIGNED, { codename: "bookworm" })).lock.mesos?.routes).toMatchObject([
      bookworm,
      FILE,
    ]);
  });

  it("prefers the package for its own system to one that it may borrow", async () => {
    const [jammy, bookworm] = [sources.publish(OWN, "jammy", "9"), sources.publish(COPY, "bookworm", "9")];

    expect((await lockOf(UNSIGNED, { codename: "bookworm" })).lock.mesos?.routes).toMatchObject([
      bookworm,
      jammy,
    ]);
  });

  it("pins each of the user's own downloads, also for ZooKeeper", async () => {
    const files = ["a", "b"].map((name) => ({
      kind: "download" as const,
      url: `https://me.example/${name}.deb`,
    }));
    for (const { url } of files) sources.files.set(url, { version: "1", sha256: sha256(url) });

    const { lock } = await lockOf(NOTHING, { routes: { mesos: files, zooKeeper: files } });

    const pins = files.map(({ url }) => ({ url, sha256: sha256(url) }));
    expect([lock.mesos?.routes, lock.zooKeeper?.routes]).toMatchObject([pins, pins]);
  });

  it("makes a lock that fits into a secret if every default source has every system", async () => {
    const routes = artifactRoutes(testStack(), {});
    for (const route of routes.mesos)
      for (const codename of Object.keys(CODENAMES))
        if (route.kind === "apt") sources.publish(route, codename, "1.11.0-0.9.0.ubuntu2404");

    const { lock } = await lockOf(UNSIGNED, { routes: { mesos: routes.mesos } });

    expect(lock.mesos?.routes).toHaveLength(20);
    expect(gzipSync(JSON.stringify(lock)).toString("base64").length).toBeLessThan(ARTIFACT_LOCK_CHARACTERS);
  });
});

describe("a live master", () => {
  const old = { ...NOTHING, source: "apt https://copy.example mesos", identity: "7.ubuntu2404" };

  it("of 0.6.0 keeps its version, although there is a newer one", async () => {
    sources.publish(OWN, "noble", "9.ubuntu2404");
    const same = sources.publish(COPY, "noble", "7.ubuntu2404");

    const { lock } = await lockOf(old, { weaveImages: { ...WEAVE, pin: "" } });

    expect(lock.mesos).toMatchObject({ identity: "7", routes: [same] });
    expect(lock.weaveImages?.routes[0]).toMatchObject({ image: "first:1", sha256: "programs" });
    expect(sources.downloads).toEqual([]);
  });

  it("gets a lock also if no source answers", async () => {
    const weaveImages = { ...WEAVE, source: "image gone:0" };

    for (const source of [old.source, "apt https://gone.example mesos"])
      expect((await lockOf({ ...old, source }, { weaveImages })).lock).toMatchObject({
        mesos: { identity: "7", routes: [] },
        weaveImages: { identity: "programs" },
      });
  });

  it("warns if the user's new sources do not work", async () => {
    const routes = { mesos: [FILE], weaveImages: [{ kind: "image" as const, image: "typo:1" }] };

    expect((await lockOf(BY_KEY, { routes })).lines).toEqual([
      expect.stringMatching(/^warning: no new machine .*'artifacts.mesos' .*mesos.deb \(404\)/),
      expect.stringMatching(/^warning: no new machine .*'artifacts.weaveImages' .*typo:1 \(404\)/),
    ]);
  });

  it("locks what the user's new sources offer, and says that live machines differ", async () => {
    const newer = { ...SIGNED, version: "10*" };
    sources.publish(newer, "noble", "10");
    sources.images.set("mine:3", "other programs");

    const { lock, lines } = await lockOf(BY_KEY, {
      routes: { mesos: [newer], weaveImages: [{ kind: "image", image: "mine:3" }] },
    });

    expect(lock).toMatchObject({
      mesos: { identity: "10", routes: [] },
      weaveImages: { identity: "other programs", description: "Weave mine:3@sha256:22" },
    });
    expect(lines.filter((line) => line.startsWith("warning"))).toEqual([
      expect.stringMatching(/keep Mesos 9$/),
      expect.stringMatching(/keep Weave by image first:1$/),
    ]);
  });

  it.each(["artifactFolder", "onImage, image first:1"])(
    "with programs by %s asks no source",
    async (source) => {
      const indexes = jest.spyOn(sources, "indexes");
      const copy = { ...NOTHING, source, identity: "7" };

      const { lock } = await lockOf(copy, { weaveImages: copy, hasFolder: true });

      expect(lock).toMatchObject({ mesos: { identity: "7" }, weaveImages: { identity: "7" } });
      expect([indexes.mock.calls, sources.downloads]).toEqual([[], []]);
    },
  );
});
