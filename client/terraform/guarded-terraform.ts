import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { shellWord } from "../../lib/contracts/shell-word";
import { originalTerraform, terraformProgram } from "./provide-terraform";

/** A Terraform that refuses to deploy or destroy stacks that log in to machines. */
export interface GuardedTerraform {
  /** Environment variables through which commands and `cdktf` find it. */
  readonly env: Readonly<Record<string, string>>;
  remove(): void;
}

/** Creates a wrapper for the Terraform, or OpenTofu, that the environment selects. */
export function guardTerraform(): GuardedTerraform {
  const binary = terraformProgram(process.env);
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-terraform-"));
  const name = path.basename(binary);
  const check = [process.execPath, "--require", require.resolve("tsx/cjs")];
  const lines = [
    "#!/usr/bin/env bash",
    `PROGRAM=${shellWord(originalTerraform())}`,
    `CHECK=(${[...check, path.join(__dirname, "refuse-connections.ts")].map(shellWord).join(" ")})`,
    `source ${shellWord(path.join(__dirname, "bin/guarded-terraform.sh"))}`,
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
