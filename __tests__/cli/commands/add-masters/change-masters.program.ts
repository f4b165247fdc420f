import { readFileSync } from "node:fs";
import { NodeSandbox } from "../../../rootfs/node-sandbox";
import { shipped } from "../../../rootfs/sandbox";

const SCRIPT = "opt/cdktf-mesos/bin/change-masters";
const MASTERS = ["10.0.0.4", "10.0.0.20", "10.0.0.36"];
const ALONE = { MASTERS: "10.0.0.4", MESOS_QUORUM: "1", MESOS_MASTERS_URL: "zk://10.0.0.4:2181/mesos" };

describe("change-masters", () => {
  let sandbox: NodeSandbox;
  const run = (...args: string[]) => sandbox.node("change-masters", ...args);
  const read = (name: string) => sandbox.read(`etc/cdktf-mesos/${name}`);
  const zooCfg = async () => (await sandbox.shell(["node", "role"], "node_settings; zoo_cfg")).stdout;

  function start(role: "master" | "agent", settings: Record<string, string> = {}): void {
    sandbox = new NodeSandbox(role);
    sandbox.settings({ ...ALONE, ...settings });
    sandbox.write(
      "etc/cdktf-mesos/facts.env",
      read("facts.env").replace(/^(MASTERS|MESOS_QUORUM)=.*\n/gm, ""),
    );
    sandbox.write("etc/cdktf-mesos/secrets/joined", "");
    sandbox.write(SCRIPT, readFileSync(shipped("cli/commands/add-masters/bin/change-masters"), "utf8"));
    for (const path of ["/var/lib/", "/opt/cdktf-mesos", "/etc/"]) sandbox.relocate(SCRIPT, path);
    sandbox.command("systemctl", "[[ $1 != is-active ]] || echo active");
    sandbox.command("curl", "exit 7");
  }
  afterEach(() => sandbox.remove());

  it("gives the first master the files of one among three, and takes them back unless another one runs", async () => {
    start("master", { MASTER_ID: "1", NODE_ADDRESS: "10.0.0.4" });
    sandbox.write("etc/cdktf-mesos/zoo.cfg", await zooCfg());
    sandbox.write("etc/cdktf-mesos/secrets/zk-url", "zk://mesos:secret@10.0.0.4:2181/mesos", 0o600);
    const files = () => ["node.env", "facts.env", "zoo.cfg", "secrets/zk-url"].map(read);
    const before = files();

    expect(await run("serve-among", ...MASTERS)).toMatchObject({ code: 0 });
    expect(files()).toEqual([
      expect.stringContaining('MESOS_QUORUM="2"'),
      expect.stringContaining(',10.0.0.36:2181/mesos"'),
      await zooCfg(),
      "zk://mesos:secret@10.0.0.4:2181,10.0.0.20:2181,10.0.0.36:2181/mesos",
    ]);
    expect(sandbox.mode("etc/cdktf-mesos/secrets/zk-url")).toBe("600");

    sandbox.command("curl", "");
    expect((await run("serve-alone")).stderr).toContain("must not lead alone");
    sandbox.command("curl", "exit 7");
    await run("serve-alone");
    expect(files()).toEqual(before);
  });

  it("never replaces the registry of the first master", async () => {
    start("master", { MASTER_ID: "1" });
    sandbox.write("var/lib/mesos/master/replicated_log/CURRENT", "kept");

    expect((await run("take-registry")).stderr).toContain("must be a new master");
    expect(sandbox.read("var/lib/mesos/master/replicated_log/CURRENT")).toBe("kept");
  });

  it("restarts an agent's services until it was healthy once with the new masters", async () => {
    start("agent");
    const codes = [];
    for (const health of [1, 0, 0]) {
      sandbox.program("opt/cdktf-mesos/bin/node-status", `exit ${health}`);
      codes.push((await run("follow", "true", ...MASTERS)).code);
    }

    expect(codes).toEqual([1, 0, 0]);
    expect(
      sandbox.calls("systemctl").filter((call) => call.join() === "restart,mesos-agent.service"),
    ).toHaveLength(2);
    expect(read("node.env").match(/^MASTERS.*/gm)).toEqual([
      `MASTERS="${MASTERS.join(" ")}"`,
      'MASTERS_RUN_TASKS="true"',
    ]);
  });
});
