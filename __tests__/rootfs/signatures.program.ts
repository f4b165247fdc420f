/** The real apt and gpg read repositories in folders. Only curl and dpkg are replaced. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import {
  buildRepository,
  KEY_FILE,
  signRepository,
} from "../../simulation/lab/programs/package/apt-repository";
import { NodeSandbox } from "./node-sandbox";

const RELEASE = "noble/dists/noble/Release";
const IN_RELEASE = "noble/dists/noble/InRelease";
const PACKAGE = "noble/pool/main/mesos.deb";
const INDEX = "noble/dists/noble/main/binary-amd64/Packages";
const FALLBACK = "https://example.com/fallback.deb";
const NOTES = "var/lib/cdktf-mesos/artifacts";

/** The stage with Debian 13 puts apt 3 first, which would verify with sqv. */
const APT = execFileSync("sh", ["-c", "command -v apt-get"], { encoding: "utf8" }).trim();

type Kind = "valid" | "expired" | "other";

describe("a signed repository of Mesos", () => {
  const fingerprints: Partial<Record<Kind, string>> = {};
  let built: string;
  let sandbox: NodeSandbox;

  beforeAll(async () => {
    built = fs.mkdtempSync(join(tmpdir(), "signatures-"));
    fs.mkdirSync(join(built, "package/DEBIAN"), { recursive: true, mode: 0o755 });
    const control = "Package: mesos\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n";
    fs.writeFileSync(join(built, "package/DEBIAN/control"), control);
    execFileSync("dpkg-deb", ["--build", "package", "mesos.deb"], { cwd: built });
    const valid = await buildRepository([join(built, "mesos.deb")], "noble", join(built, "valid"));
    fingerprints.valid = valid.fingerprint;
    for (const kind of ["expired", "other"] as const) {
      fs.cpSync(join(built, "valid"), join(built, kind), { recursive: true });
      const [release, key] = [join(built, kind, RELEASE), join(built, kind, KEY_FILE)];
      fingerprints[kind] = (await signRepository(release, key, kind === "expired")).fingerprint;
    }
  });
  afterAll(() => fs.rmSync(built, { recursive: true }));
  afterEach(() => sandbox.remove());

  /** Makes a machine whose first source is a copy of a repository, and whose second has no signature. */
  function machineWith(kind: Kind): void {
    sandbox = new NodeSandbox("agent");
    fs.cpSync(join(built, kind), sandbox.path("served"), { recursive: true });
    sandbox.write("etc/os-release", "VERSION_CODENAME=noble\n");
    for (const folder of [
      "etc/apt/sources.list.d",
      "etc/apt/preferences.d",
      "var/lib/apt/lists",
      "var/cache/apt/archives",
    ])
      sandbox.write(`${folder}/partial/.keep`, "");
    sandbox.write("var/lib/dpkg/status", "");
    sandbox.write("apt.conf", `Dir "${sandbox.directory}/"; APT::Sandbox::User "root";\n`);
    sandbox.command("apt-get", `APT_CONFIG='${sandbox.path("apt.conf")}' exec '${APT}' --download-only "$@"`);
    sandbox.command("curl", `cp '${sandbox.path("served")}'/"$(basename "\${@: -1}")" "\${@: -2:1}"`);
    const signed = {
      kind: "apt",
      package: "mesos",
      url: `copy:${sandbox.path("served")}`,
      keyUrl: `https://example.com/${KEY_FILE}`,
      keyFingerprint: fingerprints[kind],
    };
    const mesos = [signed, { kind: "download", url: FALLBACK }];
    sandbox.write("etc/cdktf-mesos/artifacts.json", JSON.stringify({ mesos }));
  }

  const install = () =>
    sandbox.shell(["node", "apt", "artifacts", "download"], "PLACE_APT_OPTIONS=(); artifact_install mesos");
  const notes = () => sandbox.snapshot("var/lib/cdktf-mesos");
  const downloaded = () =>
    fs.readdirSync(sandbox.path("var/cache/apt/archives")).filter((name) => name.endsWith(".deb"));
  const serve = (file: string, text: string) => sandbox.write(`served/${file}`, text);
  const served = (file: string) => sandbox.read(`served/${file}`);
  const remove = (file: string) => fs.rmSync(sandbox.path("served", file), { recursive: true });
  const ofOther = (file: string) => fs.readFileSync(join(built, "other", file), "utf8");

  it.each<Kind>(["valid", "expired"])(
    "installs with a key that is %s, and notes the package's checksum",
    async (kind) => {
      machineWith(kind);
      const sum = createHash("sha256")
        .update(fs.readFileSync(sandbox.path("served", PACKAGE)))
        .digest("hex");

      expect(await install()).toMatchObject({ code: 0, stderr: "" });
      expect(downloaded()).toEqual(["mesos_1_all.deb"]);
      expect(sandbox.read(`${NOTES}/mesos`)).toMatch(/^apt copy:/);
      expect(sandbox.read(`${NOTES}/mesos.pin`)).toBe(`copy:${sandbox.path("served", PACKAGE)} ${sum}\n`);
    },
  );

  const otherKey = () => serve(KEY_FILE, ofOther(KEY_FILE));
  const otherSigner = () => serve(IN_RELEASE, ofOther(IN_RELEASE));
  const damagedSignature = () =>
    serve(IN_RELEASE, served(IN_RELEASE).replace(/(SIGNATURE-----\n\n)..../, "$1AAAA"));
  const unknownError = () => sandbox.command("apt-get", "echo 'E: new words'; exit 100");
  const changedRelease = () => serve(IN_RELEASE, served(IN_RELEASE).replace("Suite:", "Label: x\nSuite:"));
  const changedIndex = () => serve(INDEX, served(INDEX).replace("Version: 1", "Version: 2"));

  describe.each<Kind>(["valid", "expired"])("with a key that is %s", (kind) => {
    it.each<[string, () => unknown, string]>([
      ["a changed list of indexes", changedRelease, "BADSIG"],
      ["a changed index", changedIndex, "Hash Sum mismatch|Undetermined Error"],
      ["a damaged signature", damagedSignature, "NODATA"],
      ["a changed package", () => serve(PACKAGE, "x"), "Hash Sum mismatch|Undetermined Error"],
      ["an unknown error", unknownError, "new words"],
    ])("stops the setup if it has %s", async (_, change, reason) => {
      machineWith(kind);
      change();

      expect(await install()).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(`'artifacts.mesos' must have a valid signature, got .*(${reason})`),
      });
      expect([downloaded(), notes()]).toEqual([[], {}]);
      expect(Object.keys(sandbox.snapshot("etc/apt")).join()).not.toMatch(/cdktf-mesos\.(list|asc)/);
    });

    it.each<[string, () => unknown, string]>([
      ["another key", otherKey, "its key must have the fingerprint"],
      ["the signature of another key", otherSigner, "not signed"],
      ["no signature", () => remove(IN_RELEASE), "not signed"],
    ])("installs nothing from it if it has %s", (_, change, reason) => expectSkipped(kind, change, reason));
  });

  it.each<[string, () => unknown, string]>([
    ["it has a second key", () => serve(KEY_FILE, served(KEY_FILE) + ofOther(KEY_FILE)), "fingerprint"],
    ["its key is gone", () => remove(KEY_FILE), "No such file"],
    ["a web page has replaced its key", () => serve(KEY_FILE, "<html>"), "has no key"],
    ["it is gone", () => remove("noble"), "Release"],
    ["its package is gone", () => remove(PACKAGE), "failed to download"],
    ["a web page has replaced its index", () => serve(IN_RELEASE, "<html>"), "InRelease"],
  ])("is skipped if %s", (_, change, reason) => expectSkipped("valid", change, reason));

  /** The boot goes on without Mesos, and leaves the unpinned source to the deploy. */
  async function expectSkipped(kind: Kind, change: () => unknown, reason: string): Promise<void> {
    machineWith(kind);
    change();

    expect((await install()).code).toBe(0);
    expect(notes()).toEqual({ [`${NOTES}/mesos.failures`]: expect.stringContaining(reason) });
    expect(downloaded()).toEqual([]);
    expect(sandbox.calls("curl").flat()).not.toContain(FALLBACK);
  }
});
