/** Connects the client of the launcher's interface to launchers in this process. */
import { HANDLERS } from "../../../machines/launcher/api/handlers";
import { ApiSession } from "../../../machines/launcher/api/session";
import type { LauncherClient } from "../../../machines/launcher/commands/command";
import type { Host } from "../../../machines/runtime/system/ports";
import { Masters } from "../../../client/cluster/launcher/masters";
import { type Channel, type ChannelListener, LauncherError } from "../../../client/cluster/launcher/session";

export function channelTo(host: Host, launcher: LauncherClient, to: ChannelListener): Channel {
  // Later, because a client has no channel before this function returns.
  const write = (text: string): void => void Promise.resolve().then(() => to.line(text.trimEnd()));
  const session = new ApiSession(host, launcher, HANDLERS, { write });
  return {
    write: (text) => text.split("\n").forEach((line) => session.receive(line)),
    close: () => void session.end(),
  };
}

/** Masters by their hosts, each a `TestHost` or a `LauncherMachine`. One that is undefined cannot be reached. */
export function mastersAmong(hosts: Readonly<Record<string, Pick<Masters, "on"> | undefined>>): Masters {
  return new Masters(Object.keys(hosts), (host, ...call) =>
    hosts[host] === undefined
      ? Promise.reject(new LauncherError(host, "unreachable", "Connection refused"))
      : hosts[host].on(host, ...call),
  );
}
