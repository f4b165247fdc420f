import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";

import { findProgram } from "../../client/terminal/find-program";
import { Sandbox, shipped } from "./sandbox";
import { testWith } from "./test-with";

/** Since this version systemd-analyze verifies a unit without those it names. */
const SYSTEMD_OF_ONE = 250;
/** The script sees no other programs of this computer. */
const TOOLS = "bash cat cp gzip install mktemp mv readlink rm sed sha256sum sync tar".split(" ");
const URL = "https://example.com/node.tar.gz";

const nodeScript = (version: string) =>
  `#!/bin/bash\nif [[ $1 == --version ]]; then echo v${version}; else echo "$*"; fi\n`;

describe("install-launcher", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.launcher();
    sandbox.relocate("launcher/lib/node-js.sh", "/opt/cdktf-mesos/lib");
    root = sandbox.path("root");
    for (const tool of TOOLS) symlinkSync(findProgram(tool), sandbox.path("bin", tool));
    for (const command of ["flock", "jq", "mesos-execute", "systemctl", "sleep"])
      sandbox.command(command, "");
    sandbox.command("uname", "echo x86_64");
  });

  afterEach(() => sandbox.remove());

  const install = (...downloads: string[]) =>
    sandbox.run(sandbox.path("launcher/bin/install-launcher"), [root, "3", ...downloads], {
      PATH: sandbox.path("bin"),
    });
  const ranOn = (node: string) => ({
    code: 0,
    stdout: `${sandbox.path("launcher/launcher.js")} install-launcher ${root} 3 ${sandbox.path(node)}\n`,
  });
  const aptInstalls = () => sandbox.calls("apt-get").filter((args) => args.includes("install"));

  function offerPackage(version: string, before = ""): void {
    sandbox.write("package", nodeScript("12.22.9"), 0o755);
    sandbox.command("dpkg-query", "exit 1");
    sandbox.command("apt-cache", `printf 'nodejs:\\n  Installed: (none)\\n  Candidate: ${version}\\n'`);
    sandbox.command("apt-get", `[[ $* == *install* ]] || exit 0\n${before}\ncp ~/package ~/bin/node`);
  }

  /** @returns the checksum of the archive */
  function offerDownload(): string {
    sandbox.write("node-v22/bin/node", nodeScript("22.22.0"), 0o755);
    const archive = execFileSync("tar", ["-cz", "-C", sandbox.directory, "node-v22"]);
    writeFileSync(sandbox.path("archive"), archive);
    sandbox.command("curl", 'cp ~/archive "${*: -2:1}"');
    return createHash("sha256").update(archive).digest("hex");
  }

  it("names everything the host lacks, before it changes anything", async () => {
    offerPackage("18.19.0");
    for (const command of ["jq", "mesos-execute"]) rmSync(sandbox.path("bin", command));

    expect(await install()).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "install-launcher: this host lacks: jq mesos-execute; a launcher needs sshd, sudo, systemd, bash 4 or newer, " +
        "curl, jq and mesos-execute\n",
    });
    expect(sandbox.calls("apt-get")).toEqual([]);
  });

  it("uses a Node that is there and recent enough", async () => {
    offerPackage("18.19.0");
    sandbox.write("bin/node", nodeScript("12.21.0"), 0o755);
    sandbox.write("bin/nodejs", nodeScript("12.22.0"), 0o755);

    expect(await install()).toMatchObject(ranOn("bin/nodejs"));
    expect(sandbox.calls("apt-get")).toEqual([]);
  });

  it("does not use a snap, which the unit cannot start", async () => {
    symlinkSync(sandbox.write("usr/bin/snap", nodeScript("20.0.0"), 0o755), sandbox.path("bin/node"));

    expect(await install()).toMatchObject({ code: 1 });
  });

  it("installs the system's package, and waits for others that use apt", async () => {
    offerPackage(
      "12.22.9~dfsg-1ubuntu3",
      "[[ -e ~/waited ]] || { : >~/waited; echo 'E: Could not get lock'; exit 100; }",
    );

    expect(await install()).toMatchObject(ranOn("bin/node"));
    expect(aptInstalls().map((args) => args.at(-1))).toEqual(["nodejs", "nodejs"]);
  });

  it("records the package for removal when a host of your own leaves the cluster", async () => {
    offerPackage("18.19.0", "echo install >>~/noted");
    for (const library of ["node", "place"])
      sandbox.write(`opt/cdktf-mesos/lib/${library}.sh`, "node_lock() { :; }");
    sandbox.write(
      "opt/cdktf-mesos/lib/inventory.sh",
      "inventory_begin() { echo begin >>~/noted; }; inventory_end() { echo end >>~/noted; }",
    );

    expect(await install()).toMatchObject(ranOn("bin/node"));
    expect(sandbox.read("noted")).toBe("begin\ninstall\nend\n");
  });

  it.each<[string, () => void]>([
    ["the package is too old", () => offerPackage("10.19.0~dfsg-3ubuntu1")],
    ["no repository has the package", () => offerPackage("(none)")],
    [
      "the owner has installed an old package",
      () => {
        offerPackage("18.19.0");
        sandbox.command("dpkg-query", "printf 'install ok installed'");
      },
    ],
    ["the system has no apt", () => undefined],
  ])("downloads Node once, for its architecture, if %s", async (_, arrange) => {
    arrange();
    const downloads = ["aarch64", "0", "https://example.com/other", "x86_64", offerDownload(), URL];

    expect([await install(...downloads), await install(...downloads)]).toMatchObject([
      ranOn("root/node"),
      ranOn("root/node"),
    ]);
    expect(sandbox.calls("curl").map((args) => args.at(-1))).toEqual([URL]);
    expect(aptInstalls()).toEqual([]);
  });

  it("fails with the fix, and changes nothing, if the download is the wrong file", async () => {
    const sum = offerDownload();

    expect(await install("x86_64", "0", URL)).toEqual({
      code: 1,
      stdout: "",
      stderr:
        `install-launcher: downloading ${URL}\ninstall-launcher: ${URL} must have the SHA-256 0, got ${sum}\n` +
        "install-launcher: this host lacks Node 12.22 or newer, and could not get it; install the package nodejs, " +
        "or put node into /usr/local/bin, and deploy again\n",
    });
    expect(existsSync(root)).toBe(false);
  });

  it("prints its usage", async () => {
    expect(await install("x86_64")).toMatchObject({ code: 2, stderr: expect.stringMatching(/^usage: /) });
  });

  testWith(
    "systemd-analyze",
    "has a unit that systemd accepts, for any folder of the launcher",
    async () => {
      // all that a directory's name may hold, see LauncherOptions
      const text = readFileSync(shipped("mesos/launcher/lib/mesos-launcher.service"), "utf8")
        .replace("@NODE@", process.execPath)
        .replace("@LAUNCHER_ROOT@", "/-o/..p/T.9_-/launcher");
      const options = [
        "verify",
        "--man=no",
        "--recursive-errors=no",
        sandbox.write("mesos-launcher.service", text),
      ];

      expect(spawnSync("systemd-analyze", options, { encoding: "utf8" })).toMatchObject({
        status: 0,
        stdout: "",
        stderr: "",
      });
    },
    SYSTEMD_OF_ONE,
  );
});
