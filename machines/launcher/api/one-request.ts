import { FORMAT } from "../../../lib/contracts/format";
import type { LauncherMessage } from "../../protocol/requests/messages";
import { parseJson } from "../../runtime/model/definition";
import { type Command, Failure } from "../commands/command";
import { HANDLERS } from "./handlers";
import { ApiSession } from "./session";

/** `bin/api` with arguments, for people and scripts on a master. It prints each event and then the result, as lines of JSON. */
export const oneRequest: Command = {
  usage: "REQUEST [NAME=VALUE]…",
  accepts: ([, ...args]) => args.every((arg) => arg.includes("=")),
  async run(context, [request, ...args]) {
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
      JSON.stringify({ id: 1, format: FORMAT, request, params: Object.fromEntries(args.map(parameterOf)) }),
    );
    await session.settled();
    if (failure !== undefined) throw failure;
  },
};

/** A value is JSON, or else a text. */
function parameterOf(arg: string): [string, unknown] {
  const at = arg.indexOf("=");
  return [arg.slice(0, at), parseJson(arg.slice(at + 1)) ?? arg.slice(at + 1)];
}
