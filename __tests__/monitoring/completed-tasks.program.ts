import { declaredSeries } from "../../lib/monitoring/rules/task-series";
import { testWith } from "../rootfs/test-with";
import { promtool, results } from "./promtool";

testWith(
  "promtool",
  "replicas that have completed are not expected to run, and explain no other failure",
  () => {
    const rules = declaredSeries([
      { taskName: "once", copies: 2, needs: [], affects: [], mayComplete: true },
      { taskName: "web", copies: 1, needs: ["once"], affects: [] },
    ]);
    // By the minute: no metric yet, one completed, both, no master answers, and a restart that only the leader knows.
    const series = {
      'mesos_service_completed_replicas{master="a",name="once"}': "_ 1 2 stale 0",
      'mesos_service_completed_replicas{master="b",name="once"}': "_ 0 2 stale 2",
      'mesos_master_elected{master="a"}': "1 1 1 stale 1",
    };
    const test = {
      interval: "1m",
      input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
      promql_expr_test: [2, 1, 0, 0, 2].flatMap((expected, minute) => [
        results("sum(task:copies:declared{task='once'})", 60 * minute, { "{}": expected }),
        results("sum(task:needs)", 60 * minute, expected === 0 ? {} : { "{}": 1 }),
      ]),
    };
    const files = {
      "rules.yml": { groups: [{ name: "declared", rules }] },
      "test.yml": { rule_files: ["rules.yml"], tests: [test] },
    };

    expect(promtool(["test", "rules", "test.yml"], files)).toBe("passed");
  },
);
