import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { SOCK_SHOP_SERVICES } from "../../lib/sock-shop/services";
import { commandsBelow } from "./documented";
import { installPackages, readPage, runCommands } from "./project";
import { rehearse } from "./rehearse";
import { tryReleasedPython } from "./try-released";

/** Settings for a service in the example. */
const PAYMENT = '"payment": {"memory_mib": 128}';

/** Installs the wheel and the tools, and deploys the example in Python onto simulated machines, with one service of the shop. */
export function tryPython(project: string): void {
  runCommands(project, commandsBelow("Python", readPage("docs/install.md")));
  tryReleasedPython(project);
  installPackages(project);
  declareOnlyPayment(join(project, "main.py"));
  rehearse(project, ["payments"], { PATH: `${join(project, ".venv/bin")}${delimiter}${process.env.PATH}` });
}

function declareOnlyPayment(file: string): void {
  const program = readFileSync(file, "utf8");
  const others = SOCK_SHOP_SERVICES.filter(({ name }) => name !== "payment");
  const disabled = others.map(({ name }) => `"${name}": {"enabled": False}`);
  const changed = program.replace(PAYMENT, [PAYMENT, ...disabled].join(", "));
  if (changed === program) throw new Error(`examples/python/main.py must contain ${PAYMENT}`);
  writeFileSync(file, changed);
}
