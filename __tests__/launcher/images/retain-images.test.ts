import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import {
  imageStoreHandlers,
  imageStoreCommand,
} from "../../../machines/launcher/commands/images/retain-images";
import { runCommand } from "../../../machines/launcher/commands/run-command";
import { pinned } from "../../../machines/launcher/pins/pins";
import type { TaskInfo } from "../../../machines/runtime/model/definition";
import type { View } from "../../../machines/runtime/model/view";
import { pathsOf } from "../../../machines/runtime/model/paths";
import { withoutLauncher } from "../../../machines/launcher/system/control-socket";
import { type LargeFiles, nodeLargeFiles } from "../../../machines/launcher/system/large-files";
import { nodeDisk } from "../../../machines/runtime/system/node-disk";
import { nodeProcesses } from "../../../machines/runtime/system/node-processes";
import type { Host } from "../../../machines/runtime/system/ports";
import { sha256 } from "../../../lib/contracts/hash";
import { TestHost } from "../support/test-host";
import type { Handler } from "../../../machines/launcher/api/handler";
import type { ParamsOf } from "../../../machines/protocol/requests";
import type { ImageStoreRequests } from "../../../machines/protocol/requests/image-store";

const digestOf = (content: string): string => `sha256:${sha256(content)}`;
const imageOf = (tag: string): string => `cdktf-mesos.local/web:${tag}`;
const configurationOf = (layers: string[], architecture = "amd64"): string =>
  JSON.stringify({ architecture, rootfs: { diff_ids: layers.map(digestOf) } });
const failure = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) as string });

/** A master with real files, because layers are streamed. Its downloads are copies from the folder of its peer. */
class Disk {
  public readonly folder = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-images-"));
  public readonly images = join(this.folder, "launcher/images");
  public readonly simulated = new TestHost();
  public freeMib = 5000;
  public peer?: Disk;

  constructor() {
    fs.mkdirSync(join(this.folder, "launcher/etc"), { recursive: true });
    this.simulated.clock.offset = Date.now() / 1000;
    this.simulated.mesos.read = async () =>
      JSON.stringify({ flags: { webui_dir: join(this.folder, "usr/webui") } });
  }

  public list = (part: string): string[] => nodeDisk.list(join(this.images, part));

  public async run(args: string[], input: string | Buffer = "") {
    const { large, context, output } = this.surroundings(input);
    return { code: await runCommand("keep-images", imageStoreCommand(large), context, args), ...output };
  }

  public async ask<Name extends keyof ImageStoreRequests>(name: Name, params: ParamsOf<Name>) {
    const { large, context, output } = this.surroundings("");
    const result = await (imageStoreHandlers(large)[name] as Handler<Name>).run(
      context,
      params,
      () => undefined,
    );
    return { result, log: output.stderr };
  }

  public find = async (tag: string) => (await this.ask("find-image", { image: imageOf(tag) })).result;
  public missing = async (layers: string[], architecture?: string) =>
    (await this.ask("missing-layers", { configuration: configurationOf(layers, architecture) })).result;
  /** @param earlier tags, the oldest first */
  public keep = (tag: string, ...earlier: string[]) =>
    this.ask("retain-image", {
      image: imageOf(tag),
      versions: earlier.map((one, index) => ({ generation: `${index + 1}`, image: imageOf(one) })),
    });

  private surroundings(input: string | Buffer) {
    const output = { stdout: "", stderr: "" };
    const host: Host = {
      ...(this.simulated as Host),
      paths: pathsOf(join(this.folder, "launcher"), this.folder),
      files: { ...nodeDisk, lock: async () => new DisposableStack() },
      processes: nodeProcesses,
      log: (line) => (output.stderr += `${line}\n`),
    };
    const large = {
      ...nodeLargeFiles(() => Readable.from([Buffer.from(input)])),
      download: this.download,
      freeMiB: () => this.freeMib,
    };
    const context = {
      ...host,
      launcher: withoutLauncher(host),
      print: (text: string) => (output.stdout += text),
      printError: host.log,
      input: async () => String(input),
      pause: async () => true,
    };
    return { large, context, output };
  }

  public async add(tag: string, ...layers: string[]): Promise<void> {
    for (const layer of layers) await this.run(["receive", digestOf(layer)], gzipSync(layer));
    await this.ask("add-image", { image: imageOf(tag), configuration: configurationOf(layers) });
  }

  private readonly download: LargeFiles["download"] = async (_, endpoint, url, path) => {
    const served = join(this.peer?.folder ?? this.folder, "usr/webui", url);
    if (endpoint !== "10.0.0.3:5050" || !fs.existsSync(served)) return false;
    fs.copyFileSync(served, path);
    return true;
  };
}

