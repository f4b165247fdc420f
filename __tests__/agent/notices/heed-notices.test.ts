import { heedNotices } from "../../../machines/agent/notices/heed-notices";
import { ReportingAgent } from "../reports/reporting-agent";

const LEAVE = "/opt/cdktf-mesos/bin/leave-cluster";
const STATE = "autoscaling/target-lifecycle-state";

/** An agent that has waited an hour for a notice. The end of `leave-cluster` is listed among its requests. */
async function waitingAgent(group = "", exitCode = 0) {
  const agent = new ReportingAgent();
  agent.settings.SCALING_GROUP = group;
  agent.metadata[STATE] = group ? "InService" : "Terminated";
  agent.processes.start = (program, _args, _options, to) => {
    to.line("leaving");
    agent.clock.after(10, () => (agent.requests.push(program), to.ended(exitCode)));
    return { kill: () => undefined };
  };
  const running = heedNotices(agent);
  await agent.clock.pass(3600);
  expect(agent.logged).toEqual([]);
  return { agent, ended: () => agent.clock.until(running) };
}

describe("an agent that AWS may take away", () => {
  it.each(["", "agents"])("leaves within 5 seconds of a spot notice, in the group %j", async (group) => {
    const { agent, ended } = await waitingAgent(group);
    agent.metadata["spot/instance-action"] = '{"action":"terminate"}';
    await agent.clock.pass(5);

    expect(agent.logged).toEqual(['AWS takes this machine away: {"action":"terminate"}', "leaving"]);
    await ended();
    expect(agent.requests).toEqual([LEAVE]);
  });

  it("leaves Mesos and then Weave before it lets its group end it", async () => {
    const { agent, ended } = await waitingAgent("agents");
    agent.answer = jest.fn(() => ({}));
    agent.metadata[STATE] = "Terminated";
    await ended();

    expect(agent.requests).toEqual([
      LEAVE,
      "DELETE http://127.0.0.1:6784/peer",
      "POST https://autoscaling.eu-west-1.amazonaws.com/",
    ]);
    expect(agent.answer).toHaveBeenCalledWith(
      "",
      "Action=CompleteLifecycleAction&Version=2011-01-01&LifecycleHookName=leave&LifecycleActionResult=CONTINUE" +
        "&AutoScalingGroupName=agents&InstanceId=i-1",
    );
    expect(agent.logged).toEqual(["AWS takes this machine away", "leaving"]);
  });

  it("logs that its group refuses", async () => {
    const { agent, ended } = await waitingAgent("agents");
    agent.answer = () => ({ __type: "AccessDenied" });
    agent.metadata[STATE] = "Terminated";
    await ended();

    expect(agent.logged).toContainEqual(expect.stringContaining("agents cannot be told"));
  });

  it("keeps its group waiting if it cannot leave", async () => {
    const { agent, ended } = await waitingAgent("agents", 1);
    agent.metadata[STATE] = "Terminated";

    await expect(ended()).rejects.toThrow("leave-cluster has exited with 1");
    expect(agent.requests).toEqual([LEAVE]);
  });
});
