import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";

import { CODENAMES } from "../../lib/contracts/artifact-route";
import { NodeSandbox } from "./node-sandbox";

const NOTES = "var/lib/cdktf-mesos/artifacts";
const FINGERPRINT = "BA227EBC312D2E43498A533963F8CEE149ACA59E";
const APT = {
  kind: "apt",
  package: "aventer-mesos",
  version: "1.11.0-0.7.1*",
  url: "https://repo.example.com/Ubuntu",
  keyUrl: "https://repo.example.com/key.asc",
  keyFingerprint: FINGERPRINT,
};
const CONTENT = "#!/bin/sh\n";
const SHA256 = createHash("sha256").update(CONTENT).digest("hex");
const UNPINNED = { kind: "download", url: "https://example.com/mesos.deb" };
const DOWNLOAD = { ...UNPINNED, sha256: SHA256 };
const UNPACK = "opt/cdktf-mesos/bin/unpack-image";
const UNPACKS = 'install -D /bin/true "$2/home/weave/weaver" && echo sha256:1234';
const ROUTES = {
  weaveImages: [{ kind: "image", image: "avhost/weave:3.0.2" }],
  mesos: [{ kind: "distribution", package: "mesos" }],
  zooKeeper: [{ kind: "distribution", package: "zookeeper" }],
};

const EXTRAS = ["zstd", "dnsmasq-base", "nftables", "conntrack"];

