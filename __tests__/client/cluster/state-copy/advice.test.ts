import type { LocalCopy } from "../../../../client/cluster/state-copy/local-copy";
import type { Master } from "../../../../client/cluster/state-copy/master";
import { StackCopy } from "../../../../client/cluster/state-copy/stack-copy";

it.each([
  ["a preview", { home: "pr-5", isGuest: true }, "npx cdktf-mesos deploy --force-state"],
  ["a stack with machines", { home: "pr-5" }, "docs/second-computer.md"],
])("says how to go on if the first deploy of %s is lost with its folder", (_, cluster, advice) => {
  const local = { stack: "pr-5", read: () => ({ text: "", tokens: [] }) };
  const mark = { token: "lost", lineage: "l", serial: 0, who: "ann" };
  const master = { cluster, closed: [], stored: () => ({ mark }) };

  const { blocker } = new StackCopy(local as unknown as LocalCopy, () => [master as unknown as Master]);

  expect(blocker).toContain("ann has begun a change");
  expect(blocker).toContain(advice);
});
