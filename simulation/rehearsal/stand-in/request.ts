/** A call of a stand-in, as the script in the machine sends it. */
export interface Request {
  /** Token that proves that the request comes from the machine. */
  readonly token: string;
  /** Name of the called program. */
  readonly name: string;
  /** Its process id in the machine. */
  readonly pid: number;
  /** Its working directory. */
  readonly cwd: string;
  /** Its arguments, without its name. */
  readonly args: readonly string[];
}

const FIELDS = 5;

/**
 * Reads a request: token, name, process id, working directory, number of arguments, arguments; each ends in NUL.
 *
 * @param received all data so far
 * @returns undefined while the request is incomplete
 */
export function parseRequest(received: Buffer): Request | undefined {
  const parts = received.toString("utf8").split("\0");
  // the part after the last NUL is not complete
  parts.pop();
  const [token, name, pid, cwd, count] = parts;
  if (token === undefined || name === undefined || cwd === undefined || count === undefined) return undefined;
  if (parts.length < FIELDS + Number(count)) return undefined;
  return { token, name, pid: Number(pid), cwd, args: parts.slice(FIELDS, FIELDS + Number(count)) };
}
