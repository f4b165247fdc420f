import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { requireUntracked, saveNewSecret } from "../../../../cli/commands/change-passwords/secrets-file";
import { SECRETS_FILE } from "../../../../cli/new-project/secrets";

describe("the file with the secrets of clusters", () => {
  let folder: string;
  const write = (text: string, name = SECRETS_FILE) => fs.writeFileSync(join(folder, name), text);
  const read = (name = SECRETS_FILE) => fs.readFileSync(join(folder, name), "utf8").replace(/\w{64}/g, "NEW");
  beforeEach(() => (folder = fs.mkdtempSync(join(tmpdir(), "secrets-file-"))));
  afterEach(() => fs.rmSync(folder, { recursive: true }));

  it("keeps other variables and earlier secrets, is private, and is ignored by Git", () => {
    write('password = "$1 $&"');
    write("node_modules", ".gitignore");

    const [first, second] = ["a", "b"].map((name) => saveNewSecret(folder, name, {}));

    expect(read()).toBe(
      `password = "$1 $&"\nmesos_cluster_secrets = "NEW NEW"\nmesos_cluster_checksums = "a:${first} b:${second}"\n`,
    );
    expect(fs.statSync(join(folder, SECRETS_FILE)).mode & 0o777).toBe(0o600);
    expect(read(".gitignore")).toBe(`node_modules\n${SECRETS_FILE}\n`);
  });

  it("gets the secrets of the environment too, because it overrides them", () => {
    write('mesos_cluster_secrets   = "saved" # mine\r\n');

    saveNewSecret(folder, "a", { TF_VAR_mesos_cluster_secrets: "other saved" });

    expect(read()).toContain('mesos_cluster_secrets   = "other saved NEW" # mine\r\n');
  });

  it("may be a link", () => {
    write("", "elsewhere");
    fs.symlinkSync("elsewhere", join(folder, SECRETS_FILE));

    saveNewSecret(folder, "a", {});

    expect(read("elsewhere")).toContain('"NEW"');
  });

  it("stays unchanged if the variable has a form that we cannot edit", () => {
    const text = "mesos_cluster_secrets = <<END\nsaved\nEND\n";
    write(text);

    expect(() => saveNewSecret(folder, "a", {})).toThrow("must be words in double quotes on one line");
    expect(read()).toBe(text);
  });

  it("is refused if Git tracks it", () => {
    write("");
    execFileSync("git", ["init", "-q"], { cwd: folder, stdio: "ignore" });
    expect(() => requireUntracked(folder)).not.toThrow();

    execFileSync("git", ["add", "-f", SECRETS_FILE], { cwd: folder });
    expect(() => requireUntracked(folder)).toThrow(`git rm --cached ${SECRETS_FILE}`);
  });
});
