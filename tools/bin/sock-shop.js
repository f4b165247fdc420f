#!/usr/bin/env node
// An alias of cdktf-mesos.
require("tsx/cjs");
require("./program.ts").main();
