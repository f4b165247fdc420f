import { readFileSync } from "node:fs";

import { NodeSandbox } from "./node-sandbox";
import { shipped } from "./sandbox";

describe("the library of a node's scripts", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.settings();
  });

  afterEach(() => sandbox.remove());

  describe("wait_until", () => {
    beforeEach(() => {
      const library = readFileSync(shipped("machines/rootfs/common/opt/cdktf-mesos/lib/node.sh"), "utf8");
      sandbox.write("opt/cdktf-mesos/lib/node.sh", library);
      sandbox.command("sleep", "");
    });

    it("tries every second at first, until the command succeeds", async () => {
      sandbox.command("try", `(($(wc -l <'${sandbox.path("try.calls")}') > 7))`);

      expect((await sandbox.shell(["node"], "wait_until 60 try it")).code).toBe(0);
      expect(sandbox.calls("try")).toEqual(Array(8).fill(["it"]));
      expect(sandbox.calls("sleep").flat()).toEqual(Array(7).fill("1"));
    });

    it("gives up silently at the timeout", async () => {
      sandbox.command("sleep", 'exec /bin/sleep "$@"');

      expect(await sandbox.shell(["node"], "wait_until 1 false")).toEqual({
        code: 1,
        stdout: "",
        stderr: "",
      });
    });

    it("tries once with a timeout of zero", async () => {
      sandbox.command("try", "exit 1");

      expect((await sandbox.shell(["node"], "wait_until 0 try")).code).toBe(1);
      expect(sandbox.calls("try")).toHaveLength(1);
    });
  });

  describe("node_write", () => {
    const write = (text: string) =>
      sandbox.shell(
        ["node"],
        `node_write '${sandbox.path("new/file")}' 0600 printf '${text}'; echo "\${#NODE_CHANGED[@]}"`,
      );

    it("creates a missing file with its mode", async () => {
      expect(await write("a")).toMatchObject({ code: 0, stdout: "1\n" });
      expect([sandbox.read("new/file"), sandbox.mode("new/file")]).toEqual(["a", "600"]);
    });

    it("replaces a file that differs", async () => {
      await write("a");

      expect(await write("b")).toMatchObject({ stdout: "1\n" });
      expect(sandbox.read("new/file")).toBe("b");
    });

    it("leaves an identical file alone", async () => {
      await write("a");
      const before = sandbox.snapshot("new");

      expect(await write("a")).toMatchObject({ stdout: "0\n" });
      expect(sandbox.snapshot("new")).toEqual(before);
    });

    it("leaves the file unchanged on a full disk, also inside a wait", async () => {
      await write("a");
      sandbox.command("install", 'printf h >"${@: -1}"; exit 1');
      const waits = `again() { node_write '${sandbox.path("new/file")}' 0600 printf b; }\nwait_until 0 again || echo late`;

      expect(await sandbox.shell(["node"], waits)).toMatchObject({ code: 0, stdout: "late\n" });
      expect(Object.keys(sandbox.snapshot("new"))).toEqual(["new/file"]);
      expect(sandbox.read("new/file")).toBe("a");
    });

    it("ends the script, and writes nothing, if the command fails halfway", async () => {
      await write("a");
      const half = `half() { echo b; false; echo c; }\nnode_write '${sandbox.path("new/file")}' 0600 half\necho on`;

      expect(await sandbox.shell(["node"], half)).toMatchObject({ code: 1, stdout: "" });
      expect(Object.keys(sandbox.snapshot("new"))).toEqual(["new/file"]);
      expect(sandbox.read("new/file")).toBe("a");
    });
  });

  it("allows only one change of a node at a time", async () => {
    const script = `node_lock\necho begin >>'${sandbox.path("order")}'\nsleep 0.2\necho end >>'${sandbox.path("order")}'`;
    await Promise.all([sandbox.shell(["node"], script), sandbox.shell(["node"], script)]);

    expect(sandbox.read("order")).toBe("begin\nend\nbegin\nend\n");
  });
});
