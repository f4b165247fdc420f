/** Lets commands know of each other. `machines/launcher/operations/conflicts.ts` decides which can run at the same time. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Cause, Operation } from "../../machines/protocol/requests/operations";
import { currentOperation } from "../system/current-operation";
import { progress } from "../terminal/print";
import type { DeployedCluster } from "./deployed-cluster";
import { mastersOf } from "./launcher";
import type { Masters } from "./launcher/masters";
import { newSignature } from "./releases/checkout";

/** After this silence, a master takes this computer for gone. A killed command loses its lease at once, with its connection. */
const SILENCE_SEC = 90;

/** The delay before another request to a master that has lost the lease, or was not reached. */
const RETRY_MS = 5_000;

export interface Intent extends Pick<Operation, "kind" | "names" | "volumes"> {
  /** Ends the wait for another operation. */
  readonly signal?: AbortSignal;
}

/**
 * Does some work under a lease on each master that can grant one. Without any, as with an earlier launcher, the work is done all the same.
 *
 * @throws LauncherError that names the other operation and its person, if one conflicts and this one does not wait for it
 */
export async function operating<T>(
  cluster: DeployedCluster,
  { signal, ...intent }: Intent,
  work: () => Promise<T>,
): Promise<T> {
  const { id, person } = currentOperation.getStore() ?? newSignature();
  const [operation, end] = [{ ...intent, id, person }, new AbortController()];
  // After Ctrl-C, the work cleans up under its lease.
  const masters = mastersOf(cluster, { isDetached: true });
  // The logins overlap, so masters that are down cost only one timeout.
  const pings = masters.hosts.length > 1 ? await masters.each("ping", {}) : [];
  const leases = masters.hosts.map((host) => new Lease(masters, host, operation, end.signal));
  const cancel = (): void => end.abort();
  signal?.throwIfAborted();
  signal?.addEventListener("abort", cancel);
  try {
    // In the same order for all commands, so that one of two gets all masters.
    for (const [index, lease] of leases.entries()) {
      await (pings[index]?.error?.isMissed ? lease.retry() : lease.take());
      signal?.throwIfAborted();
    }
    signal?.removeEventListener("abort", cancel);
    return await currentOperation.run(operation, work);
  } finally {
    end.abort();
    await Promise.all(leases.map(({ released }) => released));
  }
}

/** The operation whose work is being done, for the record of a stop. */
export function currentCause(): Cause | undefined {
  const operation = currentOperation.getStore();
  return operation && { kind: operation.kind, person: operation.person };
}

/** The lease on one master. It is taken again after a reboot or a lost connection. */
class Lease {
  /** Settles once the master has dropped it, so that the user's next command is not refused. */
  public released?: Promise<unknown>;

  constructor(
    private readonly masters: Masters,
    private readonly host: string,
    private readonly operation: Operation,
    private readonly signal: AbortSignal,
  ) {}

  /** Returns once the master has granted it, or cannot. */
  public take(isRetry = false): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    let wasGranted = false;
    const response = this.masters.responseOf(this.host, "acquire-lease", this.operation, {
      signal: this.signal,
      silenceSec: SILENCE_SEC,
      onLog: (line) => void (isRetry || progress(line)),
      onEvent: () => {
        [wasGranted, this.released] = [true, response];
        resolve(undefined);
      },
    });
    response.then(({ error }) => {
      if (error?.code === "busy" && !isRetry) return reject(error);
      if (wasGranted || error?.isMissed || error?.code === "busy") this.retry();
      resolve(undefined);
    }, reject);
    return promise;
  }

  public retry(): void {
    sleep(RETRY_MS, undefined, { signal: this.signal, ref: false })
      .then(() => this.take(true))
      .catch(() => undefined);
  }
}
