import { movableTasks } from "../../../machines/launcher/drains/movable";
import { LABELS } from "../../../machines/runtime/model/definition";
import type { Amounts } from "../../../machines/runtime/model/mesos-json";
import { frameworkJson, masterState, taskJson, agentJson } from "../support/mesos-state";

function task(replica: string, agent: string, strategy: string, resources: Amounts) {
  const options = { slave_id: agent, resources, labels: { [LABELS.update]: strategy } };
  return frameworkJson(`F-${replica}`, taskJson(`${replica}-20260101000000`, options));
}

const agent = (id: string, active: boolean, cpus: number) =>
  agentJson(1, { id, active, resources: { cpus, spread: "[0-999999]" }, used_resources: { cpus: 1 } });

const state = masterState(
  [
    task("web-2", "going", "START_FIRST", { cpus: 1 }),
    task("api-1", "going", "START_FIRST", { cpus: 1 }),
    task("db-1", "going", "STOP_FIRST", { cpus: 1.5 }),
    task("gpu-1", "going", "START_FIRST", { cpus: 0.1, "group-gpu": 0.001 }),
    task("apart-1", "going", "START_FIRST", { cpus: 0.1, spread: "[7-7]" }),
    task("apart-2", "other", "START_FIRST", { cpus: 0.1, spread: "[7-7]" }),
    task("alone-2", "going", "START_FIRST", { cpus: 0.1, spread: "[8-8]" }),
    task("lost-1", "silent", "START_FIRST", { cpus: 0.1 }),
  ],
  { slaves: [agent("going", true, 9), agent("other", true, 4), agent("silent", false, 9)] },
);

describe("a drain gives successors", () => {
  it("to tasks that may start first, if they take no room from more important ones", () => {
    expect(movableTasks(state, "going")).toEqual([
      { replica: "api-1", framework: "F-api-1", isApart: false },
      { replica: "alone-2", framework: "F-alone-2", isApart: true },
    ]);
  });

  it("to no task of an agent that does not answer", () => {
    expect(movableTasks(state, "silent")).toEqual([]);
  });
});
