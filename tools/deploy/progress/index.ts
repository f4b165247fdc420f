import { print } from "../../terminal/print";
import { withConstructPaths } from "../../terraform/deploy-log";
import { Narrator } from "../../terraform/narrator";
import type { PlannedStack } from "../stack-runner";

/** A display of the progress of one stack. */
export interface Progress {
  /** Takes a line of Terraform's output. */
  readonly hear: (line: string) => void;
  /** Prints a message without disturbing the display. */
  readonly tell: (text: string) => void;
  readonly end: () => void;
}

/** Begins to show how a plan is applied. With `verbose`, it prints Terraform's own lines, with the paths of constructs. */
export function startProgress(
  { template }: PlannedStack,
  { verbose }: { readonly verbose: boolean },
): Progress {
  const named = withConstructPaths(template);
  const narrator = new Narrator(print);
  return {
    hear: (line) => (verbose ? print(named(line)) : narrator.hear(named(line))),
    tell: print,
    end: () => undefined,
  };
}
