/** Reads the files in which users give us settings and secrets. A password manager may serve such a file as a named pipe. */
import { spawnSync } from "node:child_process";
import { lstatSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { getSystemErrorMessage } from "node:util";
import { attempt } from "../contracts/attempt";

/** It includes the time in which a person unlocks a password manager. */
const UNLOCK_SEC = 30;

/** The content of each pipe, or its problem, by the pipe's identity. Its writer may serve it only once, or ask for a password each time. */
const pipes = new Map<string, Buffer | string>();

/**
 * The content of a file or a named pipe.
 *
 * @throws Error that begins with the path, and has the cause and its fix
 */
export function readInput(file: string, mostKib: number): Buffer {
  const content = contentOf(file, mostKib);
  if (typeof content === "string") throw new Error(`${JSON.stringify(file)} ${content}`);
  return content;
}

function contentOf(file: string, mostKib: number): Buffer | string {
  try {
    const stats = statSync(file);
    if (stats.isFIFO()) {
      const id = `${stats.dev} ${stats.ino} ${stats.birthtimeMs}`;
      const content = pipes.get(id) ?? fromPipe(file, mostKib);
      pipes.set(id, content);
      return content;
    }
    if (!stats.isFile()) return "must be a file, got a folder or a device";
    if (stats.size > mostKib * 1024) return `must have at most ${mostKib} KiB, got ${stats.size} bytes`;
    return readFileSync(file);
  } catch (error) {
    const { code, errno = 0 } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" && attempt(() => lstatSync(file).isSymbolicLink()))
      return `is a link to ${JSON.stringify(readlinkSync(file))}, which is missing; restore that, or remove the link`;
    return `cannot be read: ${getSystemErrorMessage(errno)}; give your user access to it`;
  }
}

/** Only another process can wait for a writer with a time limit. */
function fromPipe(file: string, mostKib: number): Buffer | string {
  const { error, status, stdout, stderr } = spawnSync("cat", ["--", file], {
    timeout: UNLOCK_SEC * 1000,
    maxBuffer: mostKib * 1024,
  });
  const { code } = (error ?? {}) as NodeJS.ErrnoException;
  if (code === "ENOBUFS") return `must have at most ${mostKib} KiB, got more`;
  if (status === 0 && stdout.length > 0) return stdout;
  if (status !== 0 && code !== "ETIMEDOUT") return `cannot be read: ${code ?? stderr.toString().trim()}`;
  return `is a pipe that gave nothing${code ? ` in ${UNLOCK_SEC} s` : ""}; start and unlock the password manager that serves it`;
}
