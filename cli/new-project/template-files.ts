import * as fs from "node:fs";
import * as path from "node:path";
import { isStray } from "../../lib/contracts/stray-files";
import { hostClusterName, projectName } from "./application-name";
import { backupProgram } from "./backup";
import type { ClusterPlan } from "./cluster-plan";
import { clusterProgram, exampleProgram } from "./cluster-program";
import { type ComposeSource, composeProgram } from "./compose-program";
import { newPassword, writeSecrets } from "./secrets";

const TEMPLATE = path.join(__dirname, "template");

/** The project's name in the files of the template. */
const PLACEHOLDER = "my-app";

/** Files that npm would not pack under their real names. */
const RENAMED: Readonly<Record<string, string>> = { gitignore: ".gitignore" };

/** Writes the files of a project into a folder: for a Compose file, with the README's program, or else with the example and new passwords. */
export function writeTemplate(folder: string, plan: ClusterPlan, compose?: ComposeSource): void {
  const { kind, backup, isMinimal } = plan;
  const program = (template: string): string => {
    const text = clusterProgram(template, plan, compose?.inspection.acmeEmail);
    const whole = compose ? composeProgram(text, compose, plan) : exampleProgram(text, plan);
    return backup ? backupProgram(whole, backup) : whole;
  };
  const name = projectName(folder);
  const cluster = kind === "aws" ? name : hostClusterName(folder);
  const parts = compose ? ["compose", `compose-${kind}`] : isMinimal ? ["minimal"] : ["example", kind];
  for (const each of ["common", ...parts]) {
    const part = path.join(TEMPLATE, each);
    for (const file of fs.readdirSync(part, { recursive: true, encoding: "utf8" })) {
      const [from, to] = [path.join(part, file), path.join(folder, RENAMED[file] ?? file)];
      if (isStray(path.basename(file)) || fs.statSync(from).isDirectory()) continue;
      fs.mkdirSync(path.dirname(to), { recursive: true });
      const text = fs
        .readFileSync(from, "utf8")
        .replaceAll(PLACEHOLDER, name)
        .replace(`clusterName: "${name}"`, `clusterName: "${cluster}"`);
      fs.writeFileSync(to, file === "main.ts" ? program(text) : text);
    }
  }
  const passwords =
    compose || isMinimal ? {} : { database_password: newPassword(), backup_password: newPassword() };
  writeSecrets(folder, { ...passwords, ...backup?.secrets });
}
