import { setImmediate as nextTurn } from "node:timers/promises";
import { onInterrupt } from "../../../client/terminal/interrupt";

// npm passes on to a command the Ctrl-C that the terminal has sent it already
test("a Ctrl-C that comes twice only ends the wait, so that the rehearsal continues to its destroy", async () => {
  const interrupt = onInterrupt();
  try {
    const waited = interrupt.wait();
    process.emit("SIGINT");
    await waited;
    await nextTurn();
    process.emit("SIGINT");
    expect(interrupt.happened).toBe(false);
  } finally {
    interrupt.stop();
  }
});
