/** Connects a provisioner to the launchers, over the shared logins of its run. */
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { OnMasters } from "../../../../lib/contracts/deploy-provisioners";
import { shellWord } from "../../../../lib/contracts/shell-word";
import { type SendRequest, Masters } from "../../launcher/masters";
import { apiCommand, endOfChannel } from "../../launcher/entry-point";
import { LauncherError, type OpenChannel, Session } from "../../launcher/session";
import type { Machine, Outcome } from "../../ssh/machine";
import { connect } from "../connect";
import { report } from "../report";
import { Launchers } from "./launchers";

export interface Connection {
  readonly launchers: Launchers;
  /** The launchers know each by its record, because two may have one address. */
  readonly machines: readonly Machine[];
  /** How the last session with each has ended. */
  readonly outcomes: ReadonlyMap<string, Outcome>;
}

/** Runs a provisioner with a session to each master. At a destroy and with `isPassive` (see `connect`), it waits for no master that boots. */
export async function withLaunchers(
  { access, root }: OnMasters,
  work: (connection: Connection) => Promise<unknown>,
  { isPassive = false, failsIfRefused = false } = {},
): Promise<void> {
  const isDeploy = !("stored" in access) && !isPassive;
  const machines = await connect(access, { checksHostKeys: isDeploy, isPassive });
  const [outcomes, end] = [new Map<string, Outcome>(), new AbortController()];
  const runs: Promise<void>[] = [];
  const open: OpenChannel = (record, to) => {
    const machine = machines.find((one) => one.record === record) as Machine;
    let [stream, tries] = [new PassThrough(), 0];
    // The first try also gets the lines that were written before it began.
    const input = () => (tries++ === 0 ? stream : (stream = new PassThrough()));
    // A deploy has retries of its own.
    const options = {
      input,
      onLine: to.line,
      isQuiet: true,
      failsIfRefused: isDeploy || failsIfRefused,
      signal: end.signal,
    };
    end.signal.addEventListener("abort", () => stream.end());
    const run = machine.run(apiCommand(shellWord(root), { isLight: true }), options).then(
      (outcome) => {
        outcomes.set(record, outcome);
        const { failure, isLost, status } = outcome;
        if (isLost)
          to.ended("unreachable", failure?.message ?? `the launcher's interface on ${record} was killed`);
        else if (failure !== undefined) to.ended("failed", failure.message);
        else to.ended(...endOfChannel(status, outcome.stderr.trim(), record));
      },
      (error: Error) => to.ended("failed", error.message),
    );
    runs.push(run);
    return { write: (text) => void stream.write(text), close: () => void stream.end() };
  };
  const masters = new Masters(
    machines.map(({ record }) => record),
    repeatedOnce(open),
  );
  const retryBudget = () => (machines[0] as Machine).retryBudget();
  const launchers = new Launchers(masters, {
    report,
    retryBudget,
    now: () => Math.floor(Date.now() / 1000),
    sleep: (seconds) => sleep(seconds * 1000),
  });
  // It ends ssh, because a wait for the masters to end the sessions would cost a round trip.
  await work({ launchers, machines, outcomes }).finally(() => (end.abort(), Promise.all(runs)));
}

/** Provisioners' requests are safe to repeat, so no round trip is spent to check that an idle session works. */
function repeatedOnce(open: OpenChannel): SendRequest {
  const sessions = new Map<string, Session>();
  const send: SendRequest = async (host, ...call) => {
    const known = sessions.get(host);
    const session = known ?? new Session(host, open, () => true);
    sessions.set(host, session);
    try {
      return await session.request(...call);
    } catch (error) {
      if (!(error instanceof LauncherError) || !error.isMissed) throw error;
      sessions.delete(host);
      if (known === undefined) throw error;
      return send(host, ...call);
    }
  };
  return send;
}
