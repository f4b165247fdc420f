import { agentJson, masterState } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const NAMED =
  "agents without format-7 get no tasks: 10.0.1.2, 10.0.1.10; renew them in the project that creates the cluster (npx cdktf-mesos renew), or switch them off if it no longer lists them";
const OLD = [10, 2].map((number) => agentJson(number, { resources: { "level-6": 1 } }));

let host: TestHost;
const check = () => host.request("check-agents", {});

beforeEach(() => {
  host = new TestHost();
  host.state = masterState([], { slaves: OLD });
});

describe("check-agents", () => {
  it("refuses if no agent has the format, and names the fixes", async () => {
    const { result } = await check();

    expect(result.refusal).toContain(NAMED);
    expect(result.refusal).toContain("plainMesos: true");
  });

  it("only warns of old agents that have returned beside the others", async () => {
    host.state = masterState([], { slaves: [...OLD, agentJson(3)] });

    expect(await check()).toEqual({ result: {}, events: [], log: [`warning: ${NAMED}`] });
  });

  it("ignores an old agent that is gone", async () => {
    host.state = masterState([], { slaves: [agentJson(3), agentJson(4, { resources: {}, active: false })] });

    expect(await check()).toEqual({ result: {}, events: [], log: [] });
  });

  it("waits for a leader, and fails without one", async () => {
    const { state } = host;
    host.state = undefined;
    await expect(check()).rejects.toThrow("no leading master answers");

    void host.clock.sleep(20).then(() => (host.state = state));
    expect((await check()).result.refusal).toContain(NAMED);
  });
});
