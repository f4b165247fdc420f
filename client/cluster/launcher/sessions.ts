import type { RequestName } from "../../../machines/protocol/requests";
import type { SendRequest } from "./masters";
import { type OpenChannel, Session } from "./session";

/** The requests of everyday commands that change nothing, so they are safe to repeat. */
const READS: readonly RequestName[] = [
  "declarations",
  "dependents",
  "describe-task",
  "events",
  "faults",
  "images",
  "is-leading",
  "job-log",
  "jobs",
  "live-commits",
  "pins",
  "releases",
  "service-log",
  "start-log",
  "status",
  "usage",
  "volume-uses",
];
const isRead = (request: RequestName): boolean => READS.includes(request);

/** How long a session without requests stays open, in milliseconds. After a longer pause, its launcher may have been replaced. */
const IDLE_MS = 5_000;

/** How long a response proves that a session is alive, in milliseconds. Any event ends that earlier, because it may be Ctrl-C. */
const FRESH_MS = 100;

/** The time in which a session has no requests. */
interface Rest {
  readonly since: number;
  readonly timer: NodeJS.Timeout;
  /** Whether the result of its last request is the last event that this process has handled. */
  isFresh: boolean;
}

/** Sends requests through one session with each master. It opens a new one when that has ended. Nobody needs to close them. */
export function overSessions(open: OpenChannel): SendRequest {
  const sessions = new Map<string, Session>();
  const idle = new Map<Session, Rest>();
  const pings = new WeakMap<Session, Promise<unknown>>();

  const drop = (session: Session): void => {
    if (sessions.get(session.host) === session) sessions.delete(session.host);
    idle.delete(session);
    session.close();
  };

  const sessionWith = async (host: string, request: RequestName): Promise<Session> => {
    const known = sessions.get(host);
    const rest = known && idle.get(known);
    if (known !== undefined && rest !== undefined) {
      clearTimeout(rest.timer);
      idle.delete(known);
      const restMs = performance.now() - rest.since;
      if (known.hasEnded || restMs > IDLE_MS) drop(known);
      // A change cannot be repeated safely, so it must not be the one to find that Ctrl-C or a reboot has ended the connection.
      else if (!isRead(request) && !(rest.isFresh && restMs < FRESH_MS))
        pings.set(
          known,
          known.request("ping", {}).catch(() => drop(known)),
        );
    }
    // It may be the ping of another change, such as a record that nobody awaits.
    if (known !== undefined && !isRead(request)) await pings.get(known);
    const session = sessions.get(host) ?? new Session(host, open, isRead);
    sessions.set(host, session);
    return session;
  };

  const send: SendRequest = async (host, request, params, listeners) => {
    const session = await sessionWith(host, request);
    const heard = session.linesReceived;
    try {
      return await session.request(request, params, listeners);
    } catch (error) {
      const wasStale = heard > 0 && session.linesReceived === heard;
      if (!wasStale || !isRead(request) || listeners?.signal?.aborted) throw error;
      drop(session);
      return await send(host, request, params, listeners);
    } finally {
      if (session.isIdle && !idle.has(session)) {
        const timer = setTimeout(() => (session.isIdle ? drop(session) : idle.delete(session)), IDLE_MS);
        const rest = { since: performance.now(), timer: timer.unref(), isFresh: !listeners?.signal?.aborted };
        setImmediate(() => (rest.isFresh = false));
        idle.set(session, rest);
      }
    }
  };
  return send;
}
