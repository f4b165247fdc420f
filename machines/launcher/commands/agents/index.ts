import type { AgentRequests } from "../../../../lib/contracts/requests/by-hand";
import type { Handlers } from "../../api/handler";
import type { Command, Commands, Context } from "../command";
import { drainAgent } from "./drain-agent";
import { relieveAgent } from "./relieve-agent";
import { reuseAgent } from "./reuse-agent";

function forAddress(run: (context: Context, address: string) => Promise<void>): Command {
  return {
    usage: "ADDRESS",
    accepts: (args) => args.length === 1,
    run: (context, [address = ""]) => run(context, address),
  };
}

export const AGENT_COMMANDS: Commands = {
  "drain-agent": forAddress(drainAgent),
  "relieve-agent": forAddress(relieveAgent),
  "reuse-agent": forAddress(reuseAgent),
};

export const AGENT_HANDLERS: Handlers<AgentRequests> = {
  "drain-agent": { run: (context, { address }) => drainAgent(context, address) },
  "relieve-agent": { run: (context, { address }) => relieveAgent(context, address) },
  "reuse-agent": { run: (context, { address }) => reuseAgent(context, address) },
};
