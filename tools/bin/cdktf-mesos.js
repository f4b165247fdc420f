#!/usr/bin/env node
// Runs the TypeScript sources directly, so there is no build that could be stale.
require("../../cli/loader");
require("../../cli/bin/program.ts").main();
