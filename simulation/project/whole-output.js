/**
 * Required before the CLI of cdktf or cdktn: makes it print all of Terraform's output. It runs Terraform in a pseudo-terminal, of which
 * Node reads only 4 KiB more once Terraform has exited. A busy CLI would lose the rest, which has the errors.
 */
"use strict";
const { readSync } = require("node:fs");
const tty = require("node:tty");

/** Reads what a terminal still holds. */
function unread(descriptor) {
  const chunks = [];
  try {
    for (;;) {
      const chunk = Buffer.alloc(4096);
      const length = readSync(descriptor, chunk);
      if (length === 0) break;
      chunks.push(chunk.subarray(0, length));
    }
  } catch (error) {
    if (error.code !== "EIO" && error.code !== "EAGAIN") throw error;
  }
  return Buffer.concat(chunks).toString();
}

tty.ReadStream = class extends tty.ReadStream {
  #descriptor;

  constructor(descriptor, options) {
    super(descriptor, options);
    this.#descriptor = descriptor;
  }

  _destroy(error, done) {
    // A read of the standard input could block.
    const rest = this.#descriptor === 0 ? "" : unread(this.#descriptor);
    if (rest !== "") this.emit("data", rest);
    super._destroy(error, done);
  }
};
