// Makes a step pause by the command `sleep`, which a test can replace.
const { execFileSync } = require("node:child_process");

require("node:timers/promises").setTimeout = async (ms) => void execFileSync("sleep", [`${ms / 1000}`]);
