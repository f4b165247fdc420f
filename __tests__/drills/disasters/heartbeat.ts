import { createServer } from "node:http";
import type { Lab } from "../../../simulation/lab";
import { WEB_ADDRESS } from "../../../simulation/lab/vpc-services";

const PORT = 8334;
const PATH = "/canary-of-the-heartbeat";

export const HEARTBEAT_URL = `http://${WEB_ADDRESS}:${PORT}${PATH}`;

/** A service in the lab's network that counts the requests for that URL. */
export interface Heartbeats {
  count: number;
  close(): void;
}

export async function countHeartbeats({ network }: Lab): Promise<Heartbeats> {
  const listener = await network.listen(PORT);
  const heartbeats = { count: 0, close: () => void listener.close() };
  const server = createServer(({ url }, response) => {
    if (url === PATH) heartbeats.count++;
    response.end();
  });
  listener.on("connection", (socket) => server.emit("connection", socket));
  return heartbeats;
}
