import { warningsIn } from "../../../../cli/deploy/progress";

const SUMMARIES = [
  "Value for undeclared variable",
  "Values for undeclared variables",
  "Deprecated attribute",
];
const LINES = SUMMARIES.flatMap((summary) => ["", `Warning: ${summary}`, "", "The details."]);

it.each([
  [false, SUMMARIES],
  [true, ["Deprecated attribute"]],
])("a deploy with environments (%s) warns of %j", (hasEnvironments, summaries) => {
  const firstLines = warningsIn(LINES, hasEnvironments).map((text) => text.split("\n")[0]);

  expect(firstLines).toEqual(summaries.map((summary) => `warning: ${summary}`));
});
