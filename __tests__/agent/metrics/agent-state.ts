const task = (framework: string, id: string, labels: readonly object[] = []) => {
  const statuses = [{ timestamp: 1797854410.5 }, { timestamp: 1797854499 }];
  const tasks = [{ id, state: "TASK_RUNNING", resources: { cpus: 0.5, mem: 512 }, statuses, labels }];
  return { id: framework, executors: [{ id, tasks, queued_tasks: [] }] };
};

/** `/state` of an agent with a copy of a service, one whose volumes are being filled, and the run of a job. */
export const AGENT_STATE = {
  frameworks: [
    task("F-1", "my-web-2-20261221120000"),
    task("F-2", "db-2-fill-20261221120000"),
    task("F-3", "report-1-20261221030000", [{ key: "cdktf-mesos:job", value: "1" }]),
  ],
};

/** Its `/monitor/statistics` at a time in seconds. The copy uses a quarter of a CPU. */
export function statistics(timestamp: number): object[] {
  const cpu = { cpus_user_time_secs: 10 + timestamp / 4, cpus_system_time_secs: 2.5 };
  const memory = { mem_rss_bytes: 50 * 2 ** 20, mem_total_bytes: 500 * 2 ** 20 };
  return [
    {
      framework_id: "F-1",
      executor_id: "my-web-2-20261221120000",
      statistics: { timestamp, ...cpu, ...memory },
    },
  ];
}
