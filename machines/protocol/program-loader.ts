/** Runs a bundle of `machines/agent` that travels in the input of an SSH session. */
import { NODE_JS } from "../../lib/contracts/file-paths";

/** The arguments with which Node reads a program of this many bytes from its input, and runs it only if it is complete. */
export function loaderArguments(bytes: number, args = "upload receive"): string {
  const read = `for(var b=Buffer.alloc(${bytes}),n=0;n<b.length;)n+=require("fs").readSync(0,b,n,b.length-n)||process.exit(1)`;
  return `-e '${read};Function("require","module",b.toString())(require,{})' ${args}`;
}

/** `cp` also reaches agents that are not upgraded yet, and have only the Node of their system. */
const WITH_NODE =
  `node=$(command -v ${NODE_JS} || command -v node) || ` +
  '{ echo "this agent lacks Node, so it cannot transfer files; install it: npx cdktf-mesos deploy" >&2; exit 1; }; exec "$node" "$@"';

/** The command that does so on an agent, as root. @param args the program's arguments */
export function loaderCommand(bytes: number, args?: string): string {
  return `sudo bash -c '${WITH_NODE}' - ${loaderArguments(bytes, args)}`;
}
