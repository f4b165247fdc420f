// Run by bin/safe-terraform, with its own path and its arguments.
require("tsx/cjs");
const explain = (folder, printed) =>
  require("../../cli/deploy/failure/remote-scripts.ts").explainApply(folder, printed);
void require("../../client/terraform/supervise.ts").supervise(
  process.argv[1],
  process.argv.slice(2),
  explain,
);
