import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { SOCK_SHOP_SERVICES } from "../../lib/sock-shop/services";
import { command } from "./command";
import { commandsBelow } from "./documented";
import { DOCUMENTED_RELEASE } from "./extract-commit";
import { installPackages, readPage, runCommands } from "./project";
import { rehearse } from "./rehearse";
import { REPOSITORY } from "../repository";

/** Settings for a service in the example. */
const PAYMENT = '"payment": {"memory_mib": 128}';

/** Installs the wheel and the tools, and deploys the example in Python onto simulated machines, with one service of the shop. */
export function tryPython(project: string): void {
  runCommands(project, commandsBelow("Python", readPage("docs/install.md")));
  tryReleasedExample(project);
  installPackages(project);
  declareOnlyPayment(join(project, "main.py"));
  rehearse(project, ["payments"], { PATH: `${join(project, ".venv/bin")}${delimiter}${process.env.PATH}` });
}

/** The example of the last release must synthesize unedited. */
function tryReleasedExample(project: string): void {
  const program = command(REPOSITORY, "git", "show", `${DOCUMENTED_RELEASE}:examples/python/main.py`);
  command(project, join(project, ".venv/bin/python"), "-c", program);
  // This fails unless the stack was written.
  rmSync(join(project, "cdktf.out/stacks/payments"), { recursive: true });
}

function declareOnlyPayment(file: string): void {
  const program = readFileSync(file, "utf8");
  const others = SOCK_SHOP_SERVICES.filter(({ name }) => name !== "payment");
  const disabled = others.map(({ name }) => `"${name}": {"enabled": False}`);
  const changed = program.replace(PAYMENT, [PAYMENT, ...disabled].join(", "));
  if (changed === program) throw new Error(`examples/python/main.py must contain ${PAYMENT}`);
  writeFileSync(file, changed);
}
