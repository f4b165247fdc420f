import { NodeSandbox } from "./node-sandbox";

/** Prints the agent's process until that has got a signal. */
const SYSTEMCTL = '[[ $1 != show ]] || { [[ -e "$(dirname "$0")/ended" ]] && echo 0 || echo 4711; }';

describe("an agent that leaves its cluster", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.settings();
    sandbox.command("systemctl", SYSTEMCTL);
    sandbox.write("opt/cdktf-mesos/lib/node.sh", `${sandbox.read("opt/cdktf-mesos/lib/node.sh")}\n${KILL}\n`);
  });

  afterEach(() => sandbox.remove());

  it("unregisters, and does not come back before the next boot", async () => {
    expect(await sandbox.node("leave-cluster")).toMatchObject({
      code: 0,
      stderr:
        "leave-cluster: leaving the cluster; the tasks of this machine start on other agents, or when it is back\n",
    });
    expect(sandbox.read("killed")).toBe("-USR1 4711\n");
    expect(sandbox.read("run/cdktf-mesos-left")).toBe("");
  });
});

/** Stands in for a builtin of bash. */
const KILL = `kill() { echo "$*" >>"$(dirname "$LEFT")/../killed"; : >"$(dirname "$(command -v systemctl)")/ended"; }`;
