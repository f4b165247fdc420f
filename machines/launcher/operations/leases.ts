/** Each running operation has a file in `/run`, which a full disk does not affect. It counts only while its request renews it. */
import { randomUUID } from "node:crypto";
import { attempt } from "../../../lib/contracts/attempt";
import { type Operation, operationText } from "../../protocol/requests/operations";
import { parseJson } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import { Refusal } from "../api/handler";
import { type Context, Failure } from "../commands/command";
import { conflicts, waitsFor } from "./conflicts";

/** A lease lapses only if the process of its request is killed. Otherwise it ends with the request. */
const [RENEWAL_SEC, LEASE_SEC] = [1, 10];

export interface LeaseRequest extends Operation {
  /** The services or volumes that messages name. @default `names` */
  readonly subjects?: readonly string[];
  /** Whether the lease also ends when the client has gone, although its request goes on. */
  readonly endsWithClient?: boolean;
}

interface Lease extends LeaseRequest {
  readonly renewedAt: number;
}

const folderOf = ({ paths }: Host): string => `${paths.run}/operations`;

/**
 * Does some work under a lease.
 *
 * @throws Refusal that names the other operation, if one conflicts and this one does not wait for it
 */
export async function withLease<T>(
  context: Context,
  lease: LeaseRequest,
  work: () => Promise<T>,
): Promise<T> {
  const { clock, files } = context;
  const file = `${folderOf(context)}/${randomUUID()}.json`;
  const write = (): void => files.write(file, JSON.stringify({ ...lease, renewedAt: clock.now() }));
  const findRival = (): Lease | undefined => leasesBeside(context, file).find((one) => conflicts(lease, one));
  files.makeFolder(folderOf(context), 0o755);
  let said: string | undefined;
  for (;;) {
    // The second look comes after the write, so of two processes at once, at least one sees the other.
    const rival = findRival() ?? (write(), findRival());
    if (rival === undefined) break;
    files.remove(file);
    const text = operationText(rival, rival.subjects ?? rival.names);
    if (!waitsFor(lease, rival))
      throw new Refusal("busy", `${text} is running; wait until it has ended, and run this command again`);
    if (text !== said) context.log(`waiting for ${text}`, "operation");
    said = text;
    if (!(await context.pause(1))) throw new Failure(`cancelled while waiting for ${text}`);
  }
  const renew = (): void => {
    cancel = clock.after(RENEWAL_SEC, renew);
    // An error in a timer would end the launcher's process.
    attempt(write);
    if (lease.endsWithClient) void context.pause(0).then((isOpen) => isOpen || attempt(end));
  };
  let cancel = clock.after(RENEWAL_SEC, renew);
  const end = (): void => (cancel(), files.remove(file));
  try {
    return await work();
  } finally {
    end();
  }
}

function leasesBeside(host: Host, own: string): Lease[] {
  const paths = host.files.list(folderOf(host)).map((name) => `${folderOf(host)}/${name}`);
  return paths
    .filter((path) => path.endsWith(".json") && path !== own)
    .flatMap((path) => parseJson<Lease>(host.files.read(path)) ?? [])
    .filter(({ renewedAt }) => Math.abs(host.clock.now() - renewedAt) < LEASE_SEC);
}
