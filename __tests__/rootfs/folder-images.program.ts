import { requestCommand } from "../support/request-command";
import { execFileSync } from "node:child_process";
import { randomInt } from "node:crypto";
import * as fs from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

import { sha256 } from "../../lib/contracts/hash";
import { programText } from "../../lib/machine/programs";
import { FORMAT_OPTION } from "../../lib/contracts/format";
import { PROMOTED_VARIABLE } from "../../lib/contracts/image-build";
import { launcherFolder } from "../../lib/deployment/launcher-folder";
import { makeKeyPair } from "../../simulation/aws/account/key-pair";
import { assetResponse, WEBUI_DIR } from "../../simulation/mesos/http/assets";
import { NodeSandbox } from "./node-sandbox";
import { type Run, Sandbox } from "./sandbox";
import { HOST_KEYS_FOLDER } from "../../lib/contracts/file-paths";
import { ALL_KEYS_AT } from "../../client/cluster/ssh/records";
import { accessTo, runProvisioner } from "../client/cluster/provisioners/support";

const CURL = execFileSync("which", ["curl"], { encoding: "utf8" }).trim();
/** The port of masters is fixed, so each run takes addresses of its own on loopback. */
const NETWORK = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
const HOSTS = [`${NETWORK}.4`, `${NETWORK}.20`];
const COMMANDS = ["api", "keep-images"];
const imageOf = (version: number): string => `cdktf-mesos.local/web:${`${version}`.repeat(16)}`;

