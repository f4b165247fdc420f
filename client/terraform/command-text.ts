import * as path from "node:path";
import { dataEnvironment } from "../stacks/data-folder";
import { shellWord } from "../../lib/contracts/shell-word";
import { terraformProgram } from "./provide-terraform";

/** The start of a command line with which the user can run Terraform for the stack in a folder. */
export function terraformIn(folder: string): string {
  const variables = Object.entries(dataEnvironment(folder)).map(
    ([name, value]) => `${name}=${shellWord(value)}`,
  );
  return [
    ...variables,
    shellWord(terraformProgram()),
    `-chdir=${shellWord(path.relative(".", folder))}`,
  ].join(" ");
}