describe("keep-images", () => {
  let disk: Disk;
  let other: Disk;

  beforeEach(() => {
    [disk, other] = [new Disk(), new Disk()];
    other.peer = disk;
  });
  afterEach(() => [disk, other].forEach(({ folder }) => fs.rmSync(folder, { recursive: true })));

  it("takes an image with the same tag under another name, and never replaces one", async () => {
    await disk.add("a", "base", "first build");
    const [image, first] = ["cdktf-mesos.local/staging-web:a", configurationOf(["base", "first build"])];

    await disk.add("a", "base", "second build");

    expect((await disk.ask("find-image", { image })).result).toMatchObject({
      isStored: true,
      digest: digestOf(first),
    });
    expect(await disk.find("a")).toMatchObject({ digest: digestOf(first) });
    expect(await disk.find("ba")).toMatchObject({ isStored: false });
  });

  it("names the files of an image, for a copy to another cluster", async () => {
    await disk.add("a", "base", "top");

    expect((await disk.ask("locate-image", { image: imageOf("a") })).result).toEqual({
      configuration: configurationOf(["base", "top"]),
      layers: ["base", "top"].map((layer) => join(disk.images, "blobs", digestOf(layer))),
    });
    expect((await disk.ask("locate-image", { image: imageOf("b") })).result).toBeNull();
  });

  it("lets agents drop their copy of a version only if it was removed and built again", async () => {
    const store = {
      files: nodeDisk,
      paths: pathsOf(join(disk.folder, "launcher"), disk.folder),
    } as unknown as Host;
    const image = { type: "DOCKER", cached: true, docker: { name: imageOf("a") } };
    const definition = { container: { mesos: { image } } } as TaskInfo;
    const deploy = async (layer: string) => {
      fs.rmSync(join(disk.images, "manifests/web:a"), { force: true });
      await disk.add("a", layer);
      await disk.keep("a");
      return pinned(store, "web", definition, { agents: [] } as unknown as View).container.mesos?.image
        .cached;
    };

    expect([await deploy("first"), await deploy("first"), await deploy("second")]).toEqual([
      true,
      true,
      false,
    ]);
  });

  it("asks for each missing layer once, and writes a manifest with sizes", async () => {
    await disk.add("a", "base");
    const layers = ["base", "new", "new"];

    expect(await disk.missing(layers)).toEqual([{ number: 2, digest: digestOf("new") }]);
    expect([await disk.find("a"), await disk.find("b")]).toMatchObject([
      { isStored: true },
      { isStored: false },
    ]);
    expect((await disk.ask("known-images", {})).result).toEqual([imageOf("a")]);
    const [type, configuration] = ["application/vnd.docker", configurationOf(["base"])];
    expect(JSON.parse(fs.readFileSync(join(disk.images, "manifests/web:a"), "utf8"))).toEqual({
      schemaVersion: 2,
      mediaType: `${type}.distribution.manifest.v2+json`,
      config: {
        digest: digestOf(configuration),
        size: configuration.length,
        mediaType: `${type}.container.image.v1+json`,
      },
      layers: [
        {
          digest: digestOf("base"),
          size: gzipSync("base").length,
          mediaType: `${type}.image.rootfs.diff.tar.gzip`,
        },
      ],
    });
  });

  it.each([
    ["https", 2 ** 31 - 1, []],
    ["https", 2 ** 31, [{ number: 1, digest: digestOf("base"), maxBytes: 2 ** 31 - 1 }]],
    ["http", 2 ** 32, []],
  ])(
    "counts a stored layer only if Mesos can serve it: by %s, %d bytes",
    async (protocol, bytes, missing) => {
      await disk.add("a", "base");
      fs.truncateSync(join(disk.images, "blobs", digestOf("base")), bytes);
      const { secrets } = pathsOf(join(disk.folder, "launcher"), disk.folder);
      fs.mkdirSync(secrets, { recursive: true });
      fs.writeFileSync(join(secrets, "curl"), `proto-default = "${protocol}"\n`);

      expect(await disk.missing(["base"])).toEqual(missing);
    },
  );

  it.each(["manifests/web:a", `blobs/${digestOf("base")}`])(
    "asks again for an image whose %s is empty",
    async (file) => {
      await disk.add("a", "base");
      fs.truncateSync(join(disk.images, file));

      expect(await disk.find("a")).toMatchObject({ isStored: false });
      expect(await disk.missing(["base"])).toHaveLength(file.startsWith("blobs") ? 1 : 0);
    },
  );

  it.each([gzipSync("layer").subarray(0, -4), gzipSync("another"), ""])(
    "refuses a damaged layer, and leaves no file: %#",
    async (input) => {
      expect(await disk.run(["receive", digestOf("layer")], input)).toMatchObject(
        failure("has arrived damaged"),
      );
      expect(fs.readdirSync(disk.images, { recursive: true }).sort()).toEqual(["blobs", "manifests"]);
    },
  );

  const add = (configuration: string, image = imageOf("a")) =>
    disk.ask("add-image", { image, configuration });

  it.each<[string, () => Promise<unknown>]>([
    ["has arrived damaged", () => add(configurationOf([]).slice(0, -1))],
    ["a layer of web:a is missing", () => add(configurationOf(["layer"]))],
    ["the image must be cdktf-mesos.local/NAME:TAG", () => add(configurationOf([]), "docker.io/web:a")],
    ["the image must be for amd64, got arm64", () => disk.missing([], "arm64")],
    ["no other master gives the image web:a at port 5050", () => disk.keep("a")],
  ])("fails with '%s', and leaves no file", async (message, request) => {
    await expect(request()).rejects.toThrow(message);
    expect(fs.readdirSync(disk.images, { recursive: true }).sort()).toEqual(["blobs", "manifests"]);
  });

  it("fails on a full disk, and if Mesos does not answer", async () => {
    disk.freeMib = 1023;
    disk.simulated.mesos.read = async () => undefined;

    expect(await disk.run(["receive", digestOf("")], gzipSync(""))).toMatchObject(failure("got 1023 MiB"));
    await expect(disk.find("a")).rejects.toThrow("so it cannot serve images");
  });

  it.each([[[]], [["receive", "../x"]], [["remove", "x"]]])("prints its usage for %j", async (args) =>
    expect((await disk.run(args)).code).toBe(2),
  );

  it("copies an image and its earlier versions from the master that has them, each whole or not at all", async () => {
    for (const tag of ["a", "b", "c"]) await disk.add(tag, "base", tag);
    await disk.find("c");
    fs.rmSync(join(disk.images, "blobs", digestOf("a")));

    expect((await other.keep("c", "a", "b")).log).toBe("no master has the earlier version web:a any more\n");
    expect(other.list("manifests")).toEqual(["web:b", "web:c"]);
    expect(await other.find("c")).toMatchObject({
      isStored: true,
      versions: [{ image: imageOf("b") }, { image: imageOf("a") }],
    });
  });

  it("removes after two hours the files that no definition, deploy or earlier version needs", async () => {
    for (const tag of ["a", "b", "c", "d"]) await disk.add(tag, "base", tag);
    fs.mkdirSync(join(disk.folder, "launcher/tasks"));
    const previous = join(disk.folder, "launcher/tasks/web.previous");
    fs.writeFileSync(previous, "");
    fs.writeFileSync(join(disk.images, "part.left"), "");
    const keep = () => disk.keep("d", "b");

    await keep();
    expect([disk.list("manifests").length, disk.list("").length]).toEqual([4, 3]);

    disk.simulated.clock.offset += 7300;
    // A damaged definition may need any image.
    await keep();
    expect(disk.list("manifests")).toHaveLength(4);

    fs.writeFileSync(previous, JSON.stringify({ name: imageOf("c") }));
    await keep();
    expect([disk.list("manifests"), disk.list("")]).toEqual([
      ["web:b", "web:c", "web:d"],
      ["blobs", "manifests"],
    ]);
    expect(disk.list("blobs")).toHaveLength(7);
  });

  it("keeps the last version of an image that no task names for 30 days", async () => {
    await disk.add("a", "layer");
    await disk.keep("a");
    const keptAfter = async (days: number) => {
      const time = Date.now() / 1000 - days * 86400;
      for (const file of ["images/manifests/web:a", "etc/deployed/web"])
        fs.utimesSync(join(disk.folder, "launcher", file), time, time);
      await add(configurationOf(["layer"]), "cdktf-mesos.local/db:b");
      await disk.ask("retain-image", { image: "cdktf-mesos.local/db:b", versions: [] });
      return disk.list("manifests");
    };

    expect([await keptAfter(29), await keptAfter(31)]).toEqual([["db:b", "web:a"], ["db:b"]]);
  });

  it.each([
    ["and the folders that it has made", false],
    ["but not a web UI", true],
  ])("removes its files and its link, %s", async (_, hasWebUi) => {
    if (hasWebUi) fs.mkdirSync(join(disk.folder, "usr/webui/assets"), { recursive: true });
    await disk.find("a");

    expect((await disk.run(["remove"])).code).toBe(0);
    expect([fs.existsSync(disk.images), fs.existsSync(join(disk.folder, "usr"))]).toEqual([false, hasWebUi]);
    expect(nodeDisk.list(join(disk.folder, "usr/webui/assets"))).toEqual([]);
  });
});
