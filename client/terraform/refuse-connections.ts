import * as path from "node:path";
import { hasStack, readStack } from "../stacks/stack-files";
import { allResourcesOf, blocksOf, type TemplateResource } from "../stacks/template";
import { COMMAND } from "../terminal/print";

/** Provisioners that log in to a machine. */
const REMOTE = ["file", "remote-exec"];

/**
 * Explains why a stack cannot be deployed with the test provider, whose machines are only records: Terraform would log in to
 * any real host that the stack names. It can still be planned.
 *
 * @param folder of the synthesized stack
 * @returns undefined if no resource logs in to a machine
 */
function connectionRefusal(folder: string): string | undefined {
  if (!hasStack(folder)) return undefined;
  const [first, ...others] = allResourcesOf(readStack(folder)).filter(logsIn);
  if (first === undefined) return undefined;
  const name = path.basename(folder);
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  return (
    `${name}: ${first.address}${more}: a stack deployed with the test provider must not log in to machines, ` +
    `got a connection; plan it there, or deploy it with: npx ${COMMAND} rehearse ${name}`
  );
}

/** Whether a resource logs in to a machine. Its provisioners are objects by type. */
function logsIn({ args }: TemplateResource): boolean {
  return blocksOf(args.provisioner).some((one) => REMOTE.some((type) => type in one));
}

const refusal = connectionRefusal(process.argv[2] ?? ".");
if (refusal !== undefined) {
  process.stderr.write(`Error: ${refusal}\n`);
  process.exitCode = 1;
}
