import { checkAgents } from "../../../launcher/commands/agents/check-agents";
import type { AgentRequirement } from "../../../launcher/model/definition";
import { agentJson, masterState } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const FIX =
  "no task was started or updated. Renew these agents in the project that declares them, and deploy again: npx cdktf-mesos renew\n" +
  "if cdktf-mesos did not set them up, do without these properties, and set defaultsVersion to V6 at most\n";

let host: TestHost;

const needs = (property: string, ...where: string[]): AgentRequirement => ({
  property,
  where,
  tasks: ["web", "db"],
  resource: "level-1",
});
const check = (...requirements: AgentRequirement[]) =>
  host.run("check-agents", checkAgents, [], { input: `${JSON.stringify(requirements)}\n` });

beforeEach(() => {
  host = new TestHost();
  host.state = masterState([], {
    slaves: [
      agentJson(10),
      agentJson(2, { resources: { "volume-old": 1 } }),
      agentJson(3, { resources: { "level-1": 1, "group-Big": 1, "volume-new": 1 } }),
      agentJson(4, { resources: { "group-Big": 1 }, active: false }),
    ],
  });
});

describe("check-agents", () => {
  it("names the old agents that may run a task, the properties, and the command", async () => {
    expect(await check(needs("ulimits"), needs("tmpfs", "volume-old"), needs("files"))).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "agents of an earlier release (10.0.1.2, 10.0.1.10) would ignore 'ulimits' of web, db; 'files' of web, db\n" +
        `agents of an earlier release (10.0.1.2) would ignore 'tmpfs' of web, db\n${FIX}`,
    });
  });

  it("accepts old agents outside a task's group, without its volume, or that are gone", async () => {
    const { code, stderr } = await check(needs("ulimits", "group-Big"), needs("files", "volume-new"));

    expect([code, stderr]).toEqual([0, ""]);
  });

  it("waits for a leader, and fails without one", async () => {
    const { state } = host;
    host.state = undefined;
    expect((await check(needs("ulimits"))).stderr).toContain("no leading master answers");

    void host.clock.sleep(20).then(() => (host.state = state));
    expect((await check(needs("ulimits"))).stderr).toContain(FIX);
  });
});
