import * as fs from "node:fs";
import * as path from "node:path";
import { isStray } from "../../lib/contracts/stray-files";

/** Names of the files with variables that `cdktf` gives Terraform by itself, in its order. */
const NAMES = [
  /^terraform\.tfvars$/,
  /^terraform\.tfvars\.json$/,
  /\.auto\.tfvars$/,
  /\.auto\.tfvars\.json$/,
];

/** Absolute paths of these files in a project. Terraform does not find them, because it runs in the folder of a stack. */
export function variableFiles(project: string): string[] {
  const files = fs
    .readdirSync(project)
    .filter((name) => !isStray(name))
    .sort();
  return NAMES.flatMap((name) => files.filter((file) => name.test(file))).map((file) =>
    path.resolve(project, file),
  );
}
