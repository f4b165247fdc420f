import { checkAgents } from "../../../launcher/commands/agents/check-agents";
import { agentJson, masterState } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const NAMED =
  "agents without format-7 get no tasks: 10.0.1.2, 10.0.1.10; renew them in the project that creates the cluster (npx cdktf-mesos renew), or switch them off if it no longer lists them\n";
const OLD = [10, 2].map((number) => agentJson(number, { resources: { "level-6": 1 } }));

let host: TestHost;
const check = () => host.run("check-agents", checkAgents, []);

beforeEach(() => {
  host = new TestHost();
  host.state = masterState([], { slaves: OLD });
});

describe("check-agents", () => {
  it("fails if no agent has the format, and names the fixes", async () => {
    expect(await check()).toEqual({
      code: 1,
      stdout: "",
      stderr:
        `check-agents: ${NAMED}If cdktf-mesos did not set them up, ` +
        "pass plainMesos: true to MesosCluster.fromAttributes. No task was started or updated.\n",
    });
  });

  it("only warns of old agents that have returned beside the others", async () => {
    host.state = masterState([], { slaves: [...OLD, agentJson(3)] });

    expect(await check()).toEqual({ code: 0, stdout: "", stderr: `check-agents: warning: ${NAMED}` });
  });

  it("ignores an old agent that is gone", async () => {
    host.state = masterState([], { slaves: [agentJson(3), agentJson(4, { resources: {}, active: false })] });

    expect(await check()).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  it("waits for a leader, and fails without one", async () => {
    const { state } = host;
    host.state = undefined;
    expect((await check()).stderr).toContain("no leading master answers");

    void host.clock.sleep(20).then(() => (host.state = state));
    expect((await check()).stderr).toContain(NAMED);
  });
});
