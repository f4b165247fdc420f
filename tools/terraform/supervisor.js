// Run by bin/safe-terraform, with its own path and its arguments.
require("tsx/cjs");
void require("../../client/terraform/supervise.ts").supervise(process.argv[1], process.argv.slice(2));
