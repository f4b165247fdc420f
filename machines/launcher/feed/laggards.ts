import type { Laggard } from "../../protocol/requests/reports";
import { hostOf } from "../../runtime/model/mesos-json";
import type { Paths } from "../../runtime/model/paths";
import type { Host } from "../../runtime/system/ports";
import type { Launcher, Controller } from "../daemon/controller";
import { hasFormat, oldAgentsText } from "../model/format";
import type { Feed } from "./feed";

/** For this many seconds, an agent may still be looking for a new leader, or be busy. */
const BEHIND_SEC = 30;

const OLD = "format";

/** The file with a line `ADDRESS UNIT` for each agent that is behind, or `ADDRESS format` if it lacks the format. */
export const laggardsFile = ({ run }: Paths): string => `${run}/behind`;

/** The agents that the launcher's process has last found behind. */
export function readLaggards({ files, paths }: Host): Laggard[] {
  return (files.read(laggardsFile(paths))?.match(/.+/g) ?? []).map((line) => {
    const [address = "", unit] = line.split(" ");
    return { address, unit: unit === OLD ? undefined : unit };
  });
}

/** Reports the agents that do not follow the feed, or confirm nothing. They keep sending connections to replicas that have ended. */
export function laggardController(launcher: Launcher, { topics }: Feed): Controller {
  const { host } = launcher;
  /** Since when each has made no progress, by `Clock.elapsed`. */
  let stuck = new Map<string, { readonly applied?: number; readonly since: number }>();
  let reported: readonly string[] | undefined;

  /** The line of each agent that lacks the last version, and the version that it has. */
  function* unconfirmed(): Generator<[string, number | undefined]> {
    for (const agent of launcher.view.agents.filter(({ isReachable }) => isReachable)) {
      const address = hostOf(agent.endpoint);
      const [network, router] = [topics.network, topics.routes].map((one) => one.subscribers.get(address));
      if (!hasFormat(agent)) {
        yield [`${address} ${OLD}`, undefined];
        continue;
      }
      if (network === undefined || network.applied !== network.sent)
        yield [`${address} mesos-network`, network?.applied];
      if (router?.applied !== router?.sent) yield [`${address} mesos-router-follow`, router?.applied];
    }
  }

  function report(line: string): void {
    const [machine = "", unit] = line.split(" ");
    const reason =
      unit === OLD
        ? oldAgentsText([{ hostname: machine }])
        : `${unit} has applied nothing for ${BEHIND_SEC}s; to see why, run there: sudo journalctl -n 50 -u ${unit}`;
    host.log(`${machine}: ${reason}`);
    launcher.note({ time: Math.floor(host.clock.now()), kind: "agent-behind", machine, reason });
  }

  function reconcile(): undefined {
    const [now, before] = [host.clock.elapsed(), stuck];
    stuck = new Map();
    for (const [line, applied] of launcher.leads && topics.network.isWanted ? unconfirmed() : []) {
      const known = before.get(line);
      stuck.set(line, known !== undefined && known.applied === applied ? known : { applied, since: now });
    }
    const lines = [...stuck].filter(([, { since }]) => now - since >= BEHIND_SEC).map(([line]) => line);
    if (lines.join() === reported?.join()) return;
    const earlier = new Set(reported);
    reported = lines;
    lines.filter((line) => !earlier.has(line)).forEach(report);
    if (lines.length > 0) host.files.write(laggardsFile(host.paths), `${lines.join("\n")}\n`, 0o644);
    else if (host.files.exists(laggardsFile(host.paths))) host.files.remove(laggardsFile(host.paths));
  }

  return { reconcile };
}
