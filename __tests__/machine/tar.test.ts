import { execFileSync } from "node:child_process";

import { tarGzip } from "../../lib/machine/tar";

describe("tarGzip", () => {
  const list = (archive: Buffer) =>
    execFileSync("tar", ["--list", "--verbose", "--numeric-owner", "--gzip"], {
      input: archive,
      encoding: "utf8",
      env: { ...process.env, TZ: "UTC" },
    });

  it("makes an archive that tar reads", () => {
    const archive = tarGzip([
      { path: "/opt/run", mode: "0755", content: "é\n" },
      { path: "/etc/empty", mode: "0644", content: "" },
      { path: "/etc/block", mode: "0600", content: "x".repeat(512) },
    ]);

    expect(list(archive).replace(/ +/g, " ")).toBe(
      "-rwxr-xr-x 0/0 3 1970-01-01 00:00 opt/run\n" +
        "-rw-r--r-- 0/0 0 1970-01-01 00:00 etc/empty\n" +
        "-rw------- 0/0 512 1970-01-01 00:00 etc/block\n",
    );
    const [content] = [execFileSync("tar", ["-xzO", "opt/run"], { input: archive, encoding: "utf8" })];
    expect(content).toBe("é\n");
  });

  it("keeps a path that does not fit into a header", () => {
    const input = tarGzip([{ path: `/${"a".repeat(101)}`, mode: "0644", content: "" }]);

    expect(execFileSync("tar", ["-tz"], { input, encoding: "utf8" })).toBe(`${"a".repeat(101)}\n`);
  });
});
