/** Both ends of an upload into a volume. A synth puts this program beside each manifest, and it sends itself to the agent. */
import { readFileSync } from "node:fs";
import { loaderCommand } from "../../protocol/program-loader";
import { VERBS } from "./request";
import { receive } from "./system/receiver";
import { send } from "./system/sender";

async function main([program = "", arg, ...overwrite]: readonly string[]): Promise<void> {
  const verb = VERBS.find((one) => one === arg);
  if (verb !== undefined) return send(program, verb, overwrite);
  if (arg === "receive") return receive();
  if (arg !== "command")
    throw new Error(`usage: upload.cjs command | ${VERBS.join("|")} [PATH_TO_OVERWRITE]…`);
  console.log(loaderCommand(readFileSync(program).length));
}

main(process.argv.slice(1)).catch((error: NodeJS.ErrnoException) => {
  // The other end has stopped reading, and reports why.
  if (error.code !== "EPIPE") console.error(error.message);
  process.exit(1);
});
