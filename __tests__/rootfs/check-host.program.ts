import { EXIT_CODES } from "../../machines/protocol/exit-codes";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { ArtifactRoute } from "../../lib/contracts/artifact-route";
import { NodeSandbox } from "./node-sandbox";
import { sourceUrlsFile } from "../../lib/cluster/hosts/shared-host-files";

const SCRIPT = "opt/cdktf-mesos/bin/check-host";
const HEADING =
  "check-host: this host cannot be set up, and has not been changed. Fix the following, and deploy again:";

/** A line of `ss -H -lntup`. */
const listens = (protocol: string, address: string, program: string) =>
  `${protocol} LISTEN 0 128 ${address} 0.0.0.0:* users:(("${program}",pid=1,fd=3))`;

describe("check-host", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    for (const command of ["ss", "ip", "apt-get", "dpkg-query"]) sandbox.command(command, "");
    sandbox.command("uname", "echo x86_64");
    sandbox.command("df", "echo 9000");
    sandbox.command("stat", "if [[ $1 == --file-system ]]; then echo cgroup2fs; else echo 0; fi");
    sandbox.write("etc/os-release", "ID=debian\nVERSION_ID=13\nVERSION_CODENAME=trixie\n");
    sandbox.write("run/systemd/system/unit", "");
    sandbox.write(
      "settings",
      'CLUSTER_NAME="home"\nHOST_PORTS="tcp/5051 tcp/53 udp/53 tcp/80"\nNODE_ROLE="agent"\nWEAVE_SUBNET="10.32.0.0/12"\n',
    );
    sandbox.write(SCRIPT, sandbox.read(SCRIPT).replace("((EUID == 0))", "[[ $USER == root ]]"));
    hasMemory(4000);
    hasSources({});
  });

  afterEach(() => sandbox.remove());

  const checkAs = (USER: string, ...ports: string[]) =>
    sandbox.run(sandbox.path(SCRIPT), [sandbox.path("settings"), ...ports], { USER });
  const check = () => checkAs("root");

  function hasMemory(mib: number): void {
    for (const script of ["bin/check-host", "lib/place.sh"]) sandbox.memory(script, mib);
  }

  function hasSources(routes: Record<string, ArtifactRoute[]>): void {
    const { path, content } = sourceUrlsFile({ path: "", mode: "0644", content: JSON.stringify(routes) });
    sandbox.write(path, content);
  }

  /** Routes that have a prefix at least as long as Weave's range (`root`), or at most (`match`). */
  const routes = (side: "root" | "match", ...lines: string[]) =>
    sandbox.command(
      "ip",
      `[[ "$*" != *" table all ${side} "* ]] || printf '%s\\n' ${lines.map((line) => `'${line}'`).join(" ")}`,
    );

  it("prints nothing on a good host", async () => {
    expect(await check()).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  it("waits until cloud-init has finished on a new server", async () => {
    sandbox.write("run/cloud-init/status.json", "{}");
    sandbox.command("sleep", `echo {} >${sandbox.path("run/cloud-init/result.json")}`);

    expect(await check()).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("waiting for cloud-init"),
    });
    expect(await check()).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  it("lists all problems at once, even without sudo", async () => {
    sandbox.command("sudo", "exit 1");
    sandbox.write("etc/os-release", "ID=debian\nVERSION_ID=11\n");
    hasMemory(960);
    sandbox.command("df", "echo 900");
    sandbox.command("ss", "printf 'tcp LISTEN 0 128 %s *:*\\n' 0.0.0.0:443 [::]:443 192.0.2.7:80");
    const { code, stderr } = await checkAs("me", "tcp/80", "tcp/443");

    expect(code).toBe(EXIT_CODES.unfitHost);
    expect(stderr.trimEnd().split("\n")).toEqual(
      [
        HEADING,
        "sudo without a password",
        "got debian 11",
        "got 960 MiB",
        "got 900 MiB",
        "tcp/443",
        "tcp/80",
        "could not be checked",
      ].map((words) => expect.stringContaining(words)),
    );
  });

  it.each([
    [
      "memory that kdump has reserved",
      () => hasMemory(1640),
      "only 1640 MiB of memory, which leaves 411 MiB",
    ],
    [
      "a web server, if there is no router",
      () => sandbox.command("ss", `echo '${listens("tcp", "0.0.0.0:80", "nginx")}'`),
      "tcp/80 is in use by nginx",
    ],
    [
      "an upgrade that is under way",
      () => sandbox.command("apt-get", "echo 'E: Could not get lock' >&2; exit 100"),
      "will wait",
    ],
  ])("only warns of %s", async (_, prepare, words) => {
    prepare();

    expect(await check()).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(`^check-host: warning: .*${words}`),
    });
  });

  it.each([
    [
      "a port that another program has",
      () => sandbox.command("ss", `echo '${listens("tcp", "0.0.0.0:53", "named")}'`),
      "the cluster needs port tcp/53, which is in use by named; stop that program, or use another host",
    ],
    [
      "an interrupted dpkg",
      () => sandbox.command("apt-get", "echo 'E: dpkg was interrupted, you must manually run' >&2; exit 100"),
      "an installation of packages was interrupted; run: sudo dpkg --configure --pending",
    ],
    [
      "a network inside of Weave's range, of a VPN",
      () => routes("root", "throw 10.41.0.0/16 table 52", "10.40.0.0/16 dev tailscale0 table 52"),
      "'weave.ipRange' 10.32.0.0/12 must not overlap a network of this host, got 10.40.0.0/16; choose another range (in the demo shop: weaveRange)",
    ],
    [
      "a network around Weave's range",
      () => routes("match", "default via 10.0.0.1 dev eth0", "10.0.0.0/8 dev eth0 proto kernel scope link"),
      "'weave.ipRange' 10.32.0.0/12 must not overlap a network of this host, got 10.0.0.0/8; choose another range (in the demo shop: weaveRange)",
    ],
    [
      "a node of another cluster",
      () => sandbox.write("etc/cdktf-mesos/node.env", 'CLUSTER_NAME="other"\n'),
      'this host belongs to the cluster other; to run a second project on it, replace HostCluster by MesosCluster.fromProject(stack, "Mesos", "../FIRST-PROJECT"). To move the host, first take it out of that cluster',
    ],
  ])("refuses a host with %s, and changes nothing", async (_, prepare, words) => {
    prepare();
    const before = sandbox.snapshot("etc", "var");
    const { code, stderr } = await check();

    expect([code, sandbox.machineWords(stderr)]).toEqual([EXIT_CODES.unfitHost, `${HEADING}\n- ${words}\n`]);
    expect(sandbox.snapshot("etc", "var")).toEqual(before);
  });

  it.each([
    ["a password", "exit 1", "me must be allowed to use sudo without a password; as root, run: apt-get"],
    [
      "a terminal",
      "[[ -z ${NO_TERMINAL-} ]] || exit 1",
      "sudo must work without a terminal, which later scripts do not have; as root, run: echo 'Defaults:me !requiretty'",
    ],
  ])("shows a user whose sudo asks for %s how to change that", async (_, sudo, words) => {
    sandbox.command("sudo", sudo);
    sandbox.command("setsid", 'NO_TERMINAL=yes exec "${@:2}"');

    expect(await sandbox.run(sandbox.path(SCRIPT), [sandbox.path("settings")], { USER: "me" })).toMatchObject(
      {
        code: EXIT_CODES.unfitHost,
        stderr: expect.stringContaining(words),
      },
    );
  });

  it("accepts default routes, and those of Weave", async () => {
    routes(
      "match",
      "default via 10.0.0.1 dev eth0",
      "0.0.0.0/1 via 172.27.0.1 dev tun0",
      "10.32.0.0/12 dev weave proto kernel scope link",
    );

    expect((await check()).code).toBe(0);
  });

  it("accepts programs that listen at one address only", async () => {
    sandbox.command("ss", `echo '${listens("udp", "127.0.0.53%lo:53", "systemd-resolve")}'`);

    expect((await check()).code).toBe(0);
  });

  describe("with apt's real downloader", () => {
    const STATUS: Record<string, number> = {
      "/mesos.deb": 200,
      "/apt/noble/dists/noble/Release": 200,
      "/busy.deb": 503,
    };
    const server = createServer(({ url = "" }, response) =>
      response.writeHead(STATUS[url] ?? 404, { "content-length": 4 }).end("text"),
    );
    /** An address of loopback at which the server does not listen. */
    let closed: string;
    let open: string;
    const download = (url: string): ArtifactRoute => ({ kind: "download", url: `http://${url}` });

    beforeAll(async () => {
      await once(server.listen(0, "127.0.0.1"), "listening");
      const { port } = server.address() as AddressInfo;
      [open, closed] = [`127.0.0.1:${port}`, `127.0.0.2:${port}`];
    });
    afterAll(() => void server.close());
    beforeEach(() =>
      sandbox.program(
        "usr/lib/apt/apt-helper",
        'no_proxy=127.0.0.1,127.0.0.2 exec /usr/lib/apt/apt-helper "$@"',
      ),
    );

    it.each<[string, () => ArtifactRoute]>([
      ["a file", () => download(`${open}/mesos.deb`)],
      ["a busy server", () => download(`${open}/busy.deb`)],
      ["the repository for Ubuntu", () => ({ kind: "apt", package: "mesos", url: `http://${open}/apt` })],
      ["the host itself", () => ({ kind: "onImage" })],
    ])("accepts a vanished source if the next one is %s", async (_, route) => {
      hasSources({ mesos: [download(`${open}/gone.deb`), route()] });

      expect(await check()).toMatchObject({ code: 0, stderr: "" });
    });

    it("needs no source of Mesos and Weave if artifactFolder was uploaded", async () => {
      hasSources({
        mesos: [download(`${closed}/mesos.deb`)],
        weaveImages: [{ kind: "image", image: `${closed}/weave:1` }],
      });
      sandbox.write("opt/cdktf-mesos/saved/weave.tar.gz", "");

      expect(await check()).toMatchObject({ code: 0, stderr: "" });
    });

    it("waits for a network that is not ready yet", async () => {
      sandbox.program(
        "usr/lib/apt/apt-helper",
        `mkdir ~/asked && echo "Temporary failure resolving 'mirror'"`,
      );
      hasSources({ mesos: [download(`${open}/mesos.deb`)] });

      expect(await check()).toMatchObject({ code: 0, stderr: "" });
    });

    it("names each download that has no source, and shows no password", async () => {
      sandbox.command("apt-get", `echo "'http://me:secret@${closed}/dists/trixie/InRelease' file 0"`);
      hasSources({
        mesos: [download(`${open}/gone.deb`), download(`${closed}/mesos.deb`)],
        weaveImages: [{ kind: "image", image: `${closed}/weave:1` }],
        // only masters need it
        zooKeeper: [download(`${open}/gone.deb`)],
      });
      const { code, stderr } = await check();

      expect(code).toBe(EXIT_CODES.unfitHost);
      expect(stderr.trimEnd().split("\n").slice(1).sort()).toEqual([
        expect.stringContaining(`apt reaches none of its repositories (${closed}: Could not connect`),
        expect.stringContaining(
          `'artifacts.mesos' answers (${open}: 404 Not Found; ${closed}: Could not connect`,
        ),
        expect.stringContaining(`'artifacts.weaveImages' answers (${closed}: Could not connect`),
      ]);
      expect(stderr).not.toContain("secret");
    });
  });
});
