import { LABELS } from "../../../../lib/contracts/definition-format";
import { containerProgram, standInFor } from "../../../../simulation/mesos/task/container";
import type { TaskInfo } from "../../../../simulation/mesos/task-info";

const PORTS = [
  { number: 80, protocol: "tcp" },
  { number: 53, protocol: "udp" },
];

function openedPorts(labels: readonly { key: string; value: string }[]): string[] {
  const task = { task_id: { value: "web-1" }, labels: { labels }, discovery: { ports: { ports: PORTS } } };
  const place = { framework: "f", sandbox: "/sandbox" };
  return containerProgram(task as unknown as TaskInfo, standInFor("web:1"), place).argv.slice(1);
}

it("answers UDP at every port of a task without routes, because a link may use that", () => {
  expect(openedPorts([])).toEqual(["80", "53", "80/udp", "53/udp"]);
});

it("answers UDP only at the published ports of a task with routes, so that its stops need not wait", () => {
  expect(openedPorts([{ key: LABELS.routes, value: "80" }])).toEqual(["80", "53", "53/udp"]);
});
