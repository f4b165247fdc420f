import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { Sandbox, shipped } from "../../../rootfs/sandbox";

/** An ACL that lets the present user write, by its number, in the kernel's format. */
const ACL = `import os, struct
entries = [(1, 7, -1), (2, 7, os.getuid()), (4, 5, -1), (16, 7, -1), (32, 0, -1)]
acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *one) for one in entries)
names = ["system.posix_acl_access", "system.posix_acl_default"]`;

describe("move-folder", () => {
  let sandbox: Sandbox;
  const shell = (text: string) =>
    execFileSync(
      "bash",
      ["-euo", "pipefail", "-c", `on() { bash script "$2" "$PWD/$1/db" id "\${@:3}"; }\n${text}`],
      {
        cwd: sandbox.directory,
        encoding: "utf8",
        stdio: "pipe",
      },
    );
  const COPY = "on old pack | on new unpack";
  const MOVE = `${COPY}; on old retire; on new arrive`;

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.write("script", readFileSync(shipped("cli/commands/move-volume/bin/move-folder"), "utf8"));
    sandbox.relocate("script", "/etc/cdktf-mesos/held-volumes");
    sandbox.write("etc/cdktf-mesos/held-volumes/db", "");
    sandbox.write("old/db/data/rows", "1", 0o640);
    sandbox.write("old/db/.cdktf-mesos-uploads", "record");
  });
  afterEach(() => sandbox.remove());

  it("keeps modes, ACLs, links, odd names and the record of uploads", () => {
    shell(`cd old/db/data; ln -- rows $'-a\\n\\xff'; ln -s /nowhere link; mkfifo pipe; mkdir -m 2775 shared; touch -d 2100-01-01 rows
python3 -c '${ACL}\nfor name in names: os.setxattr(".", name, acl)\nimport socket; socket.socket(socket.AF_UNIX).bind("socket")'`);

    expect(shell(`${COPY}; on new digest-copy`)).toBe(shell("on old digest"));
    expect(
      shell(`on new arrive; cd new/db/data; stat -c '%a %h' rows; cat ../.cdktf-mesos-uploads
python3 -c '${ACL}\nprint([os.getxattr(".", name) == acl for name in names], names[0] in os.listxattr("rows") + os.listxattr("shared"))'`),
    ).toBe("640 2\nrecord[True, True] False\n");
  });

  it.each(["printf 2 >rows", "chmod 600 rows", "mkdir more"])(
    "notices a copy that differs by: %s",
    (change) => {
      expect(shell(`${COPY}; (cd new/db.incoming/data; ${change}); on new digest-copy`)).not.toBe(
        shell("on old digest"),
      );
    },
  );

  it("can be repeated and undone, and keeps the data of an earlier volume", () => {
    sandbox.write("new/db/data/earlier", "");
    shell(`${MOVE}; ${MOVE}`);
    expect([readdirSync(sandbox.path("old")), sandbox.read("new/db/data/rows")]).toEqual([
      ["db.moved-id"],
      "1",
    ]);
    expect(existsSync(sandbox.path("etc/cdktf-mesos/held-volumes/db"))).toBe(false);

    shell("on old reinstate; on new discard");
    expect(shell("cat old/db/data/rows; ls new/*/data etc/*/*")).toMatch(
      /^1.*\ndb\n\nnew\/db.old-\d+\/data:\nearlier\n$/,
    );
  });

  it("never discards a copy that the agent has offered", () => {
    expect(shell(`${MOVE}; rm new/db/arrived; on new discard; cat new/db/data/rows`)).toBe("1");
  });

  it.each([
    [`on new require-space ${2 ** 52}`, "MiB free; delete files there"],
    ["on new size", "the volume db is missing"],
    ["on old retire; mkdir old/db; on old pack", "rename the one that does not have your data"],
    ["on old pack | head -c 700 | on new unpack", "the copy of db is not complete"],
  ])("refuses: %s", (commands, message) => {
    expect(() => shell(commands)).toThrow(message);
  });
});
