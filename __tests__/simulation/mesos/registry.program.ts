import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as http from "node:http";
import type { AddressInfo } from "node:net";
import * as path from "node:path";
import { IMAGE_VARIABLE } from "../../../lib/contracts/image-settings";
import { ImageStore } from "../../../simulation/lab/programs/mesos/agent/image-store";
import { type Curl, DockerFetcher } from "../../../simulation/mesos/registry/docker-fetcher";
import { addImageArchive, hasImage } from "../../../simulation/mesos/registry/image-archive";
import { parseImageName, registryHost, repositoryUrl } from "../../../simulation/mesos/registry/image-name";
import { LayerStore } from "../../../simulation/mesos/registry/pulled-image";
import { serveRegistry } from "../../../simulation/mesos/registry/registry-server";
import { programText } from "../../../lib/machine/programs";
import { NodeSandbox } from "../../rootfs/node-sandbox";
import { temporaryDirectory } from "../rehearsal/support";
import { packFiles, writeLayout } from "./oci-layout";

const NAME = "registry.example/me/app:1";

describe("the name of an image", () => {
  it.each([
    ["redis", "https://registry-1.docker.io/v2/library/redis", "latest"],
    ["me/app:1", "https://registry-1.docker.io/v2/me/app", "1"],
    ["registry.example/app@sha256:01", "https://registry.example/v2/app", "sha256:01"],
    ["registry.example:5000/me/app", "https://registry.example:5000/v2/me/app", "latest"],
    ["localhost:5000/app:2", "http://localhost:5000/v2/app", "2"],
  ])("%s is at %s, %s", (name, url, reference) => {
    expect(repositoryUrl(parseImageName(name))).toBe(url);
    expect(parseImageName(name).reference).toBe(reference);
  });

  it.each([
    ["me/app", "registry-1.docker.io"],
    ["docker.io/me/app", "registry-1.docker.io"],
    ["registry.example:5000/app", "registry.example"],
  ])("%s has the host %s", (name, host) => {
    expect(registryHost(parseImageName(name))).toBe(host);
  });
});

