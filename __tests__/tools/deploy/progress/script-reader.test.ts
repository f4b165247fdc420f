import { ScriptReader } from "../../../../tools/deploy/progress/script-reader";

it("reports a removal only if the task stays", () => {
  const reader = new ScriptReader({ kind: "service", name: "web" });
  const lines = ["could not end framework F", "web is removed", "web still runs, in these frameworks: F"];

  expect(lines.flatMap((line) => reader.read(`release-service: ${line}`).message ?? [])).toEqual([
    "release-service: web still runs, in these frameworks: F",
  ]);
});
