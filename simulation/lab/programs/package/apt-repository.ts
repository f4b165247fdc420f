import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { run } from "./run";

/** An apt repository, signed with a key that is created for it and deleted afterwards. */
export interface AptRepository {
  /** Fingerprint of the key: 40 hexadecimal digits. */
  readonly fingerprint: string;
}

const OWNER = "The lab's stand-ins <root@localhost>";

/** The name of the key's file, in the repository's folder. */
export const KEY_FILE = "key.asc";

/** Makes a repository of packages for one release of a distribution, in `CODENAME/` below a folder. */
export async function buildRepository(
  debs: readonly string[],
  codename: string,
  directory: string,
): Promise<AptRepository> {
  const root = path.join(directory, codename);
  const pool = path.join(root, "pool/main");
  const index = `dists/${codename}/main/binary-amd64`;
  fs.mkdirSync(pool, { recursive: true });
  fs.mkdirSync(path.join(root, index), { recursive: true });
  for (const deb of debs) fs.copyFileSync(deb, path.join(pool, path.basename(deb)));
  const packages = await run("apt-ftparchive", ["packages", "pool/main"], { cwd: root });
  fs.writeFileSync(path.join(root, index, "Packages"), packages);
  const release = path.join(root, "dists", codename);
  const options = [`Suite=${codename}`, `Codename=${codename}`, "Components=main", "Architectures=amd64"];
  const args = options.flatMap((option) => ["-o", `APT::FTPArchive::Release::${option}`]);
  fs.writeFileSync(path.join(release, "Release"), await run("apt-ftparchive", [...args, "release", release]));
  return signRepository(path.join(release, "Release"), path.join(directory, KEY_FILE));
}

/**
 * Times in the past at which an expired key is created, limited to a day, and used, in gpg's format. sqv would accept a signature from
 * before the key's end.
 */
const LONG_AGO = { made: "20240101T000000", limited: "20240101T120000", used: "20240103T000000" };

/**
 * Signs a repository with a new key.
 *
 * @param release its file `Release`
 * @param keyFile where the key is written to
 * @param expired whether the key was valid only for a day in the past
 */
export async function signRepository(
  release: string,
  keyFile: string,
  expired = false,
): Promise<AptRepository> {
  // not beside the repository, because gpg makes sockets in it, whose paths may have 107 characters
  const home = fs.mkdtempSync(path.join(os.tmpdir(), "gnupg-"));
  const gpg = (when: keyof typeof LONG_AGO, ...args: string[]) => {
    const clock = expired ? ["--faked-system-time", LONG_AGO[when]] : [];
    return run("gpg", ["--homedir", home, "--batch", "--quiet", "--yes", ...clock, ...args]);
  };
  try {
    await gpg("made", "--passphrase", "", "--quick-generate-key", OWNER, "ed25519", "sign", "never");
    const listed = await gpg("used", "--with-colons", "--list-keys");
    const fingerprint = /^fpr:+([0-9A-F]{40}):/m.exec(listed)?.[1] ?? "";
    await gpg("used", "--output", path.join(path.dirname(release), "InRelease"), "--clearsign", release);
    if (expired) await gpg("limited", "--quick-set-expire", fingerprint, "1d");
    await gpg("used", "--output", keyFile, "--armor", "--export", fingerprint);
    return { fingerprint };
  } finally {
    await run("gpgconf", ["--homedir", home, "--kill", "all"]).catch(() => undefined);
    fs.rmSync(home, { recursive: true, force: true });
  }
}
