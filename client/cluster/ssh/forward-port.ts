import { once } from "node:events";
import { createServer } from "node:net";
import { print } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { firstReachable } from "./run";
import { sshArgs } from "./ssh-args";
import { sshUntilInterrupted } from "./ssh-until-interrupted";

/** A port of this computer, and where its connections go. */
export interface Forwarding {
  readonly port: number;
  /** Host and port inside the cluster. */
  readonly target: string;
  /** Line that shows the user where to connect. */
  readonly address: string;
}

/** Forwards a port on loopback through an agent until Ctrl-C. */
export async function forwardPort(
  cluster: DeployedCluster,
  { port, target, address }: Forwarding,
): Promise<void> {
  await requireFreePort(port);
  const agent = firstReachable(cluster, cluster.agents);
  print(`${address}\nuntil Ctrl-C`);
  const options = ["-N", "-L", `localhost:${port}:${target}`, "-o", "ExitOnForwardFailure=yes"];
  process.exitCode = await sshUntilInterrupted([...options, ...sshArgs(cluster, agent, "own")]);
}

/** Checks the port first, because ssh's own error is less clear, and comes after the URL. */
async function requireFreePort(port: number): Promise<void> {
  const server = createServer().listen(port, "localhost");
  await once(server, "listening").catch(({ code, message }: NodeJS.ErrnoException) => {
    const why = code === "EADDRINUSE" ? "is in use on this computer" : `cannot be opened (${message})`;
    throw new Error(`port ${port} ${why}; choose another with --port`);
  });
  await once(server.close(), "close");
}
