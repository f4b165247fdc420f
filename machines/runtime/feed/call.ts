/** The calling side of a connection to a launcher. */
import { FEED_PORT } from "../../../lib/contracts/ports";
import type { Host } from "../system/ports";
import { Channel } from "./channel";
import {
  decode,
  encode,
  type FromLauncher,
  HEARTBEAT_SEC,
  secretOf,
  type ToLauncher,
  type Topic,
} from "./messages";

/** Time limits in seconds for the greeting, and between two messages. A machine that is switched off refuses nothing. */
const [GREETING_SEC, SILENT_SEC] = [3, 2.5 * HEARTBEAT_SEC];

export interface Call {
  readonly master: string;
  readonly topic: Topic;
  readonly first: ToLauncher;
  message(message: FromLauncher, reply: (message: ToLauncher) => void): void;
}

/** Talks to a launcher until the connection ends or falls silent. */
export function callLauncher(
  host: Pick<Host, "clock" | "files" | "paths" | "network">,
  call: Call,
): Promise<void> {
  const { clock, network } = host;
  const secret = secretOf(host, call.topic);
  if (!secret) return Promise.resolve();
  return new Promise((done) => {
    const hangUp = (): void => channel.closed();
    const send = (message: ToLauncher): void => channel.send(encode(message));
    let cancel = clock.after(GREETING_SEC, hangUp);
    const heard = (): void => {
      cancel();
      cancel = clock.after(SILENT_SEC, hangUp);
    };
    const channel = new Channel(
      (to) => network.connect(call.master, FEED_PORT, to),
      () => secret,
      {
        opened() {
          heard();
          send(call.first);
        },
        message(bytes) {
          heard();
          call.message(decode(bytes), send);
        },
        closed() {
          cancel();
          done();
        },
      },
    );
    channel.greet(call.topic);
  });
}
