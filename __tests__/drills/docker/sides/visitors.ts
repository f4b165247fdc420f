import * as path from "node:path";
import { outputOf } from "../../../../simulation/project/command-run";
import { SERVER, type Side, succeeded } from "./side";

/** Computers outside the server, by their addresses. `new` is told to allow all but the stranger. */
export const VISITORS = { guest: "198.51.100.7", stranger: "203.0.113.9", neighbour: "192.168.2.7" };

export type Visitor = keyof typeof VISITORS;

/** Gives each visitor a network namespace within that of a side. */
export async function addVisitors(side: Side): Promise<void> {
  for (const visitor of Object.entries(VISITORS))
    await run(side, [path.join(__dirname, "add-visitor"), ...visitor]);
}

/** Runs a program on a visitor's computer, in the project's folder. It must succeed. */
export function asVisitor(side: Side, visitor: Visitor, ...argv: string[]): Promise<string> {
  return run(side, ["nsenter", `--net=/run/netns/${visitor}`, "env", "--chdir", side.folder, ...argv]);
}

/** Requests a URL from the server, whatever its host name is. */
export function curl(
  side: Side,
  url: string,
  options: readonly string[] = [],
  visitor: Visitor = "guest",
): Promise<string> {
  const limits = ["--connect-timeout", "10", "--max-time", "120"];
  return asVisitor(
    side,
    visitor,
    "curl",
    "-qsS",
    "--fail-with-body",
    "--connect-to",
    `::${SERVER}:`,
    ...limits,
    ...options,
    url,
  );
}

/** The HTTP status of a URL, or "closed". */
export function statusOf(side: Side, url: string, visitor?: Visitor): Promise<string> {
  return curl(
    side,
    url,
    ["--no-fail-with-body", "--output", "/dev/null", "--write-out", "%{http_code}"],
    visitor,
  ).catch((error: Error) => (/curl: \((7|28)\)/.test(error.message) ? "closed" : Promise.reject(error)));
}

function run({ network }: Side, argv: readonly string[]): Promise<string> {
  return succeeded(outputOf(network.start(argv, { stdio: ["ignore", "pipe", "pipe"] })));
}
