import type { ReplicaStatus } from "../../../../client/cluster/replicas";
import { usageLines, usageOf } from "../../../../cli/commands/status/usage";
import { AGENT_STATE, statistics } from "../../../agent/metrics/agent-state";
import { agentJson, masterState } from "../../../launcher/support/mesos-state";
import { TestHost } from "../../../launcher/support/test-host";

const replica = (name: string, framework?: string) =>
  ({
    task: `${name}-20261221120000`,
    restarts: 3,
    mesos: framework ? [{ framework }] : [],
  }) as unknown as ReplicaStatus;

it("status --usage has the agents measure each replica, and says which needs other limits", async () => {
  const host = new TestHost();
  host.state = masterState([], { slaves: [agentJson(1), agentJson(2)] });
  host.mesos.agentState = async (endpoint) =>
    endpoint.startsWith("10.0.1.1:") ? (AGENT_STATE as never) : undefined;
  host.mesos.read = async () => JSON.stringify(statistics(host.clock.elapsed()));
  const { tasks, silent } = (await host.request("usage", {})).result;
  const other = {
    framework: "F-9",
    cpus: 0.01,
    cpus_reserved: 1,
    memory_bytes: 2 ** 29,
    memory_reserved_bytes: 2 ** 29,
  };
  const replicas = [
    replica("my-web-2", "F-1"),
    replica("db-2", "F-2"),
    replica("java-1", "F-9"),
    replica("stopped-1"),
  ];

  expect(silent).toEqual(["10.0.1.2"]);
  expect(usageOf(replicas, tasks).at(-1)).toEqual({ copy: "stopped-1", restarts: expect.any(Number) });
  expect(usageLines(usageOf(replicas, [...tasks, other]))).toEqual([
    "replica    CPUs          MiB of memory  restarts",
    "my-web-2   0.25 of 0.50  50 of 512      3",
    "db-2       ? of 0.50     ? of 512       3",
    "java-1     0.01 of 1.00  512 of 512     3",
    "stopped-1  -             -              3",
    "",
    "java-1: close to the memory limit, at which Linux kills it; raise 'memoryMiB'",
    "my-web-2: far more memory reserved than used now; if that holds under load too, lower 'memoryMiB'",
    "java-1: far more CPUs reserved than used now; if that holds under load too, lower 'cpus'",
    "db-2: not measured; Mesos reports nothing while a task starts, or without the cgroup controllers cpu and memory",
  ]);
});

test("compares a task that may grow with its limit, and names it while it uses more than it has reserved", () => {
  const growing = (copy: string, usedMiB: number) => ({
    copy,
    restarts: 0,
    memory_bytes: usedMiB * 2 ** 20,
    memory_reserved_bytes: 64 * 2 ** 20,
    memory_limit_bytes: 512 * 2 ** 20,
  });

  expect(usageLines([growing("a-1", 90), growing("b-1", 200), growing("c-1", 500)])).toEqual([
    "replica  CPUs  MiB of memory         restarts",
    "a-1      -     90 of 64, limit 512   0",
    "b-1      -     200 of 64, limit 512  0",
    "c-1      -     500 of 64, limit 512  0",
    "",
    "c-1: close to the memory limit, at which Linux kills it; raise 'memoryLimitMiB'",
    "b-1, c-1: more memory used than reserved, so Linux may kill it if its agent runs out; to prevent that, raise 'memoryMiB'",
  ]);
});
