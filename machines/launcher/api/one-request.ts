import { FORMAT } from "../../../lib/contracts/format";
import type { LauncherMessage } from "../../protocol/requests/messages";
import { parseJson } from "../../runtime/model/definition";
import { type Command, Failure } from "../commands/command";
import { HANDLERS } from "./handlers";
import { ApiSession } from "./session";

/** `bin/api` with arguments, for people and scripts on a master. It prints each event and then the result, as lines of JSON. */
export const oneRequest: Command = {
  usage: "REQUEST [NAME=VALUE]…",
  accepts: ([, ...words]) => words.every((word) => word.includes("=")),
  async run(context, [request, ...words]) {
    let failure: Failure | undefined;
    const write = (line: string): void => {
      const message = parseJson<LauncherMessage>(line) ?? {};
      if ("log" in message) context.log(String(message.log));
      if ("event" in message) context.print(`${JSON.stringify(message.event)}\n`);
      if ("result" in message) context.print(`${JSON.stringify(message.result)}\n`);
      if ("error" in message) failure = new Failure((message.error as { message: string }).message);
    };
    const session = new ApiSession(context, context.launcher, HANDLERS, { write });
    session.receive(
      JSON.stringify({ id: 1, format: FORMAT, request, params: Object.fromEntries(words.map(parameterOf)) }),
    );
    await session.settled();
    if (failure !== undefined) throw failure;
  },
};

/** A value is JSON, or else a text. */
function parameterOf(word: string): [string, unknown] {
  const at = word.indexOf("=");
  return [word.slice(0, at), parseJson(word.slice(at + 1)) ?? word.slice(at + 1)];
}
