import { Fn, Lazy, type LocalExecProvisioner, Token } from "cdktf";
import type { Construct } from "constructs";
import type { DeclaredAccess, MachineAccess } from "../contracts/provisioner-access";
import { type JsonTemplate, provisionerEnvironment } from "../contracts/provisioner-format";
import type { ProvisionerInputs, ProvisionerName } from "../contracts/provisioner-inputs";
import { provisionerProgram } from "./provisioner-files";
import { givenName, type MesosHost, recordName } from "./mesos-host";
import type { ResolvedSshAccess } from "./ssh-access";

/** Terraform is the parent of the shell. The user's options for Node are meant for other programs, and certificates double its start time. */
const NODE = "TERRAFORM_PID=$PPID NODE_OPTIONS= NODE_EXTRA_CA_CERTS= node";

/**
 * A `local-exec` that runs one of our provisioners on the user's computer.
 *
 * @param input may have tokens in any value. Its texts are templates, as everywhere in cdktf. A function is called at synth
 */
export function localProvisioner<Name extends ProvisionerName>(
  scope: Construct,
  name: Name,
  input: ProvisionerInputs[Name] | (() => ProvisionerInputs[Name]),
): LocalExecProvisioner {
  const environment = (known: unknown) => provisionerEnvironment({ name, input: withTemplates(known) });
  return {
    type: "local-exec",
    // Terraform's error quotes the command, but not the interpreter.
    interpreter: ["/bin/sh", "-c", `${NODE} "$0" "$1"`, `\${path.module}/${provisionerProgram(scope)}`],
    command: name,
    environment:
      typeof input === "function"
        ? (Lazy.anyValue({ produce: () => environment(input()) }) as unknown as Record<string, string>)
        : environment(input),
  };
}

/** The input with which a provisioner logs in to machines during a deploy. */
export function provisionerAccess(ssh: ResolvedSshAccess, machines: readonly MesosHost[]): DeclaredAccess {
  const { bastionHost: host, bastionUser: user, bastionPrivateKeyFile: keyFile } = ssh;
  return {
    machines: machines.map(machineAccess),
    user: ssh.user,
    port: numberText(ssh.port),
    keyFile: ssh.privateKeyFile,
    bastion: host === undefined ? undefined : { host, port: numberText(ssh.bastionPort), user, keyFile },
    timeoutSec: numberText(ssh.connectTimeoutSec),
  };
}

/** One machine of that input. */
export function machineAccess(machine: MesosHost): MachineAccess {
  const { host, user, port, privateKeyFile: keyFile } = machine;
  const [name, record] = [givenName(machine), recordName(machine)];
  return { host, record, name, user, port: port === undefined ? undefined : numberText(port), keyFile };
}

/** A condition in Terraform's language, as a value in the input of a provisioner. */
export function provisionerCondition(expression: string): boolean {
  return { $json: `\${${expression}}` } satisfies JsonTemplate as unknown as boolean;
}

function numberText(value: number): string {
  return Token.isUnresolved(value) ? Token.asString(Fn.tostring(value)) : `${value}`;
}

/** Replaces the tokens that are no texts. */
function withTemplates(value: unknown): unknown {
  if (typeof value === "string" || value === null || value === undefined) return value;

  if (Token.isUnresolved(value)) return { $json: Fn.jsonencode(value) } satisfies JsonTemplate;
  if (Array.isArray(value)) return value.map(withTemplates);
  if (typeof value !== "object") return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withTemplates(one)]));
}
