import { existsSync, rmSync, symlinkSync } from "node:fs";

import type { ArtifactLock, PinnedRoute } from "../../lib/contracts/artifact-lock";
import { sha256 } from "../../lib/contracts/hash";
import { NodeSandbox } from "./node-sandbox";

const NOTES = "var/lib/cdktf-mesos/artifacts";

let sandbox: NodeSandbox;

/** A package is a file with its version, and an image has one program with its content. The last part of a URL is that content. */
function machine(place: "cloud" | "host" = "cloud"): void {
  sandbox = new NodeSandbox("agent", place);
  sandbox.write("etc/os-release", "VERSION_CODENAME=trixie\n");
  sandbox.command("mesos-agent", "");
  sandbox.command("mesos-master", "");
  sandbox.command("sync", "");
  sandbox.command("docker", "exit 1");
  sandbox.command(
    "curl",
    `url=\${*: -1}; [[ $url != *gone* ]] && basename "$url" .deb | tr -d '\\n' >"\${*: -2:1}"`,
  );
  sandbox.command("apt-get", `[[ $* != *.deb ]] || cp "\${*: -1}" ~/version`);
  sandbox.command(
    "dpkg-query",
    `case $* in --search*) echo 'mesos: /x' ;; *Version*) cat ~/version ;; *) [[ ! -e ~/version ]] || echo 'installed package mesos' ;; esac`,
  );
  sandbox.program(
    "opt/cdktf-mesos/bin/unpack-image",
    `[[ $1 != *gone* ]] && mkdir -p "$2/home/weave" && echo "\${1##*:}" >"$2/home/weave/weaver" && chmod +x "$2/home/weave/weaver" && echo sha256:1`,
  );
  sandbox.write("etc/cdktf-mesos/artifacts.json", JSON.stringify({ mesos: [pin("gone.own", "9")] }));
  has("weaveImages", "image first:old");
  sandbox.write("opt/weave/home/weave/weaver", "old\n", 0o755);
}

beforeEach(() => machine());
afterEach(() => sandbox.remove());

function has(name: string, source: string, version?: string): void {
  sandbox.write(`${NOTES}/${name}`, `${source}\n`);
  if (version !== undefined) sandbox.write("version", version);
}

function pin(host: string, version: string, codename = "noble"): PinnedRoute {
  const url = `https://${host}/${version}.deb`;
  return { kind: "download", url, sha256: sha256(version), codename, identity: version };
}

function mesos(...routes: PinnedRoute[]): ArtifactLock {
  return { mesos: { identity: "9", description: "Mesos 9", routes } };
}

/** The lock of a cluster whose Weave has this content. */
function weave(content: string, ...images: string[]): ArtifactLock {
  const identity = sha256(`${sha256(`${content}\n`)}  ./home/weave/weaver\n`);
  const routes = images.map((image) => ({ kind: "image" as const, image, sha256: identity, identity }));
  return { weaveImages: { identity, description: `Weave ${images[0]}`, routes } };
}

function follow(lock: ArtifactLock): ReturnType<NodeSandbox["node"]> {
  sandbox.write("etc/cdktf-mesos/artifacts.lock", JSON.stringify(lock));
  return sandbox.node("follow-lock");
}

describe("a machine that has booted without Mesos", () => {
  it("installs the first pinned package that fits its system and is there", async () => {
    const { code, stdout } = await follow(mesos(pin("a", "8", "jammy"), pin("gone", "9"), pin("b", "9")));

    expect([code, sandbox.read("version"), sandbox.read(`${NOTES}/mesos`)]).toEqual([
      0,
      "9",
      "download https://b/9.deb\n",
    ]);
    expect(stdout).toContain(`https://b/9.deb ${sha256("9")}`);
  });

  it("takes another version only if it cannot get the locked one, and then says so", async () => {
    expect((await follow(mesos(pin("a", "10", "trixie"), pin("a", "9")))).stderr).toBe("");
    rmSync(sandbox.path(NOTES, "mesos"));

    const { code, stderr } = await follow(mesos(pin("a", "10"), pin("gone", "9")));

    expect([code, sandbox.read("version")]).toEqual([0, "10"]);
    expect(stderr).toMatch(/warning: this machine has mesos 10 .* have Mesos 9/);
  });

  it("takes a pinned source that it has got since its boot", async () => {
    sandbox.write("etc/cdktf-mesos/artifacts.json", JSON.stringify({ mesos: [pin("mine", "9")] }));

    expect(await follow(mesos())).toMatchObject({ code: 0, stderr: "" });
    expect(sandbox.read(`${NOTES}/mesos`)).toBe("download https://mine/9.deb\n");
  });

  it("stops at a package that has changed since it was pinned", async () => {
    const { code, stderr } = await follow(mesos({ ...pin("a", "9"), sha256: "0".repeat(64) }, pin("b", "9")));

    expect([code, existsSync(sandbox.path("version"))]).toEqual([1, false]);
    expect(stderr).toContain("got another file from https://a/9.deb");
  });

  it.each([mesos(pin("gone", "9")), {}])("says why it gets none, and how to fix that: %#", async (lock) => {
    expect(await follow(lock)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/signed or pinned, .* download https:..gone.own.*save-artifacts/),
    });
  });

  it("stops if the package cannot run", async () => {
    sandbox.command("mesos-agent", "exit 127");

    expect((await follow(mesos(pin("a", "9")))).stderr).toContain("mesos-agent does not run");
  });

  it("lists the package for the removal of a host of your own", async () => {
    sandbox.remove();
    machine("host");
    for (const list of ["came", "proven"]) sandbox.write(`var/lib/cdktf-mesos/host/${list}`, "");
    sandbox.program("opt/cdktf-mesos/bin/correct-inventory", "");
    for (const file of ["passwd", "group"]) sandbox.write(`etc/${file}`, "");

    expect((await follow(mesos(pin("a", "9")))).code).toBe(0);
    expect(sandbox.read("var/lib/cdktf-mesos/host/came")).toBe("package mesos\n");
  });
});

