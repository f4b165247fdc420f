import { closeSync } from "node:fs";

/** Opens a name without opening what it is, which may be a pipe or a device. Node lacks this constant; see open(2). */
export const O_PATH = 0o10000000;

export function closing<Result>(descriptor: number, use: (descriptor: number) => Result): Result {
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
