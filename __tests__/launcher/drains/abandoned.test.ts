import { MOVING_LABEL } from "../../../machines/runtime/model/framework-info";
import type { AgentJson, FrameworkJson } from "../../../machines/runtime/model/mesos-json";
import { RunningLauncher } from "../daemon/running-launcher";
import { agentJson, frameworkJson, masterState, taskJson } from "../support/mesos-state";

const MOVING = frameworkJson("F-1", taskJson("web-1-20260101000000"), {
  labels: [{ key: MOVING_LABEL, value: "yes" }],
});
const REACTIVATE = ["REACTIVATE_AGENT", "A-1"];
const KEEP = ["DRAIN_AGENT", "A-1", expect.objectContaining({ mark_gone: false })];

it.each<[string, Partial<AgentJson>, FrameworkJson[], number, unknown[]]>([
  ["whose tasks have moved", {}, [], 120, [REACTIVATE]],
  ["whose task gets no successor", {}, [MOVING], 420, [REACTIVATE]],
  ["that Mesos would drain for ever", { drain_info: { state: "DRAINING" } }, [], 120, [KEEP, REACTIVATE]],
])("reopens an agent %s, once no command can be at work", async (_, more, frameworks, seconds, calls) => {
  const host = new RunningLauncher();
  host.files.put(host.paths.facts, "");
  host.state = masterState(frameworks, {
    slaves: [{ ...agentJson(1), active: false, deactivated: true, ...more }],
  });
  const changeAgent = jest.spyOn(host.mesos, "changeAgent").mockResolvedValue(true);

  await host.start(seconds - 10);
  expect(changeAgent.mock.calls).toEqual([]);
  await host.pass(20);
  expect(changeAgent.mock.calls).toEqual(calls);
});
