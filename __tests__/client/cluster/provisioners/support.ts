/** Runs the bundle of steps as Terraform does. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { DeclaredAccess, MachineAccess } from "../../../../lib/contracts/provisioner-access";
import { provisionerEnvironment } from "../../../../lib/contracts/provisioner-format";
import type { ProvisionerInputs, ProvisionerName } from "../../../../lib/contracts/provisioner-inputs";
import { bundlesFolder } from "../../../../lib/machine/programs";
import { shellWord } from "../../../../lib/contracts/shell-word";
import type { Run, Sandbox } from "../../../rootfs/sandbox";

/** Options of Node with which a step pauses by the command `sleep` on PATH. */
export const SLEEP_COMMAND = ["--require", join(__dirname, "sleep-command.js")];

export function provisionerBundle(): string {
  return join(bundlesFolder(), "provisioners/steps/main.js");
}

export function environmentFor<Name extends ProvisionerName>(
  name: Name,
  input: ProvisionerInputs[Name],
): Record<string, string> {
  return provisionerEnvironment({ name, input });
}

/** Runs a step in the folder of a sandbox, as the only one of a run of Terraform. If the sandbox has a command `sleep`, that makes its pauses. */
export function runProvisioner<Name extends ProvisionerName>(
  sandbox: Sandbox,
  name: Name,
  input: ProvisionerInputs[Name],
  env: Record<string, string> = {},
): Promise<Run> {
  const node = [
    process.execPath,
    ...(existsSync(sandbox.path("bin/sleep")) ? SLEEP_COMMAND : []),
    provisionerBundle(),
  ];
  const script = `cd ${shellWord(sandbox.directory)}\nTERRAFORM_PID=\${TERRAFORM_PID:-$$} ${node.map(shellWord).join(" ")}\nexit\n`;
  if (!existsSync(sandbox.path("run-step"))) sandbox.write("run-step", script);
  return sandbox.run(sandbox.path("run-step"), [], { ...environmentFor(name, input), ...env });
}

/** @param machines ADDRESS/RECORD is short for a machine without a login of its own */
export function accessTo(
  keyFile: string,
  machines: readonly (string | MachineAccess)[],
  more: Partial<DeclaredAccess> = {},
): DeclaredAccess {
  const short = ([host = "", record = host]: string[]) => ({ host, record });
  return {
    machines: machines.map((one) => (typeof one === "string" ? short(one.split("/")) : one)),
    user: "ubuntu",
    port: "22",
    keyFile,
    timeoutSec: "900",
    ...more,
  };
}