describe("a machine that has booted with Mesos", () => {
  it.each(["9", "9.ubuntu2404", "9.debian12"])(
    "does nothing if it has the locked version: %s",
    async (version) => {
      has("mesos", "apt X mesos", version);

      expect(await follow({ ...mesos(pin("a", "9")), ...weave("old", "first:old") })).toEqual({
        code: 0,
        stdout: "",
        stderr: "",
      });
      expect([sandbox.calls("curl"), sandbox.calls("apt-get")]).toEqual([[], []]);
    },
  );

  it("goes back to the locked version, and to no other", async () => {
    has("mesos", "apt X mesos", "10");

    expect(await follow(mesos(pin("a", "8"), pin("a", "9")))).toMatchObject({ code: 0, stderr: "" });
    expect(sandbox.read("version")).toBe("9");
    expect(sandbox.calls("apt-get").at(-1)).toContain("--allow-downgrades");
  });

  it.each([
    ["apt X mesos", "gone"],
    ["artifactFolder", "a"],
    ["onImage, apt X mesos", "a"],
  ])("keeps another version by %s, and says how it differs", async (source, host) => {
    has("mesos", source, "10");

    const { code, stderr } = await follow(mesos(pin(host, "9")));

    expect([code, sandbox.read("version")]).toEqual([0, "10"]);
    expect(stderr).toContain(
      `warning: this machine has mesos 10 (${source}), but the cluster's first ones have Mesos 9`,
    );
  });
});

describe("a machine that has booted with another Weave", () => {
  beforeEach(() => has("mesos", "apt X mesos", "9"));
  const weaver = () => sandbox.read("opt/weave/home/weave/weaver");

  it("takes the first image with the locked programs", async () => {
    expect((await follow(weave("new", "gone:new", "moved:other", "second:new"))).code).toBe(0);
    expect([weaver(), sandbox.read(`${NOTES}/weaveImages`)]).toEqual(["new\n", "image second:new\n"]);
  });

  it("does not join with an image that only a tag names", async () => {
    const { code, stderr } = await follow(weave("new", "moved:other"));

    expect([code, weaver()]).toEqual([1, "old\n"]);
    expect(stderr).toMatch(
      /first ones have Weave moved:other, which it cannot get: .*other files.*save-artifacts/,
    );
  });

  it.each([
    ["a link", () => symlinkSync("/etc/x", sandbox.path("opt/weave/home/iptables")), 1],
    ["a setting", () => sandbox.write("opt/weave/etc/ld-musl-x86_64.path", ""), 1],
    ["a file of the router's unit", () => sandbox.write("opt/weave/etc/resolv.conf", ""), 0],
  ])("compares its image with the locked one if it has %s more", async (_, add, code) => {
    add();

    expect((await follow(weave("old", "gone:old"))).code).toBe(code);
  });

  it("joins with a warning if the user has pinned its image", async () => {
    has("weaveImages", "image mine@sha256:old");

    expect(await follow(weave("new", "gone:new"))).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("warning"),
    });
  });

  it("leaves no file behind", async () => {
    await follow(weave("new", "moved:other"));
    rmSync(sandbox.path("opt/cdktf-mesos"), { recursive: true });

    expect(Object.keys(sandbox.snapshot("run", "opt"))).toEqual(["opt/weave/home/weave/weaver"]);
  });
});
