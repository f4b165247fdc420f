import { copyFileSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { checkTypes, synthesize } from "./project";
import { rehearse } from "./rehearse";
import { planStack } from "./simulated-cloud";
import { REPOSITORY } from "../repository";

export const EXAMPLES = join(REPOSITORY, "examples");

/** Other trials rehearse the programs of the README and of a new project. */
const ONLY_PLANNED = ["minimal", "own-application"];

/** Tries every example in TypeScript. Those with tasks in `main.ts` are deployed onto simulated machines, the others only planned. */
export function tryExamples(project: string): void {
  const files = readdirSync(EXAMPLES).map(
    (example) => [example, join(EXAMPLES, example, "main.ts")] as const,
  );
  const examples = files
    .filter(([, file]) => existsSync(file))
    .map(([example, file]) => [example, readFileSync(file, "utf8")] as const);
  const imported = readFileSync(join(EXAMPLES, "existing-vpc/stack.ts"), "utf8");
  checkTypes(project, { ...Object.fromEntries(examples), stack: imported });
  for (const [example, program] of examples) {
    const others = readdirSync(join(EXAMPLES, example)).filter((name) =>
      /\.(?:yaml|conf)$|^stack\.ts$/.test(name),
    );
    for (const name of others) copyFileSync(join(EXAMPLES, example, name), join(project, name));
    const stacks = synthesize(project, program, `examples/${example}`);
    if (/new (?:MesosTask|ComposeApplication)\(/.test(program) && !ONLY_PLANNED.includes(example)) {
      rehearse(project, stacks);
    } else {
      for (const stack of stacks) {
        process.stdout.write(`examples/${example}: ${planStack(project, stack)} resources planned\n`);
      }
    }
  }
}
