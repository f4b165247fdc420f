import { execFileSync } from "node:child_process";

const WHOLE_OUTPUT = require.resolve("../../../simulation/project/whole-output.js");

/** Reads nothing until its program has exited, for at most a second. */
const BUSY_CLI = `
const terminal = require("@cdktf/node-pty-prebuilt-multiarch").spawn("seq", ["2000"], {});
let output = "";
terminal.onData((text) => (output += text));
terminal.onExit(() => process.stdout.write(output));
for (let count = 0; count < 100 && fs.existsSync("/proc/" + terminal.pid); count++)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);`;

test("a busy CLI gets all the output of a program that has exited", () => {
  const output = execFileSync(process.execPath, ["--require", WHOLE_OUTPUT, "--eval", BUSY_CLI], {
    cwd: __dirname,
  });

  expect(output.toString()).toBe(Array.from({ length: 2000 }, (_, index) => `${index + 1}\r\n`).join(""));
});
