/** The agent's end of the command `requests`, which sends this program. Its last argument is a `Query` in base64. */
import { type Found, LOG_FOLDER, type Query } from "../../protocol/request-log";
import { gapsIn, newLines, search } from "./system/search";

const POLL_MS = 250;

// Tests keep the files of the system in a folder of their own.
const folder = (process.env.CDKTF_MESOS_SYSTEM_FOLDER ?? "") + LOG_FOLDER;
const print = (found: Found, then?: () => void) => process.stdout.write(`${JSON.stringify(found)}\n`, then);

function respond(query: Query): void {
  const next = query.follows ? newLines(folder, query) : undefined;
  const first = search(folder, query);
  print(first);
  if (next === undefined) return;
  process.stdin.on("end", () => process.exit()).resume();
  // A line that was written during the search is in both.
  const sent = new Set(first.lines);
  let lastGap = first.gaps?.at(-1)?.[0];
  const poll = (): void => {
    const lines = next().filter((line) => !sent.has(line));
    const gaps = gapsIn(folder, Date.now())?.filter(([since]) => since !== lastGap) ?? [];
    lastGap = gaps.at(-1)?.[0] ?? lastGap;
    const again = () => void setTimeout(poll, POLL_MS);
    if (lines.length + gaps.length > 0) print({ lines, gaps }, again);
    else again();
  };
  poll();
}

process.stdout.on("error", () => process.exit());
try {
  respond(JSON.parse(Buffer.from(process.argv[process.argv.length - 1] ?? "", "base64").toString()) as Query);
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
