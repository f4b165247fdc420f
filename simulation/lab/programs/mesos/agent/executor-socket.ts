import * as fs from "node:fs";
import * as http from "node:http";
import * as path from "node:path";
import { createServer } from "../../wire/libprocess-tls";
import { Fatal } from "../program";
import type { AgentFlags } from "./agent-flags";

/** The first file descriptor that systemd passes. */
const FIRST_PASSED = 3;

/** The socket by which executors reach the agent on their machine. */
export interface ExecutorSocket {
  readonly path: string;
  /** Starts to answer requests there. */
  listen(listener: http.RequestListener, failed: (error: Error) => void): void;
}

/**
 * The socket that an agent's flags ask for: one that systemd passes, or one that the agent creates.
 *
 * A socket that the agent creates uses TLS whenever Mesos does, which no executor supports.
 *
 * @throws Fatal when systemd passes no such socket
 * @see https://github.com/apache/mesos/blob/master/src/slave/main.cpp
 */
export function openExecutorSocket(flags: AgentFlags): ExecutorSocket | undefined {
  const { http_executor_domain_sockets: isThere = false, runtime_dir: directory = "/var/run/mesos" } = flags;
  if (!isThere) return undefined;
  const { domain_socket_location: location = path.join(directory, "agent.sock") } = flags;
  const [, name] = /^systemd:(.*)$/.exec(location) ?? [];
  return name === undefined ? ownSocket(location) : passedSocket(name);
}

function ownSocket(file: string): ExecutorSocket {
  return {
    path: file,
    listen(listener, failed) {
      fs.mkdirSync(path.dirname(file), { recursive: true });
      // a socket left by an earlier process is in the way
      fs.rmSync(file, { force: true });
      createServer(listener).on("error", failed).listen(file);
    },
  };
}

function passedSocket(name: string): ExecutorSocket {
  const passed = passedDescriptors(process.env, process.pid);
  const [fd, ...others] = passed.filter((socket) => [name, "unknown"].includes(socket.name));
  if (fd === undefined || others.length > 0) {
    const count = fd === undefined ? 0 : others.length + 1;
    throw new Fatal(`Expected exactly one socket with name ${name}, got ${count} instead.`);
  }
  return {
    path: pathOf(fd.descriptor),
    listen: (listener, failed) =>
      void http.createServer(listener).on("error", failed).listen({ fd: fd.descriptor }),
  };
}

/** Sockets that systemd has passed to a process. */
function passedDescriptors(
  { LISTEN_PID: pid, LISTEN_FDS: count = "0", LISTEN_FDNAMES: names = "" }: NodeJS.ProcessEnv,
  own: number,
): readonly { readonly descriptor: number; readonly name: string }[] {
  if (Number(pid) !== own) return [];
  const known = names.split(":");
  return Array.from({ length: Number(count) }, (_, index) => ({
    descriptor: FIRST_PASSED + index,
    name: known[index] || "unknown",
  }));
}

/** Path of the Unix socket with this file descriptor. */
function pathOf(descriptor: number): string {
  const [, inode = ""] = /^socket:\[(\d+)\]$/.exec(fs.readlinkSync(`/proc/self/fd/${descriptor}`)) ?? [];
  const sockets = fs.readFileSync("/proc/self/net/unix", "utf8").split("\n");
  const fields = sockets.map((line) => line.split(" ").filter((field) => field !== ""));
  return fields.find((field) => field[6] === inode)?.[7] ?? "";
}
