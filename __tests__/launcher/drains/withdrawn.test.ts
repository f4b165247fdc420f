import { withdrawnFrom } from "../../../machines/launcher/drains/agents";
import { viewOf } from "../../../machines/runtime/model/view";
import { routed } from "../routes/routed-host";
import { agentJson, frameworkJson, masterState, taskJson, type TaskOptions } from "../support/mesos-state";

const plain = (id: string, options?: TaskOptions) =>
  frameworkJson(id, taskJson(`${id}-20260101000000`, options));

it("a reboot withdraws routed tasks and spare replicas, but not the last replica of another service", () => {
  const others = [
    plain("api-2", { slave_id: "A-2" }),
    plain("db-2", { slave_id: "A-2", state: "TASK_FAILED" }),
  ];
  const frameworks = [routed("F-1", "web-1"), plain("db-1"), plain("api-1"), ...others];
  const { tasks } = viewOf(masterState(frameworks, { slaves: [agentJson(1), agentJson(2)] }), 0);

  expect(tasks.filter(withdrawnFrom("A-1", tasks)).map(({ replica }) => replica)).toEqual(["web-1", "api-1"]);
});
