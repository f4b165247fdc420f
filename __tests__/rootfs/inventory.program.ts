import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";

const NOTES = "var/lib/cdktf-mesos/host";
const HISTORY = "var/log/apt/history.log";

describe("the list of a node's packages, with the real apt and dpkg in a folder", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    const root = sandbox.directory;
    for (const folder of [
      "etc/apt/apt.conf.d",
      "var/cache/apt/archives/partial",
      "var/lib/apt/lists",
      "var/log/apt",
      NOTES,
    ])
      mkdirSync(sandbox.path(folder), { recursive: true });
    for (const file of ["var/lib/dpkg/status", "etc/passwd", "etc/group", "etc/apt/sources.list"])
      sandbox.write(file, "");
    sandbox.write("apt.conf", `Dir "${root}"; Dir::Bin::dpkg "${root}/bin/dpkg"; APT::Sandbox::User "root";`);
    sandbox.command("apt-get", `APT_CONFIG=${root}/apt.conf exec -a apt-get /usr/bin/apt-get "$@"`);
    sandbox.command(
      "dpkg",
      `PATH+=:/usr/sbin exec /usr/bin/dpkg --root=${root} --log=/dev/null --force-not-root,script-chrootless "$@"`,
    );
    sandbox.command("dpkg-query", `exec /usr/bin/dpkg-query --admindir=${root}/var/lib/dpkg "$@"`);
  });

  afterEach(() => sandbox.remove());

  /** Builds a package that creates a system user of its own name, and returns its path. */
  function deb(name: string, fields = "Version: 1"): string {
    const folder = `packages/${name}-${fields.replace(/\W/g, "")}`;
    sandbox.write(
      `${folder}/DEBIAN/control`,
      `Package: ${name}\n${fields}\nArchitecture: all\nMaintainer: test\nDescription: test\n`,
    );
    sandbox.program(`${folder}/DEBIAN/postinst`, `echo ${name}:x:100:100 >>${sandbox.path("etc/passwd")}`);
    execFileSync("dpkg-deb", ["--build", "-Znone", sandbox.path(folder)]);
    return sandbox.path(`${folder}.deb`);
  }

  async function run(...lines: string[]): Promise<void> {
    expect(await sandbox.shell(["node", "apt", "inventory", "place"], lines.join("\n"))).toMatchObject({
      code: 0,
    });
  }

  const OURS = "package router\nuser router\n";

  it("has nothing of an upgrade that ends during the setup", async () => {
    await run(
      `apt-get install --yes ${deb("sshd")}`,
      `dpkg --unpack ${deb("sshd", "Version: 2")}`,
      "inventory_begin",
      `apt-get install --yes ${deb("kernel")}`,
      `apt_install ${deb("router")}`,
      "inventory_end",
    );

    expect(sandbox.read(`${NOTES}/came`)).toBe(OURS);
  });

  it("has only our packages after an interrupted setup, and keeps them when apt's log is gone", async () => {
    await run("inventory_begin", `apt_install ${deb("router")}`, `dpkg --install ${deb("mail")}`);
    await run("inventory_end");
    rmSync(sandbox.path(HISTORY));
    await run("inventory_begin", `dpkg --install ${deb("editor")}`, "inventory_end");

    expect(sandbox.read(`${NOTES}/came`)).toBe(OURS);
  });

  it("without proofs loses what the rotated logs do not show as ours", async () => {
    await run(
      `apt_install ${deb("router")} ${deb("editor")}`,
      `gzip <~/${HISTORY} >~/${HISTORY}.10.gz && rm ~/${HISTORY}`,
      "dpkg --purge editor",
      `apt-get install --yes ${deb("editor")}`,
      `gzip <~/${HISTORY} >~/${HISTORY}.2.gz && rm ~/${HISTORY}`,
      `dpkg --install ${deb("sshd")}`,
    );
    // The package's script has this word, but a person's account is never ours.
    appendFileSync(sandbox.path("etc/passwd"), "echo:x:1000:1000\n");
    sandbox.write(`${NOTES}/came`, `package editor\npackage sshd\n${OURS}user echo\nuser sshd\n`);

    expect(await sandbox.node("correct-inventory")).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(sandbox.read(`${NOTES}/came`)).toBe(OURS);
  });

  it("never grows at the cost of a package of the owner", async () => {
    await run(`dpkg --install ${deb("mail")}`);
    const { code, stderr } = await sandbox.shell(
      ["node", "apt", "place"],
      `apt_install ${deb("router", "Version: 1\nConflicts: mail")}`,
    );

    expect([code, stderr]).toEqual([1, expect.stringContaining("remove is disabled")]);
  });

  it("is finished before an old host is cleaned, whose script and lost resolvconf are corrected too", async () => {
    const forget = "opt/cdktf-mesos/lib/forget.sh";
    await run("inventory_begin", `apt_install ${deb("router")}`);
    sandbox.write(forget, `  rm -rf ${sandbox.path("var/lib/mesos")} /others\n`);
    sandbox.write(`${NOTES}/resolver`, "DNS=192.0.2.1 192.0.2.2\nDomains=a.example b.example\n");
    symlinkSync("../run/resolvconf/resolv.conf", sandbox.path(NOTES, "resolv.conf"));
    // That of an old host corrects nothing.
    const inventory = "opt/cdktf-mesos/lib/inventory.sh";
    sandbox.write(inventory, sandbox.read(inventory).replace(/.*bin\/correct-inventory"\n/, ""));
    const scripts = ["prepare-removal", "correct-inventory", "spare-docker"];
    const sent = sandbox.write(
      "sent",
      scripts.map((name) => sandbox.read(`opt/cdktf-mesos/bin/${name}`)).join(""),
    );

    expect(await sandbox.run(sent, [])).toEqual({ code: 0, stdout: "", stderr: "" });

    expect(sandbox.read(`${NOTES}/came`)).toBe(OURS);
    expect(sandbox.machineWords(sandbox.read(forget))).toBe(
      "  rm -rf /var/lib/mesos/*; rmdir /var/lib/mesos 2>/dev/null || true; rm -rf /others\n",
    );
    expect(sandbox.read(`${NOTES}/resolv.conf`)).toBe(
      "nameserver 192.0.2.1\nnameserver 192.0.2.2\nsearch a.example b.example\n",
    );
  });
});
