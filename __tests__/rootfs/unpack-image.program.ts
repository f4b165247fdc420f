import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readdirSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

import { NodeSandbox } from "./node-sandbox";
import { RegistryServer } from "./registry-server";
import type { Run } from "./sandbox";

const LOGIN = Buffer.from("me:s3cret").toString("base64");

describe("unpack-image", () => {
  let sandbox: NodeSandbox;
  let server: Server;
  let registry: string;
  let files: Map<string, Buffer>;
  let layers: string[];
  let index: string;

  /** A registry that wants a token for a login, with an image of two layers for amd64, and one for another processor. */
  beforeEach(async () => {
    sandbox = new NodeSandbox("master");
    files = new Map();
    server = createServer(({ url = "", headers: { authorization } }, response) => {
      if (url.startsWith("/token?scope=repository%3") && authorization === `Basic ${LOGIN}`)
        return void response.end('{"token":"T"}');
      const challenge = { "WWW-Authenticate": `Bearer realm="http://${registry}/token",service="test"` };
      if (authorization !== "Bearer T") return void response.writeHead(401, challenge).end();
      const file = files.get(url.replace("/v2/team/weave/", ""));
      response.writeHead(file === undefined ? 404 : 200).end(file);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    registry = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    layers = [layer("one", ["bin/old", "bin/kept"]), layer("two", ["bin/.wh.old", "bin/new"])];
    const manifest = add("manifests", JSON.stringify({ layers: layers.map((digest) => ({ digest })) }));
    const manifests = [
      { digest: `sha256:${"0".repeat(64)}`, platform: { os: "linux", architecture: "arm64" } },
      { digest: manifest, platform: { os: "linux", architecture: "amd64" } },
    ];
    index = add("manifests", JSON.stringify({ manifests }));
    files.set("manifests/3", files.get(`manifests/${index}`) as Buffer);
    const settings = { "insecure-registries": [registry], "registry-mirrors": [`http://${registry}/`] };
    sandbox.write("etc/docker/daemon.json", JSON.stringify(settings));
    sandbox.write("~root/.docker/config.json", JSON.stringify({ auths: { [registry]: { auth: LOGIN } } }));
    sandbox.relocate("opt/cdktf-mesos/bin/unpack-image", "~root/.docker");
    // whatever goes wrong, no request leaves this computer
    sandbox.command("curl", '[[ ${*: -1} == http://127.0.0.1:* ]] || exit 7\nexec /usr/bin/curl "$@"');
    mkdirSync(sandbox.path("image"));
  });

  afterEach(() => {
    server.close();
    sandbox.remove();
  });

  function add(kind: string, content: Buffer | string): string {
    const digest = `sha256:${createHash("sha256").update(content).digest("hex")}`;
    files.set(`${kind}/${digest}`, Buffer.from(content));
    return digest;
  }

  function layer(name: string, paths: readonly string[]): string {
    for (const path of paths) sandbox.write(`${name}/${path}`, name);
    return add("blobs", execFileSync("tar", ["-cz", "-C", sandbox.path(name), "."]));
  }

  const unpack = (image: string): Promise<Run> => sandbox.node("unpack-image", image, sandbox.path("image"));

  it.each([
    ["a private registry, by its digest", () => `${registry}/team/weave:other@${index}`],
    ["a mirror of Docker Hub", () => "team/weave:3"],
  ])("unpacks the layers for amd64 from %s, with no login in an argument", async (_, image) => {
    expect(await unpack(image())).toMatchObject({ code: 0 });

    expect(readdirSync(sandbox.path("image/bin"))).toEqual(["kept", "new"]);
    expect(sandbox.calls("curl").join()).not.toMatch(new RegExp(`${LOGIN}|Bearer`));
  });

  it("follows a registry to another, and gives each only its own login", async () => {
    const first = new RegistryServer("basic", "first");
    await first.listen();
    first.movedTo = registry;
    const seen = new Set<string | undefined>();
    server.on("request", ({ headers }) => seen.add(headers.authorization));
    const auths = { [first.host]: { auth: btoa("me:first") }, [registry]: { auth: LOGIN } };
    sandbox.write("~root/.docker/config.json", JSON.stringify({ auths }));
    sandbox.write("etc/docker/daemon.json", JSON.stringify({ "insecure-registries": [first.host] }));

    expect(await unpack(`${first.host}/team/weave:3`).finally(() => first.close())).toMatchObject({
      code: 0,
    });
    expect([...first.authorizations]).toEqual([`Basic ${btoa("me:first")}`]);
    expect([...seen]).toEqual([undefined, `Basic ${LOGIN}`, "Bearer T"]);
  });

  it("pulls over IPv4 after a rate limit", async () => {
    sandbox.command(
      "curl",
      '[[ $* == *"--ipv4 http://127.0.0.1:"* ]] && exec /usr/bin/curl "$@"; echo 429; exit 22',
    );

    expect(await unpack(`${registry}/team/weave:3`)).toMatchObject({ code: 0 });
    expect(readdirSync(sandbox.path("image/bin"))).toEqual(["kept", "new"]);
  });

  it.each([
    ["a layer", () => `blobs/${layers[0]}`],
    ["a manifest", () => `manifests/${index}`],
  ])("refuses %s that differs from its digest", async (_, path) => {
    files.set(path(), files.get(`blobs/${layers[1]}`) as Buffer);
    const { code, stderr } = await unpack(`${registry}/team/weave@${index}`);

    expect(code).toBe(1);
    expect(stderr).toContain(`its registry must send ${path().split("/")[1]}, got ${layers[1]}\n`);
    expect(readdirSync(sandbox.path("image"))).toEqual([]);
  });
});
