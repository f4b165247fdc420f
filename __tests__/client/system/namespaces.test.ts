import * as fs from "node:fs";
import { join } from "node:path";

import { requireNamespaces } from "../../../client/system/namespaces";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
const { PATH } = process.env;
afterEach(() => (process.env.PATH = PATH));
afterAll(remove);

/** On Ubuntu 24.04, `unshare` gets a user namespace, but no capabilities in it. */
const RESTRICTED = `case $* in *--map-root-user* | *--mount*) echo 'unshare: write failed /proc/self/uid_map: Operation not permitted' >&2; exit 1 ;; esac`;

function check(setting: string, unshare: string): () => void {
  fs.mkdirSync(join(directory, "kernel"), { recursive: true });
  fs.writeFileSync(join(directory, "kernel/apparmor_restrict_unprivileged_userns"), `${setting}\n`);
  fs.writeFileSync(join(directory, "unshare"), `#!/bin/sh\n${unshare}\n`, { mode: 0o755 });
  process.env.PATH = directory;
  return () => requireNamespaces(directory);
}

describe("requireNamespaces", () => {
  it("names AppArmor's restriction, and the command that lifts it", () => {
    expect(check("1", RESTRICTED)).toThrow(
      /uid_map: Operation not permitted"; AppArmor [^]*\n {2}sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0\n/,
    );
  });

  it("does not blame AppArmor if that is not the cause", () => {
    expect(check("0", RESTRICTED)).toThrow(/not permitted"; run as root, allow user namespaces/);
  });

  it("passes if a profile exempts the program", () => {
    expect(check("1", "")).not.toThrow();
  });
});
