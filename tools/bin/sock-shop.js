#!/usr/bin/env node
// An alias of cdktf-mesos.
require("../loader");
require("./program.ts").main();
