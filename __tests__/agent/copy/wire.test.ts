import { Readable, Writable } from "node:stream";
import { setImmediate as tick } from "node:timers/promises";
import { Wire } from "../../../machines/agent/copy/system/wire";
import { Input } from "../../../machines/agent/uploads/system/input";

/** A wire whose output gives each write to a function. */
function wireTo(take: (data: Buffer, done: (error?: Error) => void) => void): Wire {
  const output = new Writable({
    writev: (chunks, done) => take(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)), done),
  });
  return new Wire(
    new Input(Readable.from([]), "broken"),
    output.on("error", () => undefined),
  );
}

describe("queued pieces", () => {
  it("share one write without a further message, although their buffer is reused", async () => {
    const writes: string[] = [];
    const wire = wireTo((data, done) => (writes.push(data.toString()), done()));
    const buffer = Buffer.alloc(2);
    for (const letter of "abc") await wire.queue(buffer.fill(letter));
    await tick();

    expect(writes).toEqual(["2\naa2\nbb2\ncc"]);
  });

  it("wait for an output that takes nothing", async () => {
    const wire = wireTo(() => undefined);
    let queued = 0;
    void (async () => {
      for (; queued < 1000; queued++) await wire.queue(Buffer.alloc(4096));
    })();
    for (let round = 0; round < 5; round++) await tick();

    expect(queued).toBe(63);
  });

  it("fail soon after the output has", async () => {
    const wire = wireTo((_, done) => done(new Error("gone")));
    await wire.queue(Buffer.alloc(1));
    await tick();

    await expect(wire.queue(Buffer.alloc(1))).rejects.toThrow();
  });
});