/** The computer that deploys with the real buildah, two masters and an agent. Servers on loopback stand for Mesos on the masters. */
describe("an image from a folder", () => {
  const computer = new Sandbox();
  const agent = new NodeSandbox("agent");
  const masters = HOSTS.map(() => new Sandbox()) as [Sandbox, Sandbox];
  const servers = HOSTS.map(() => createServer(answer));
  let cutsBlobs = false;

  function answer({ url = "", headers }: IncomingMessage, response: ServerResponse): void {
    const master = masters[HOSTS.indexOf(headers.host?.split(":")[0] ?? "")];
    const known = { flags: { webui_dir: master?.path(WEBUI_DIR) }, slaves: [{ id: "A" }] };
    const { status, body } = ["/flags", "/state"].includes(url)
      ? { status: 200, body: JSON.stringify(known) }
      : assetResponse(url, (file) => master?.path(file) ?? "");
    if (cutsBlobs && status === 200 && url.includes("/blobs/"))
      response.writeHead(200, { "Content-Length": 1000 }).write("half", () => response.destroy());
    else response.writeHead(status).end(body);
  }

  beforeAll(async () => {
    for (const [index, server] of servers.entries())
      await new Promise<void>((resolve) => server.listen(5050, HOSTS[index], resolve));
    const curl = `exec ${CURL} --connect-to ::${HOSTS[0]}:5050 "$@"`;
    masters.forEach((master, index) => {
      const bundle = master.write(
        "launcher/launcher.js",
        fs.readFileSync(join(launcherFolder(), "launcher.js"), "utf8"),
      );
      const start = `CDKTF_MESOS_SYSTEM_FOLDER=${master.directory} exec ${process.execPath} ${bundle}`;
      for (const name of COMMANDS)
        master.write(
          `launcher/bin/${name}`,
          `#!/bin/sh\n[ "$1" != --light ] || shift\n${start} ${name} "$@"\n`,
          0o755,
        );
      master.write("launcher/etc/master", `zk://${HOSTS.join(":2181,")}:2181/mesos`);
      master.write("etc/cdktf-mesos/facts.env", `NODE_ADDRESS="${HOSTS[index]}"`);
      fs.mkdirSync(master.path("launcher/tasks"));
      master.command("sudo", 'exec "$@"');
    });
    agent.settings({ MASTERS: ["10.0.0.36", ...HOSTS].join(" ") });
    agent.write("etc/cdktf-mesos/secrets/curl", "");
    agent.write("opt/cdktf-mesos/lib/registry.js", programText("registry"));
    agent.provideNode();
    agent.command("curl", curl);
    const cases = masters.map(({ directory }, index) => `*@${HOSTS[index]}*) master=${directory} ;;`);
    computer.command(
      "ssh",
      `case "$*" in ${cases.join(" ")} esac; command=\${*: -1}; PATH=$master/bin:$PATH
       if [[ -e ${computer.path("broken")} && $command == *receive* ]]; then exec < <(head -c 50); fi
       exec sh -c "\${command//\\/ROOT/$master/launcher}"`,
    );
    computer.command("docker", "echo 'Cannot connect to the Docker daemon' >&2; exit 1");
    for (const host of HOSTS) computer.write(`${HOST_KEYS_FOLDER}/${host}`, `${ALL_KEYS_AT}${host}\n`);
    computer.write("key", makeKeyPair("").private, 0o600);
    computer.write(
      "storage.conf",
      `[storage]\ndriver = "vfs"\ngraphroot = "${computer.path("store")}"\nrunroot = "${computer.path("store-run")}"\n`,
    );
    computer.write("files/context/library", "the same in each version");
    computer.write("files/arguments", "--build-arg=TEXT=a $b\0");
  });

  afterAll(() => {
    for (const server of servers) server.close();
    for (const sandbox of [computer, agent, ...masters]) sandbox.remove();
  });

  const DOCKERFILE = "FROM scratch\nCOPY library /\nARG TEXT\nENV TEXT=$TEXT\nCOPY version /\n";

  function deploy(
    version: number,
    { builder = "buildah", dockerfile = DOCKERFILE, promoted = {} } = {},
  ): Promise<Run> {
    computer.write("files/Dockerfile", dockerfile);
    computer.write("files/context/version", `version ${version}`);
    const build = { name: "web", tag: imageOf(version).slice(-16), files: "files" };
    const env = {
      CDKTF_MESOS_BUILDER: builder,
      CONTAINERS_STORAGE_CONF: computer.path("storage.conf"),
      [PROMOTED_VARIABLE]: JSON.stringify(promoted),
    };
    const input = { access: accessTo("~/key", HOSTS), root: "/ROOT", task: "shop/Web", build };
    return runProvisioner(computer, "deploy-image", input, env);
  }

  const failed = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) as string });
  const passed = (text: string) => ({ ...failed(text), code: 0 });
  const launcher = (master: Sandbox, script: string, ...args: string[]) =>
    master.run(master.path("launcher/bin", script), args);
  const kept = (master: Sandbox) =>
    fs.readdirSync(master.path("launcher/images/manifests")).map((name) => Number(name.at(-1)));

  /** Installs a service with a version on the first master, on which the one before has served. */
  async function install(version: number): Promise<void> {
    const [master] = masters;
    const spec = {
      name: "web",
      image: imageOf(version),
      replicas: 1,
      spread: true as const,
      cpus: 0.1,
      memoryMiB: 32,
      killGraceSec: 3,
    };
    const request = { name: "web", generation: Number(`2026010${version}000000`), upload: { spec } };
    const command = requestCommand("install-service", request, master.path("launcher"));
    expect(await master.run(master.write("install", command), [])).toMatchObject({ code: 0 });
    // The launcher's process does this when the update is complete.
    const isLeft = (name: string) => name !== "web-1.wanted" && !name.includes(`2026010${version}`);
    for (const name of fs.readdirSync(master.path("launcher/tasks")).filter(isLeft))
      fs.rmSync(master.path("launcher/tasks", name));
  }

  it("says why it cannot be built or uploaded, and leaves no half image", async () => {
    expect(await deploy(1, { builder: "docker" })).toMatchObject(
      failed("docker does not work: Cannot connect to the Docker daemon"),
    );
    expect(await deploy(1, { dockerfile: "FROM scratch\nCOPY absent /\n" })).toMatchObject(failed("/absent"));
    computer.write("broken", "");
    expect(await deploy(1)).toMatchObject(failed("has arrived damaged"));
    fs.rmSync(computer.path("broken"));

    expect(
      masters.flatMap((master) =>
        fs.readdirSync(master.path("launcher/images"), { recursive: true, encoding: "utf8" }),
      ),
    ).toHaveLength(4);
  });

  it("uploads only new layers, and reaches an agent from any master that has it", async () => {
    expect(await deploy(1)).toMatchObject(passed("2 of 2 layers were new"));
    await install(1);
    expect(await deploy(2)).toMatchObject(passed("1 of 2 layers were new"));
    await install(2);
    fs.rmSync(masters[0].path("launcher/images/blobs"), { recursive: true });
    fs.rmSync(masters[0].path("launcher/images/manifests"), { recursive: true });

    const pull = (path: string, ...args: string[]) =>
      agent.run(agent.path("opt/cdktf-mesos/images/bin/curl"), [
        ...args,
        `https://cdktf-mesos.local:443/v2/web/${path}`,
      ]);
    const { stdout } = await pull(`manifests/${"2".repeat(16)}`);
    const { config, layers } = JSON.parse(stdout.split("\r\n\r\n")[1] ?? "") as {
      config: { digest: string };
      layers: { digest: string }[];
    };
    await pull(`blobs/${config.digest}`, "-o", agent.path("config"));
    await pull(`blobs/${layers[1]?.digest}`, "-o", agent.path("layer"));

    expect(agent.read("config")).toContain('"TEXT=a $b"');
    expect(execFileSync("tar", ["-xzOf", agent.path("layer"), "version"], { encoding: "utf8" })).toBe(
      "version 2",
    );
    expect(await pull("manifests/0")).toMatchObject({
      ...failed("no master that answers has this version of web"),
      code: 22,
    });
  });

  it("gives a new master all versions without a build, and keeps three before the one that runs", async () => {
    cutsBlobs = true;
    expect(await deploy(2, { builder: "none" })).toMatchObject(failed("no other master gives the image"));
    expect(fs.readdirSync(masters[0].path("launcher/images"), { recursive: true })).toHaveLength(2);
    cutsBlobs = false;

    expect(await deploy(2, { builder: "none" })).toMatchObject(passed("nothing is built"));
    expect(kept(masters[0])).toEqual([1, 2]);

    const manifests = masters[0].path("launcher/images/manifests");
    for (const version of [3, 4, 5, 6, 7])
      fs.copyFileSync(
        join(manifests, `web:${"2".repeat(16)}`),
        join(manifests, `web:${`${version}`.repeat(16)}`),
      );
    // version 5 never serves, and version 7 is being deployed
    for (const version of [3, 4, 6]) await install(version);
    execFileSync("find", [
      join(manifests, ".."),
      "-type",
      "f",
      "-exec",
      "touch",
      "-d",
      "1 day ago",
      "{}",
      "+",
    ]);
    expect(await deploy(7, { builder: "none" })).toMatchObject({ code: 0 });

    expect(kept(masters[0])).toEqual([2, 3, 4, 6, 7]);
    expect(fs.readdirSync(join(manifests, "../blobs"))).toHaveLength(3);
  });

  it("returns to an earlier version and to the declared one, and removes all that it has made", async () => {
    const [master] = masters;
    const wanted = () => {
      const [task, hash] = master.read("launcher/tasks/web-1.wanted").split(" ");
      return {
        hash,
        spread: /"begin":(\d+),"end":\1\b/.exec(master.read(`launcher/tasks/${task}.json`))?.[1],
      };
    };
    const declared = wanted();

    expect(
      await launcher(
        master,
        "api",
        "set-image",
        "name=web",
        `image=${imageOf(3)}`,
        "generation=20250101000000",
      ),
    ).toMatchObject(failed("try again"));
    expect(
      await launcher(
        master,
        "api",
        "set-image",
        "name=web",
        `image=${imageOf(3)}`,
        "generation=20260201000000",
      ),
    ).toMatchObject({
      code: 0,
    });
    expect(wanted().hash).not.toBe(declared.hash);
    expect([declared.spread, undefined]).not.toContain(wanted().spread);
    expect(JSON.parse((await launcher(master, "api", "images")).stdout)).toMatchObject({
      users: [{ name: "web", image: imageOf(3), generation: "20260201000000", declared: imageOf(6) }],
    });
    await launcher(
      master,
      "api",
      "set-image",
      "name=web",
      `image=${imageOf(6)}`,
      "generation=20260202000000",
    );
    expect(wanted()).toEqual(declared);

    await launcher(master, "keep-images", "remove", FORMAT_OPTION);
    expect(["usr", "launcher/images"].filter((path) => fs.existsSync(master.path(path)))).toEqual([]);
  });

  it("uploads no layer if one is too large for masters with TLS, and has no limit without TLS", async () => {
    // A promoted image needs no build, so a sparse file can be its layer.
    const layers = ["small", "large"];
    fs.mkdirSync(computer.path("saved"));
    for (const layer of layers) fs.writeFileSync(computer.path("saved", layer), gzipSync("small"));
    fs.truncateSync(computer.path("saved/large"), 2 ** 31);
    const rootfs = { diff_ids: layers.map((layer) => `sha256:${sha256(layer)}`) };
    computer.write("saved/configuration", JSON.stringify({ architecture: "amd64", rootfs }));
    computer.write("saved/manifest.json", JSON.stringify([{ Config: "configuration", Layers: layers }]));
    const promoted = { [imageOf(9).slice(-16)]: { digest: "", folder: computer.path("saved") } };
    // The connection breaks after 50 bytes of a layer.
    computer.write("broken", "");

    expect(await deploy(9, { promoted })).toMatchObject(failed("uploading layer 2, 2147484 kB"));

    for (const master of masters) {
      fs.rmSync(master.path("launcher/images/blobs"), { recursive: true });
      master.write("etc/cdktf-mesos/secrets/curl", 'proto-default = "https"');
    }
    expect(await deploy(9, { promoted })).toMatchObject(
      failed(
        "shop/Web: 'image' must have compressed layers under 2048 MiB, as masters with TLS cannot serve larger ones, got 2048 MiB in layer 2 of 2; split",
      ),
    );
    expect(masters.flatMap((one) => fs.readdirSync(one.path("launcher/images/blobs")))).toEqual([]);
  });
});
