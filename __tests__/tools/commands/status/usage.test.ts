import { readFileSync } from "node:fs";
import { join } from "node:path";

import type { CopyStatus } from "../../../../tools/cluster-client/replicas";
import { usageLines, usageOf } from "../../../../tools/commands/status/usage";
import { AGENT_STATE, statistics } from "../../../rootfs/measured-agent";
import { NodeSandbox } from "../../../rootfs/node-sandbox";

const MEASURE_TASKS = join(__dirname, "../../../../tools/commands/status/bin/measure-tasks");

const copy = (name: string, framework?: string) =>
  ({
    task: `${name}-20261221120000`,
    restarts: 3,
    mesos: framework ? [{ framework }] : [],
  }) as unknown as CopyStatus;

it("status --usage has the agents measure each copy, and says which needs other limits", async () => {
  const agent = new NodeSandbox("agent");
  agent.settings();
  agent.write("measure-tasks", readFileSync(MEASURE_TASKS, "utf8"));
  agent.relocate("measure-tasks", "/opt/cdktf-mesos");
  agent.command("sleep", ': >"$HOME/later"');
  const [state, first, second] = [AGENT_STATE, statistics(0), statistics(2)].map(
    (page) => `echo '${JSON.stringify(page)}'`,
  );
  agent.command(
    "curl",
    `if [[ $* == */state ]]; then ${state}; elif [[ -e $HOME/later ]]; then ${second}; else ${first}; fi`,
  );
  const { stdout, stderr } = await agent.run(agent.path("measure-tasks"), []);
  agent.remove();
  const other = {
    framework: "F-9",
    cpus: 0.01,
    cpus_reserved: 1,
    memory_bytes: 2 ** 29,
    memory_reserved_bytes: 2 ** 29,
  };
  const copies = [copy("my-web-2", "F-1"), copy("db-2", "F-2"), copy("java-1", "F-9"), copy("stopped-1")];

  expect(stderr).toBe("");
  expect(usageLines(usageOf(copies, stdout + JSON.stringify(other)))).toEqual([
    "copy       CPUs          MiB of memory  restarts",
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
