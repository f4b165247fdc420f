/** Both ends of the command `cp`. The command loads this program as a module, and sends it to the agent. `messages.ts` describes the rest. */
import { serve } from "./system/agent-end";

export { sizeText } from "../../../lib/contracts/upload-format";
export { copyFromAgent, copyToAgents } from "./system/local-end";

// Only the loader on an agent runs it without a file.
if (process.argv.slice(1).join(" ") === "cp serve") void serve();
