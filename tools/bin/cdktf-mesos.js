#!/usr/bin/env node
// Runs the TypeScript sources directly, so there is no build that could be stale.
require("../loader");
require("./program.ts").main();
