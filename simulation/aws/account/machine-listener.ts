import { spawn } from "node:child_process";
import * as net from "node:net";
import { findProgram } from "../../../client/terminal/find-program";
import type { NamespaceMode } from "./namespace";

/** Program that listens on the given ports and passes each listener to its parent, which alone accepts connections. */
const LISTEN = `
const net = require("node:net");
const ports = process.argv.slice(1);
const next = () => {
  if (ports.length === 0) return;
  const server = net.createServer();
  server.on("error", (error) => process.send(error.message));
  const [port, address = "0.0.0.0"] = ports.shift().split(":").reverse();
  server.listen(Number(port), address, () => process.send("", server, {}, next));
};
next();
`;

/**
 * Opens listeners inside a machine's network. This process accepts their connections itself, with no other in between.
 *
 * @param pid host id of the process that holds the machine's network
 * @param ports to listen on, at every address of the machine unless they are `ADDRESS:PORT`; 0 means any free port
 * @returns a listener for each port, in their order
 * @throws Error when it cannot listen on a port
 */
export function listenInside(
  pid: number,
  mode: Pick<NamespaceMode, "network">,
  ports: readonly (number | string)[],
): Promise<net.Server[]> {
  const enter = ["--target", String(pid), ...mode.network, "--", process.execPath, "-e", LISTEN, "--"];
  const child = spawn(findProgram("nsenter"), [...enter, ...ports.map(String)], {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    env: { PATH: process.env.PATH },
    detached: true,
  });
  const listeners: net.Server[] = [];
  let complained = "";
  child.stderr?.on("data", (chunk: Buffer) => (complained += chunk.toString()));
  return new Promise((resolve, reject) => {
    const fail = (why: string) => {
      for (const listener of listeners) listener.close();
      reject(new Error(`rehearsal: could not listen at ports ${ports.join(", ")} of a machine, got ${why}`));
    };
    child.once("error", (error) => fail(error.message));
    child.once("exit", () => {
      if (listeners.length < ports.length) fail(JSON.stringify(complained.trim()));
      else resolve(listeners);
    });
    child.on("message", (problem: string, listener) => {
      if (problem !== "") complained = problem;
      else listeners.push(listener as net.Server);
      // while it runs, it could accept connections too
      if (problem !== "" || listeners.length === ports.length) child.kill("SIGKILL");
    });
  });
}
