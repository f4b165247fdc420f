import { declaredSeries } from "../../lib/monitoring/rules/task-series";
import { testWith } from "../rootfs/test-with";
import { promtool, results } from "./promtool";

testWith("promtool", "a task that was scaled is expected to run the number that the masters have", () => {
  const rules = declaredSeries([{ taskName: "web", copies: 2, needs: [], affects: [] }]);
  // By the minute: not scaled, scaled twice, no master answers, and deployed again.
  const series = {
    'mesos_service_scaled_replicas{master="a",name="web"}': "_ 5 0 stale _",
    'mesos_service_scaled_replicas{master="a",name="unwatched"}': "1 1 1 1 1",
    'mesos_master_elected{master="a"}': "1 1 1 stale 1",
  };
  const test = {
    interval: "1m",
    input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
    promql_expr_test: [2, 5, 0, 0, 2].map((expected, minute) =>
      results("sum(task:copies:declared)", 60 * minute, { "{}": expected }),
    ),
  };
  const files = {
    "rules.yml": { groups: [{ name: "declared", rules }] },
    "test.yml": { rule_files: ["rules.yml"], tests: [test] },
  };

  expect(promtool(["test", "rules", "test.yml"], files)).toBe("passed");
});