describe("an image of one's own", () => {
  const { directory, remove } = temporaryDirectory();
  const registries = path.join(directory, "registries");
  const server = http.createServer((request, response) =>
    serveRegistry(path.join(registries, "registry.example"), request, response),
  );

  let sandbox: NodeSandbox;
  const ourCurl = () => sandbox.path("opt/cdktf-mesos/images/bin/curl");

  beforeAll(async () => {
    sandbox = new NodeSandbox("agent");
    sandbox.write("opt/cdktf-mesos/lib/registry.js", programText("registry"));
    sandbox.provideNode();
    fs.mkdirSync(registries);
    await once(server.listen(0, "127.0.0.1"), "listening");
  });
  afterAll(() => {
    server.close();
    sandbox.remove();
    remove();
  });

  /** Packs files as a layer. */
  function layer(files: readonly string[]): Buffer {
    const root = fs.mkdtempSync(path.join(directory, "layer-"));
    for (const file of files) {
      fs.mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
      fs.writeFileSync(path.join(root, file), file);
    }
    return packFiles(root);
  }

  const LAYERS = [
    ["bin/app", "etc/old", "data/one"],
    ["etc/.wh.old", "data/.wh..wh..opq", "data/two"],
  ];
  const CONFIG = { Entrypoint: ["/bin/app"], Env: ["A=b=c"], WorkingDir: "/data", User: "me" };

  function layout(annotations: object): string {
    const folder = fs.mkdtempSync(path.join(directory, "layout-"));
    writeLayout(folder, { config: CONFIG, layers: LAYERS.map(layer), annotations });
    return folder;
  }

  /** Writes an archive as Podman saves images. */
  function archive(config: object = CONFIG): string {
    const folder = fs.mkdtempSync(path.join(directory, "saved-"));
    const write = (file: string, content: string | Buffer) =>
      fs.writeFileSync(path.join(folder, file), content);
    LAYERS.forEach((files, index) => write(`${index}.tar`, layer(files)));
    write("config.json", JSON.stringify({ architecture: "amd64", os: "linux", config }));
    const image = {
      Config: "config.json",
      RepoTags: [NAME],
      Layers: LAYERS.map((_, index) => `${index}.tar`),
    };
    write("manifest.json", JSON.stringify([image]));
    execFileSync("tar", ["--create", "--file", `${folder}.tar`, "--directory", folder, "."]);
    return `${folder}.tar`;
  }

  const curl =
    (program: string): Curl =>
    (args) =>
      new Promise((resolve) => {
        execFile(program, args, (error, stdout, stderr) =>
          resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr }),
        );
      });

  /** Pulls the image, and returns its settings and files. */
  async function pulled(program: string) {
    const { port } = server.address() as AddressInfo;
    const store = new LayerStore(path.join(directory, "store"));
    const parts = await store.pull(
      new DockerFetcher(curl(program)),
      parseImageName(NAME.replace("registry.example", `127.0.0.1:${port}`)),
    );
    const root = fs.mkdtempSync(path.join(directory, "root-"));
    await store.provision(parts, root);
    const found = fs.readdirSync(root, { recursive: true, encoding: "utf8" });
    return {
      settings: store.settings(parts),
      files: found.filter((file) => fs.statSync(path.join(root, file)).isFile()),
    };
  }

  const FILES = ["bin/app", "data/two"];
  const SETTINGS = { entrypoint: ["/bin/app"], cmd: [], workdir: "/data" };

  it("comes from an archive of Podman, as Mesos pulls it", async () => {
    expect(await addImageArchive(archive(), registries)).toEqual([NAME]);

    const { settings, files } = await pulled("curl");
    expect(files.sort()).toEqual(FILES);
    expect(settings).toEqual({ ...SETTINGS, env: { A: "b=c" } });
  });

  it("comes from an archive of Docker, for which Mesos needs our curl", async () => {
    expect(await addImageArchive(layout({ "io.containerd.image.name": NAME }), registries)).toEqual([NAME]);

    await expect(pulled("curl")).rejects.toThrow(
      "Unexpected HTTP response '404 Not Found' when trying to get the manifest",
    );
    const { settings, files } = await pulled(ourCurl());
    expect(files.sort()).toEqual(FILES);
    expect(settings).toMatchObject({
      ...SETTINGS,
      env: { A: "b=c", [IMAGE_VARIABLE]: expect.stringContaining('"User":"me"') },
    });
  });

  it("may share a layer with an image that is pulled at the same time, which also needs our curl", async () => {
    await addImageArchive(archive(), registries);
    const { port } = server.address() as AddressInfo;
    const image = parseImageName(NAME.replace("registry.example", `127.0.0.1:${port}`));
    const pullTwice = (program: string) => {
      const store = new LayerStore(fs.mkdtempSync(path.join(directory, "store-")));
      const run = curl(program);
      let other: Promise<unknown> | undefined;
      const slow = new DockerFetcher(async (args) => {
        if (args.at(-1)?.includes("/blobs/")) await (other ??= store.pull(new DockerFetcher(run), image));
        return run(args);
      });
      return store.pull(slow, image);
    };

    await expect(pullTwice("curl")).rejects.toThrow(/^Failed to remove '.*-archive' after extraction/);
    expect((await pullTwice(ourCurl())).layers).toHaveLength(2);
  });

  it("is asked for again only if its task says so", async () => {
    const { port } = server.address() as AddressInfo;
    const agent = new ImageStore({ work_dir: "/", docker_store_dir: path.join(directory, "agent") });
    const entrypoint = async (isCached?: boolean) =>
      (await agent.get(`127.0.0.1:${port}/me/app:1`, isCached)).manifest.entrypoint;

    await addImageArchive(archive(), registries);
    expect(await entrypoint()).toEqual(["/bin/app"]);
    await addImageArchive(archive({ ...CONFIG, Entrypoint: ["/new"] }), registries);
    expect(await entrypoint(true)).toEqual(["/bin/app"]);
    expect(await entrypoint(false)).toEqual(["/new"]);
  });

  it("needs a name, of a registry that machines can reach", async () => {
    const unnamed = layout({ "org.opencontainers.image.ref.name": "1" });

    await expect(addImageArchive(unnamed, registries)).rejects.toThrow("docker save --output FILE NAME:TAG");
    expect(await addImageArchive(unnamed, registries, NAME)).toEqual([NAME]);
    // as podman saves it
    await addImageArchive(unnamed, registries, "docker.io/library/postgres:17");
    expect(hasImage(registries, "postgres:17")).toBe(true);
    await expect(addImageArchive(unnamed, registries, "localhost/app:1")).rejects.toThrow(
      'got "localhost/app:1"; give the image another name',
    );
  });
});
