import { execFileSync } from "node:child_process";
import { shipped } from "./sandbox";

/** A running task, in a framework of its own. */
function task(copy: string, agent: string, strategy: string, resources: object): object {
  const labels = [
    { key: "cdktf-mesos:update", value: strategy },
    { key: "cdktf-mesos:definition", value: "hash" },
  ];
  const id = `${copy}-20260101000000`;
  const info = { id, name: copy.slice(0, -2), slave_id: agent, state: "TASK_RUNNING", labels, resources };
  return { id: `F-${copy}`, tasks: [info] };
}

it("a drain gives successors to tasks that may start first, if they take no room from more important ones", () => {
  const agent = (id: string, active: boolean, cpus: number) => ({
    ...{ id, active, resources: { cpus, spread: "[0-999999]" } },
    used_resources: { cpus: 1 },
  });
  const state = {
    slaves: [agent("going", true, 9), agent("other", true, 4), agent("silent", false, 9)],
    frameworks: [
      task("web-2", "going", "START_FIRST", { cpus: 1 }),
      task("api-1", "going", "START_FIRST", { cpus: 1 }),
      task("db-1", "going", "STOP_FIRST", { cpus: 1.5 }),
      task("gpu-1", "going", "START_FIRST", { cpus: 0.1, "group-gpu": 0.001 }),
      task("apart-1", "going", "START_FIRST", { cpus: 0.1, spread: "[7-7]" }),
      task("apart-2", "other", "START_FIRST", { cpus: 0.1, spread: "[7-7]" }),
      task("alone-2", "going", "START_FIRST", { cpus: 0.1, spread: "[8-8]" }),
    ],
  };

  const movable = execFileSync(
    "jq",
    ["--raw-output", "--arg", "agent", "going", "--from-file", shipped("mesos/launcher/lib/movable.jq")],
    { input: JSON.stringify(state), encoding: "utf8" },
  );

  expect(movable).toBe("api-1-20260101000000 F-api-1 false\nalone-2-20260101000000 F-alone-2 true\n");
});
