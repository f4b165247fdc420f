import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { findProgram } from "../../client/terminal/find-program";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const MAIN = join(__dirname, "../../development/first-run/main.js");
const PROGRAMS = ["curl", "jq", "ssh", "openssl", "ip", "flock", "nsenter", "unshare", "terraform", "git"];
const SUDO = process.getuid?.() === 0 ? "" : "sudo ";
const LOCKED = {
  "": { version: "1.0.0" },
  "node_modules/a": { version: "1.0.0", integrity: "sha512-a" },
  "node_modules/for-macos": { version: "1.0.0", optional: true },
  "node_modules/cdktf-mesos-compilers": { resolved: "development/package/compilers", link: true },
};

describe("the preparation for npm start and npm test", () => {
  let folder: ReturnType<typeof temporaryDirectory>;
  const path = (name: string) => join(folder.directory, name);

  function write(name: string, text: string): void {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), text, { mode: 0o755 });
  }
  const program = (name: string, body = "") => write(`bin/${name}`, `#!/bin/sh\n${body}\n`);
  const without = (...names: string[]) => names.forEach((name) => rmSync(path(`bin/${name}`)));
  const lock = (name: string, packages: object) => write(name, JSON.stringify({ packages }));
  const installed = (packages: object) => lock("node_modules/.package-lock.json", packages);
  const npmCalls = () => (existsSync(path("calls")) ? readFileSync(path("calls"), "utf8") : "");

  function prepare(...others: string[]) {
    const env = { PATH: path("bin"), XDG_CACHE_HOME: path("cache") };
    const options = { cwd: folder.directory, env, encoding: "utf8" } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...others], options);
    expect(stdout).toBe("");
    return { status, stderr };
  }

  beforeEach(() => {
    folder = temporaryDirectory();
    for (const name of PROGRAMS) program(name);
    program("npm", 'echo "$@" >>calls');
    symlinkSync(findProgram("bash"), path("bin/bash"));
    lock("package-lock.json", LOCKED);
  });
  afterEach(() => folder.remove());

  it.each([
    [
      "apt-get",
      `${SUDO}apt-get update && ${SUDO}apt-get install -y jq openssh-client iproute2 util-linux git python3 python3-pip`,
    ],
    ["dnf", `${SUDO}dnf install -y jq openssh-clients iproute util-linux git python3 python3-pip`],
    ["pacman", `${SUDO}pacman -S --needed jq openssh iproute2 util-linux git python python-pip`],
  ])(
    "names all missing programs at once, with one command for %s, and does nothing else",
    (installer, command) => {
      program(installer, 'echo "$@" >>calls');
      without("jq", "ssh", "ip", "flock", "unshare", "git", "terraform");

      expect(prepare("git")).toEqual({
        status: 1,
        stderr:
          "cdktf-mesos: these programs are missing: jq, ssh, ip, flock, unshare, git, python3, pip; " +
          `install them with:\n\n  ${command}\n\n`,
      });
      expect(npmCalls()).toBe("");
    },
  );

  it("stops npm start before it installs anything if namespaces are forbidden", () => {
    const { scripts } = JSON.parse(readFileSync(join(MAIN, "../../../package.json"), "utf8"));
    const [, args = ""] = /main\.js (.*?) &&/.exec(scripts.start) ?? [];
    program("unshare", "echo 'unshare: no' >&2; exit 1");
    program("apt-get", 'echo "$@" >>calls');
    without("jq");

    expect(prepare(...args.split(" "))).toEqual({
      status: 1,
      stderr: expect.stringMatching(/^cdktf-mesos: a rehearsal needs user namespaces, got "unshare: no"; /),
    });
    expect(npmCalls()).toBe("");
  });

  it("names the package if it does not know the package manager", () => {
    without("ip");

    expect(prepare()).toEqual({
      status: 1,
      stderr:
        "cdktf-mesos: this program is missing: ip; install it with your package manager; Debian calls the packages: iproute2\n",
    });
  });

  describe("without jq on Debian", () => {
    beforeEach(() => {
      without("jq");
      for (const name of ["mkdir", "rm", "mv", "chmod", "find", "id"])
        symlinkSync(findProgram(name), path(`bin/${name}`));
      installed(LOCKED);
    });

    it("downloads a private copy once, which runs with its own libraries", () => {
      program("apt-get");
      const jq = `printf '#!/bin/sh\\necho "$LD_LIBRARY_PATH $1"\\n' >"$3/usr/bin/jq" && chmod +x "$3/usr/bin/jq"`;
      program("dpkg-deb", `mkdir -p "$3/usr/bin" "$3/usr/lib/x86_64-linux-gnu" && ${jq}`);
      const copies = path("cache/cdktf-mesos/programs");

      expect(prepare()).toEqual({
        status: 0,
        stderr: `not installed: jq; downloading private copies to ${copies}\n`,
      });
      expect(prepare()).toEqual({ status: 0, stderr: "" });
      const { stdout } = spawnSync(join(copies, "bin/jq"), ["a b"], { encoding: "utf8" });
      expect(stdout).toBe(`${copies}/files/usr/lib/x86_64-linux-gnu a b\n`);
    });

    it("shows why the download failed, and the command that installs it", () => {
      program("apt-get", "echo 'E: no network' >&2; exit 100");

      expect(prepare()).toEqual({
        status: 1,
        stderr: expect.stringMatching(
          /\nE: no network\ncdktf-mesos: this program is missing: jq; [^]* install -y jq\n/,
        ),
      });
    });
  });

  it("installs the packages of a fresh clone, and says so", () => {
    expect(prepare()).toEqual({ status: 0, stderr: "installing the packages (npm ci, about a minute)\n" });
    expect(npmCalls()).toMatch(/^ci --include=dev .*\n$/);
  });

  it("leaves installed packages alone, also without those for other systems", () => {
    installed({ "node_modules/a": LOCKED["node_modules/a"] });

    expect(prepare()).toEqual({ status: 0, stderr: "" });
    expect(npmCalls()).toBe("");
  });

  it.each([
    ["another version", { "node_modules/a": { version: "0.9.0", integrity: "sha512-a" } }],
    ["another checksum", { "node_modules/a": { version: "1.0.0", integrity: "sha512-b" } }],
    ["a new package", {}],
    ["a package less", { ...LOCKED, "node_modules/b": { version: "1.0.0" } }],
  ])("installs again if the lock file has %s", (_, packages) => {
    installed(packages);

    expect(prepare().stderr).toContain(
      "installing the packages again, because package-lock.json has changed",
    );
    expect(npmCalls()).toMatch(/^ci /);
  });

  it("ends npm on Ctrl-C, which would continue and then remove the files of the next installation", async () => {
    program("npm", `trap '' INT; echo unpacking; exec ${findProgram("sleep")} 600`);
    const env = { PATH: path("bin"), XDG_CACHE_HOME: path("cache") };
    const child = spawn(process.execPath, [MAIN], { cwd: folder.directory, env });
    child.stderr.on("data", (text: Buffer) => text.includes("unpacking") && child.kill("SIGINT"));

    // "close" comes when npm has closed the output too
    expect(await once(child, "close")).toEqual([null, "SIGINT"]);
  });

  it("fails if npm does", () => {
    program("npm", "echo 'npm error network' >&2; exit 1");

    expect(prepare()).toEqual({
      status: 1,
      stderr: expect.stringMatching(
        /npm error network\ncdktf-mesos: npm ci could not install the packages; /,
      ),
    });
  });
});
