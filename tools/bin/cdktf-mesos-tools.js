#!/usr/bin/env node
// An alias of cdktf-mesos.
require("../../cli/loader");
require("../../cli/bin/program.ts").main("project");
