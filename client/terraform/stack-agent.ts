/** Gives Terraform the SSH keys that it cannot read itself. */
import { startRelay } from "../ssh-keys/agent-relay";
import { ensureInAgent, notInAgentText, type Prompt } from "../ssh-keys/ensure-in-agent";
import { needsAgent, readKey } from "../ssh-keys/read-key";
import {
  type AgentKey,
  ignoresAgents,
  keysIn,
  STACK_AGENT_VARIABLE,
  USER_AGENTS_VARIABLE,
  userAgents,
} from "../ssh-keys/user-agents";
import { metadataOf, type Template } from "../stacks/template";
import { withVariables } from "./variables";

/** A run of Terraform that may log in to machines. */
export interface AgentOptions {
  /** Its arguments, with those that set variables. */
  readonly args: readonly string[];
  /** A destroy goes on without a key, because it needs none for machines that are gone. */
  readonly destroys: boolean;
  readonly prompt?: Prompt;
}

/**
 * Environment with an agent that has the keys of a stack, and no others, unless Terraform can read them all. It also lists the user's own
 * agents for the provisioners, because only the state names the key of a host that is being removed.
 *
 * @throws Error with the fix, if a key is in no agent and cannot be unlocked
 */
export async function agentEnvironment(
  template: Template,
  { args, destroys, prompt }: AgentOptions,
): Promise<Record<string, string>> {
  if (ignoresAgents()) return {};
  const own = { [USER_AGENTS_VARIABLE]: userAgents(process.env).join("\n") };
  const files = keyFilesOf(template, args);
  const keys = files.flatMap((file) => readKey(file) ?? []);
  if (!keys.some(needsAgent)) return own;
  const agentKeys: AgentKey[] = [];
  for (const key of keys) {
    const found = await ensureInAgent(key, prompt);
    if (found !== undefined) agentKeys.push(found);
    else if (needsAgent(key) && !destroys) throw new Error(notInAgentText(key));
  }
  if (agentKeys.length === 0) return own;
  // A path that only Terraform knows may mean any key. Provisioners then refuse an agent with keys that their cluster does not use.
  const others = keys.length < files.length ? keysIn(process.env.SSH_AUTH_SOCK) : [];
  const socket = await startRelay([...agentKeys, ...others]);
  return { ...own, SSH_AUTH_SOCK: socket, ...(others.length === 0 && { [STACK_AGENT_VARIABLE]: socket }) };
}

/** The paths of the keys that the library's scripts get. Expressions other than variables stay as they are. */
export function keyFilesOf(template: Template, args: readonly string[]): string[] {
  const written = [...metadataOf(template).values()].flatMap(({ keyFiles = [] }) => keyFiles);
  return [...new Set([...new Set(written)].map((file) => withVariables(file, template, args)))];
}
