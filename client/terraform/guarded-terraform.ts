import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { shellWord } from "../../lib/contracts/shell-word";
import { originalTerraform, terraformProgram } from "./provide-terraform";

/**
 * Wraps the Terraform, or OpenTofu, that the environment selects, so that it refuses to deploy or destroy stacks that log in to machines.
 *
 * @returns `env`, through which commands and `cdktf` find it
 */
export function guardTerraform(): { env: Record<string, string>; remove(): void } {
  const binary = terraformProgram(process.env);
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-terraform-"));
  const name = path.basename(binary);
  const check = [
    process.execPath,
    "--require",
    require.resolve("tsx/cjs"),
    path.join(__dirname, "refuse-connections.ts"),
  ];
  const lines = [
    "#!/usr/bin/env bash",
    "set -euo pipefail",
    `source ${shellWord(path.join(__dirname, "bin/terraform-arguments.sh"))}`,
    `case $(subcommand "$@") in apply | destroy) ${check.map(shellWord).join(" ")} "$(folder "$@")" ;; esac`,
    `exec ${shellWord(originalTerraform())} "$@"`,
  ];
  fs.writeFileSync(path.join(folder, name), `${lines.join("\n")}\n`, { mode: 0o755 });
  return {
    env: {
      PATH: [folder, process.env.PATH].filter(Boolean).join(path.delimiter),
      ...(path.isAbsolute(binary) && { TERRAFORM_BINARY_NAME: path.join(folder, name) }),
    },
    remove: () => fs.rmSync(folder, { recursive: true, force: true }),
  };
}