describe("install-node", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.write("etc/os-release", "VERSION_CODENAME=noble\n");
    sandbox.write("etc/apt/sources.list.d/ubuntu.sources", "");
    sandbox.write("lib/systemd/system/systemd-resolved.service", "");
    sandbox.write("usr/local/bin/x", "");
    sandbox.write("usr/sbin/dnsmasq", "");
    sandbox.write(`${NOTES}/node`, "download\n");
    sandbox.program("opt/cdktf-mesos-node/node", "");
    routes({});
    serve(DOWNLOAD.url, CONTENT);
    sandbox.program(UNPACK, UNPACKS);
    sandbox.command("dpkg-query", "printf 'install ok installed '");
    sandbox.command("apt-get", "");
    sandbox.command("sync", "");
    sandbox.command("curl", downloads());
    for (const command of ["docker", "mesos-agent"]) sandbox.command(command, "");
    sandbox.command("ldd", "echo 'libc.so.6 => /lib/libc.so.6 (0x0)'");
  });

  afterEach(() => sandbox.remove());

  function routes(changed: Partial<Record<keyof typeof ROUTES, object[]>>): void {
    sandbox.write("etc/cdktf-mesos/artifacts.json", JSON.stringify({ ...ROUTES, ...changed }));
  }

  function serve(url: string, content: string): void {
    sandbox.write(`served/${url.replace(/\W/g, "_")}`, content);
  }

  /** curl, as far as files are served. */
  function downloads(): string {
    return `
      while (($#)); do
        case $1 in --output) out=$2 && shift ;; http*) url=$1 ;; esac
        shift
      done
      file='${sandbox.path("served")}'/\${url//[^A-Za-z0-9_]/_}
      [[ -e $file ]] || { echo "curl: (22) The requested URL returned error: 404" >&2; exit 22; }
      cp "$file" "$out"`;
  }

  /** A key file that gpg would read so. */
  function key(...keys: [fingerprint: string, validity: string, expires?: string][]): void {
    serve(APT.keyUrl, "a key");
    const lines = keys.flatMap(([fingerprint, validity, expires = ""]) => [
      `pub:${validity}:4096:1:X:1:${expires}::-:::scESC::::::23::0:`,
      `fpr:::::::::${fingerprint}:`,
      `sub:${validity}:4096:1:X:1:${expires}`,
      `fpr:::::::::${"0".repeat(40)}:`,
    ]);
    sandbox.command("gpg", `echo '${lines.join("\n")}'`);
  }

  const aptCalls = (command: string) => sandbox.calls("apt-get").filter((args) => args.includes(command));
  const installed = () => aptCalls("install").map((args) => args.slice(args.indexOf("install") + 1));
  const note = (name: string) => sandbox.read(`${NOTES}/${name}`);

  async function refusal(): Promise<string> {
    const { code, stderr } = await sandbox.node("install-node");
    expect(code).toBe(1);
    return sandbox.machineWords(stderr).trimEnd().split("\n").at(-1) as string;
  }

  it("installs each artifact and notes by which route, without settings, so that an image can be made with it", async () => {
    expect(existsSync(sandbox.path("etc/cdktf-mesos/node.env"))).toBe(false);
    expect(await sandbox.node("install-node")).toEqual({ code: 0, stdout: "", stderr: "" });

    expect(installed()).toEqual([["--yes", "--no-install-recommends", "mesos", ...EXTRAS]]);
    expect(note("mesos")).toBe("distribution mesos\n");
    expect(note("weaveImages")).toBe("image avhost/weave:3.0.2\n");
    expect(note("weaveImages.pin")).toBe("avhost/weave:3.0.2@sha256:1234\n");
    expect(existsSync(sandbox.path(NOTES, "zooKeeper"))).toBe(false);
    expect(sandbox.mode("opt/weave")).toBe("700");
    expect(sandbox.calls("docker")).toEqual([]);
    // it waits for others at work with dpkg, and updates the index once
    expect(sandbox.calls("apt-get").every((args) => args.includes("DPkg::Lock::Timeout=300"))).toBe(true);
    expect(aptCalls("update")).toHaveLength(1);
    // masked before a package brings it
    expect(readlinkSync(sandbox.path("etc/systemd/system/mesos-master.service"))).toBe("/dev/null");
  });

  it("installs the first version that a repository has", async () => {
    key([FINGERPRINT, "e", "1790553600"]);
    routes({ mesos: [{ ...APT, version: "1.11.0-0.9.0* 1.11.0-0.8.0* 1.11.0-0.7.1*" }] });
    sandbox.command(
      "apt-get",
      `[[ $* != *0.9.0* ]] || { echo "E: Version '1.11.0-0.9.0*' for 'aventer-mesos' was not found"; exit 100; }`,
    );

    expect((await sandbox.node("install-node")).code).toBe(0);
    expect(
      installed()
        .flat()
        .filter((word) => word.startsWith(APT.package)),
    ).toEqual(["0.9.0", "0.8.0"].map((end) => `aventer-mesos=1.11.0-${end}*`));
  });

  describe("a source without a key or a checksum", () => {
    const KEYLESS = { kind: "apt", package: APT.package, url: APT.url };

    it("comes after all others, whatever its place in the list", async () => {
      routes({ mesos: [UNPINNED, KEYLESS, { kind: "distribution", package: "mesos" }] });

      expect((await sandbox.node("install-node")).code).toBe(0);
      expect(note("mesos")).toBe("distribution mesos\n");
    });

    it.each([UNPINNED, KEYLESS, { ...UNPINNED, url: "http://example.com/mesos.deb", allowUnverified: true }])(
      "is left to the deploy, and the machine boots without Mesos: %j",
      async (route) => {
        routes({ mesos: [APT, route] });
        sandbox.command("mesos-agent", "exit 127");

        expect(await sandbox.node("install-node")).toMatchObject({ code: 0 });
        expect(existsSync(sandbox.path(NOTES, "mesos"))).toBe(false);
        expect(note("mesos.failures")).toMatch(/^apt https:\S+ aventer-mesos \(curl: .* 404\)\n$/);
        expect(sandbox.calls("curl").flat()).not.toContain(route.url);
        expect(installed().flat().join()).not.toMatch(/mesos/);
      },
    );
  });

  describe("with an upload of artifactFolder", () => {
    const SAVED = "var/lib/cdktf-mesos/saved";

    beforeEach(() => {
      for (const version of [12, 13]) sandbox.write(`${SAVED}/mesos-debian-${version}.deb`, "");
      sandbox.write("image/home/weave/weaver", "saved", 0o755);
      execFileSync("tar", ["-czf", sandbox.path(SAVED, "weave.tar.gz"), "-C", sandbox.path("image"), "."]);
    });

    it("takes Weave and its own system's Mesos from there", async () => {
      sandbox.write("etc/os-release", "ID=debian\nVERSION_ID=13\n");

      expect((await sandbox.node("install-node")).code).toBe(0);
      expect(installed().map((args) => args.at(-1))).toEqual([sandbox.path(SAVED, "mesos-debian-13.deb")]);
      expect(sandbox.read("opt/weave/home/weave/weaver")).toBe("saved");
    });

    it("uses no other source if no package fits", async () => {
      sandbox.write("etc/os-release", "ID=ubuntu\nVERSION_ID=22.04\n");
      sandbox.command("apt-get", "[[ $* != *.deb ]]");

      expect(await refusal()).toMatch(/got artifactFolder \(it has no package for this system\)$/);
    });
  });

  it("waits while another program has locked the indexes", async () => {
    sandbox.command("sleep", "");
    sandbox.command(
      "apt-get",
      `[[ -e ~/free ]] || { : >~/free; echo 'E: Could not get lock /var/lib/apt/lists/lock'; exit 100; }`,
    );

    expect(await sandbox.node("install-node")).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(aptCalls("update")).toHaveLength(2);
  });

  it("masks the units of its own role until our units are installed", async () => {
    const unit = "etc/systemd/system/mesos-agent.service";
    sandbox.write("etc/systemd/system/weave.service", "ours");
    rmSync(sandbox.path(unit));
    await sandbox.node("install-node");

    expect(readlinkSync(sandbox.path(unit))).toBe("/dev/null");
    expect(sandbox.read("etc/systemd/system/weave.service")).toBe("ours");
  });

  it("also installs the programs of another named role, for an image of both roles", async () => {
    await sandbox.node("install-node", "zooKeeper");

    const [packages] = installed();
    expect(packages).toEqual(expect.arrayContaining(["mesos", "zookeeper"]));
    expect(packages?.at(-1)).toMatch(/\/cdktf-mesos-headless-java\.deb$/);
  });

  it("also masks a unit that the image has from the other role", async () => {
    sandbox.write("etc/systemd/system/mesos-master.service", "");
    await sandbox.node("install-node");

    expect(readlinkSync(sandbox.path("etc/systemd/system/mesos-master.service"))).toBe("/dev/null");
  });

  it("does nothing when run again", async () => {
    await sandbox.node("install-node");
    const before = sandbox.snapshot("var", "usr", "etc");
    const calls = sandbox.calls("apt-get").length;

    expect(await sandbox.node("install-node")).toMatchObject({ code: 0 });
    expect(sandbox.snapshot("var", "usr", "etc")).toEqual(before);
    expect(sandbox.calls("apt-get")).toHaveLength(calls);
  });

  describe("prerequisites", () => {
    it("are installed if they are missing, whatever their name on this release", async () => {
      sandbox.command("dpkg-query", `[[ $* == *libsvn1* ]] && exit 1; printf 'install ok installed '`);

      await sandbox.node("install-node");

      expect(installed()[0]).toEqual([
        ...["--yes", "--no-install-recommends", "libsvn1"],
        ...["mesos", ...EXTRAS],
      ]);
    });

    it("include a resolver on a machine without one", async () => {
      rmSync(sandbox.path("lib/systemd/system/systemd-resolved.service"));
      sandbox.command("dpkg-query", "exit 1");

      await sandbox.node("install-node");

      expect(installed()[0]).toEqual([
        ...["--yes", "--no-install-recommends", "curl", "jq", "ca-certificates", "iptables"],
        ...[
          "libapr1",
          "libatomic1",
          "libcurl4",
          "libsasl2-modules",
          "libsvn1",
          "libunwind8",
          "systemd-resolved",
        ],
        ...["unattended-upgrades", "mesos", ...EXTRAS],
      ]);
    });

    it("that are unavailable fail the installation, with the error of the package index as the cause", async () => {
      sandbox.command("dpkg-query", "exit 1");
      sandbox.command(
        "apt-get",
        `if [[ $* == *update* ]]; then echo "E: Temporary failure resolving 'archive.example.com'"
         else echo 'E: Unable to locate package jq'; fi; exit 100`,
      );

      expect(await refusal()).toMatch(
        /cannot install curl jq .*E: Temporary failure resolving 'archive\.example\.com'/,
      );
    });

    it("do not include those that only some tasks need, which a machine image may lack", async () => {
      await sandbox.node("install-node");
      sandbox.command("dpkg-query", `[[ $* == *conntrack* ]] && exit 1; printf 'install ok installed '`);
      sandbox.command("apt-get", "echo 'E: no repository'; exit 100");

      const { code, stdout, stderr } = await sandbox.node("install-node");

      expect(code).toBe(0);
      expect(stdout + stderr).toContain(
        "cannot install zstd dnsmasq-base nftables conntrack: E: no repository",
      );
    });

    it("are tried again until DNS is back", async () => {
      sandbox.command("dpkg-query", "exit 1");
      sandbox.command(
        "apt-get",
        `[[ -e '${sandbox.path("tried")}' ]] || { touch '${sandbox.path("tried")}'; echo 'E: no DNS'; exit 100; }`,
      );

      expect((await sandbox.node("install-node")).code).toBe(0);
    });
  });

  describe("a download", () => {
    it("stops the boot if its checksum is wrong, even if another source would work", async () => {
      const wanted = "0".repeat(64);
      routes({ mesos: [{ ...DOWNLOAD, sha256: wanted }, DOWNLOAD] });

      expect(await refusal()).toMatch(
        new RegExp(`'artifacts.mesos' must.*https://example.com/mesos.deb; wanted ${wanted}, got ${SHA256}`),
      );
      expect(installed()).toEqual([]);
      expect(existsSync(sandbox.path(NOTES, "mesos"))).toBe(false);
    });

    test.each([
      ["https", "=https"],
      ["http", "=http,https"],
    ])(
      "over %s is accepted if its checksum matches, may redirect only to %s, and must not stall",
      async (scheme, redirects) => {
        const url = `${scheme}://example.com/mesos.deb`;
        routes({ mesos: [{ ...DOWNLOAD, url }] });
        serve(url, CONTENT);

        expect((await sandbox.node("install-node")).code).toBe(0);

        const [options] = sandbox.calls("curl");
        expect(options?.join(" ")).toContain(`--location --proto-redir ${redirects} --connect-timeout 10 `);
        expect(options?.join(" ")).toContain(" --speed-limit 1024 --speed-time 20 --max-time 600 ");
      },
    );

    it("of a package is installed with its dependencies", async () => {
      routes({ mesos: [{ ...DOWNLOAD, url: "https://example.com/a/mesos_1.deb" }] });
      serve("https://example.com/a/mesos_1.deb", CONTENT);

      await sandbox.node("install-node");

      expect(installed().at(-1)?.at(-1)).toMatch(/^\/.+\/mesos_1\.deb$/);
    });

    it("that is not a package is refused", async () => {
      routes({ mesos: [{ ...DOWNLOAD, url: "https://example.com/mesos.tar" }] });
      serve("https://example.com/mesos.tar", CONTENT);

      expect(await refusal()).toContain(
        "download https://example.com/mesos.tar (only a .deb can be installed)",
      );
    });
  });

  describe("a repository", () => {
    beforeEach(() => {
      routes({ mesos: [APT] });
      key([FINGERPRINT, "-"]);
      const list = sandbox.path("etc/apt/sources.list.d/cdktf-mesos.list");
      sandbox.command("apt-get", `[[ ! -e '${list}' ]] || cp '${list}' '${sandbox.path("list")}'`);
    });

    it("is trusted only with its key, and no longer once the package is installed", async () => {
      expect(await sandbox.node("install-node")).toMatchObject({ code: 0 });

      const keyFile = sandbox.path("etc/apt/keyrings/cdktf-mesos.asc");
      expect(sandbox.read("list")).toBe(
        `deb [arch=amd64 signed-by=${keyFile} check-valid-until=no] https://repo.example.com/Ubuntu/noble noble main\n`,
      );
      expect(installed().at(-1)?.at(-1)).toBe("aventer-mesos=1.11.0-0.7.1*");
      expect(note("mesos")).toBe("apt https://repo.example.com/Ubuntu aventer-mesos\n");
      expect(sandbox.snapshot("etc/apt")).toEqual({
        "etc/apt/apt.conf.d/60cdktf-mesos": expect.anything(),
        "etc/apt/sources.list.d/ubuntu.sources": expect.anything(),
      });
    });

    it("is the only one whose index is updated, and the other indexes stay", async () => {
      await sandbox.node("install-node");

      expect(aptCalls("update").at(-1)).toEqual(
        expect.arrayContaining([
          "--error-on=any",
          `Dir::Etc::sourcelist=${sandbox.path("etc/apt/sources.list.d/cdktf-mesos.list")}`,
          "Dir::Etc::sourceparts=-",
          "APT::Get::List-Cleanup=0",
        ]),
      );
    });

    it("is requested at its exact URL if that ends in a slash", async () => {
      routes({ mesos: [{ ...APT, url: "http://repo.example.com/Debian/" }] });
      await sandbox.node("install-node");

      expect(sandbox.read("list")).toMatch(/\] http:\/\/repo\.example\.com\/Debian\/ noble main\n$/);
    });

    it("with a revoked key stops the boot, even if another source would work", async () => {
      routes({ mesos: [APT, DOWNLOAD] });
      key([FINGERPRINT, "r"]);

      expect(await refusal()).toContain("(its key is revoked)");
      expect(existsSync(sandbox.path("list"))).toBe(false);
    });

    it("that is down is skipped for the next source", async () => {
      routes({ mesos: [APT, { kind: "distribution", package: "mesos" }] });
      sandbox.command(
        "apt-get",
        `[[ $* != *cdktf-mesos.list* ]] || { echo 'E: Failed to fetch X  Could not resolve X'; exit 100; }`,
      );

      expect((await sandbox.node("install-node")).code).toBe(0);
      expect(note("mesos")).toBe("distribution mesos\n");
    });

    it("that is down fails the installation with apt's error if it is the only source", async () => {
      sandbox.command(
        "apt-get",
        `[[ $* != *cdktf-mesos.list* ]] || { printf '%s\\n' 'E: Failed to fetch X  503 Busy' 'E: Some index files failed to download.'; exit 100; }`,
      );

      expect(await refusal()).toMatch(
        /'artifacts\.mesos' must.*got apt https:\/\/repo\.example\.com\/Ubuntu aventer-mesos \(E: Failed to fetch X  503 Busy\)/,
      );
    });

    describe("without a package for every system", () => {
      /** Runs on a system, with a repository that has packages for one code name, and returns the code names that were tried. */
      async function tried(system: string, published: string): Promise<string[]> {
        const [list, log] = [sandbox.path("etc/apt/sources.list.d/cdktf-mesos.list"), sandbox.path("tried")];
        sandbox.write("etc/os-release", `VERSION_CODENAME=${system}\n`);
        routes({ mesos: [APT, { kind: "onImage" }] });
        sandbox.command(
          "apt-get",
          `[[ $* == *cdktf-mesos.list* ]] || exit 0
          read -r _ _ _ _ url codename _ <'${list}'
          echo "\${url##*/} $codename" >>'${log}'
          [[ $codename == ${published} ]] || { echo "E: $codename does not have a Release file."; exit 100; }`,
        );
        expect((await sandbox.node("install-node")).code).toBe(0);
        return sandbox.read("tried").trimEnd().split("\n");
      }

      it.each(["trixie", "resolute"])("gives %s the package for Ubuntu 24.04", async (system) => {
        expect(await tried(system, "noble")).toEqual([`${system} ${system}`, "noble noble"]);
        expect(note("mesos")).toBe("apt https://repo.example.com/Ubuntu aventer-mesos\n");
      });

      it("gives a system its own package if there is one", async () => {
        expect(await tried("trixie", "trixie")).toEqual(["trixie trixie"]);
      });

      it("gives Debian 12 the package for Ubuntu 22.04, and none that needs newer libraries", async () => {
        expect(await tried("bookworm", "noble")).toEqual(["bookworm bookworm", "jammy jammy"]);
        expect(note("mesos")).toBe("onImage\n");
      });

      it.each(Object.entries(CODENAMES))(
        "asks %s for the same packages as a deploy does",
        async (system, all) => {
          expect(await tried(system, "none")).toEqual(all.map((codename) => `${codename} ${codename}`));
        },
      );
    });

    it("whose key is unavailable is not used", async () => {
      routes({ mesos: [{ ...APT, keyUrl: "https://repo.example.com/gone.asc" }] });

      expect(await refusal()).toContain("(curl: (22) The requested URL returned error: 404)");
    });
  });

  describe("the kernel's openvswitch", () => {
    const kernel = () => installed().filter((args) => args.at(-1)?.startsWith("linux-modules-extra-"));
    const without = (id: string) => {
      sandbox.command("modprobe", "exit 1");
      sandbox.write("etc/os-release", `ID=${id}\nVERSION_CODENAME=noble\n`);
    };

    it("is installed if the distribution has it in a package", async () => {
      without("ubuntu");
      sandbox.command("uname", "echo 6.8.0-1-test");
      await sandbox.node("install-node");

      expect(kernel().map((args) => args.at(-1))).toEqual(["linux-modules-extra-6.8.0-1-test"]);
    });

    it.each(["ubuntu", "debian"])(
      "is not looked for if the kernel has it, or no package does: %s",
      async (id) => {
        without(id);
        if (id === "ubuntu") sandbox.command("modprobe", "");
        await sandbox.node("install-node");

        expect(kernel()).toEqual([]);
      },
    );
  });

  describe("Weave's image", () => {
    it.each([
      ["echo 'curl: (22) error: 429' >&2; exit 1", "curl: (22) error: 429"],
      ["", "it has no /home/weave/weaver"],
    ])("is not installed in part, and the cause is named: %s", async (unpack, cause) => {
      sandbox.program(UNPACK, unpack);

      expect(await refusal()).toBe(
        `install-node: 'artifacts.weaveImages' must name a way that works, got image avhost/weave:3.0.2 (${cause})`,
      );
      expect(readdirSync(sandbox.path("opt"))).toEqual(["cdktf-mesos", "cdktf-mesos-node"]);
    });

    it("comes from its second source if the first fails", async () => {
      routes({ weaveImages: ["first:1", "second:2"].map((image) => ({ kind: "image", image })) });
      sandbox.program(UNPACK, `[[ $1 == second:2 ]] && ${UNPACKS}`);

      expect((await sandbox.node("install-node")).code).toBe(0);
      expect(note("weaveImages.pin")).toBe("second:2@sha256:1234\n");
    });

    it("comes from the Docker of a machine image, without a registry", async () => {
      routes({ weaveImages: [{ kind: "onImage" }] });
      sandbox.program("container/home/weave/weaver", "");
      sandbox.command(
        "docker",
        `case $1 in images) echo me/weave:3 ;; create) echo c1 ;; export) tar -c -C '${sandbox.path("container")}' . ;; esac`,
      );

      expect((await sandbox.node("install-node")).code).toBe(0);
      expect(sandbox.mode("opt/weave/home/weave/weaver")).toBe("755");
      expect(sandbox.calls("docker").slice(1)).toEqual([
        ["create", "--pull", "never", "me/weave:3"],
        ["export", "c1"],
        ["rm", "--volumes", "c1"],
      ]);
    });
  });

  describe("a program that is declared as preinstalled", () => {
    it("is used", async () => {
      routes({
        mesos: [{ kind: "onImage" }],
      });

      expect((await sandbox.node("install-node")).code).toBe(0);
      expect(note("mesos")).toBe("onImage\n");
    });

    it("fails the installation if it is missing", async () => {
      routes({ zooKeeper: [{ kind: "onImage" }] });
      sandbox.remove();
      sandbox = new NodeSandbox("master");
      sandbox.provideNode();
      routes({
        zooKeeper: [{ kind: "onImage" }],
      });
      sandbox.program(UNPACK, UNPACKS);
      sandbox.command("dpkg-query", "printf 'install ok installed '");
      sandbox.command("curl", downloads());
      sandbox.write("usr/local/bin/x", "");

      expect(await refusal()).toMatch(/'artifacts\.zooKeeper' must.*got onImage \(it is not there\)/);
    });
  });

  it("names dnsmasq if an agent cannot get it", async () => {
    rmSync(sandbox.path("usr/sbin/dnsmasq"));
    sandbox.command("dpkg-query", `[[ $* != *dnsmasq* ]] && printf 'install ok installed '`);
    sandbox.command("apt-get", "echo 'E: no repository'; exit 100");

    expect(await refusal()).toContain("cannot install dnsmasq-base: E: no repository");
  });

  it("names the libraries a program lacks", async () => {
    sandbox.command("ldd", String.raw`printf '\tlibunwind.so.8 => not found\n\tlibsvn.so.1 => not found\n'`);

    expect(await refusal()).toBe(
      "install-node: mesos-agent lacks libraries: libunwind.so.8 libsvn.so.1; " +
        "'artifacts.mesos' must be built for this distribution",
    );
  });

  it("accepts a program that is not an ELF file as it is", async () => {
    sandbox.command("ldd", "echo 'not a dynamic executable' >&2; exit 1");

    expect((await sandbox.node("install-node")).code).toBe(0);
  });

  it("fails if a program cannot be run", async () => {
    sandbox.command("mesos-agent", "echo 'exec format error' >&2; exit 126");

    expect(await refusal()).toMatch(/mesos-agent does not run: exec format error.*126.*'artifacts\.mesos'/);
  });

  it("fails if a program is for another processor, and does not take it for a script", async () => {
    sandbox.write("bin/mesos-agent", "\x7fELF\0\0(\n", 0o755);

    expect(await refusal()).toMatch(
      /^install-node: mesos-agent does not run: .*[Ee]xec format error, exit code 126; 'artifacts\.mesos'/,
    );
  });

  it("accepts a program that runs and does not know --help", async () => {
    sandbox.command("mesos-agent", "exit 1");

    expect((await sandbox.node("install-node")).code).toBe(0);
  });

  it("fails before any download if the table of sources is damaged", async () => {
    sandbox.write("etc/cdktf-mesos/artifacts.json", JSON.stringify(ROUTES).slice(0, 100));

    expect(await refusal()).toMatch(
      /^install-node: \/etc\/cdktf-mesos\/artifacts\.json must be JSON, got: .+; it came with this machine's user-data: replace the machine/,
    );
    expect(installed()).toEqual([]);
  });

  it("reports an artifact without a source", async () => {
    routes({ mesos: [] });

    expect(await refusal()).toBe("install-node: 'artifacts.mesos' must name a way that works, got none");
  });

  it("fails if the Mesos package contains no agent", async () => {
    sandbox.command("mesos-agent", "");
    sandbox.command("command", "");
    const script = sandbox.path("opt/cdktf-mesos/lib/role-agent.sh");
    sandbox.write(
      "opt/cdktf-mesos/lib/role-agent.sh",
      readFileSync(script, "utf8").replace(
        "ROLE_PROGRAMS+=(mesos-agent)",
        "ROLE_PROGRAMS+=(mesos-agent-of-no-package)",
      ),
    );

    expect(await refusal()).toBe(
      "install-node: 'artifacts.mesos' must bring mesos-agent-of-no-package, got none",
    );
  });
});
