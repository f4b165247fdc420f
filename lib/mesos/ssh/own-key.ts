import type { Construct } from "constructs";
import { type SshAccess, validateKeyFile } from "./ssh-access";

const VARIABLE = "CDKTF_MESOS_SSH_KEY";

/**
 * The access with the key that this computer names, if it names one.
 *
 * @throws ValidationError when Terraform would not find a key by that path
 */
export function withOwnKey(scope: Construct, access: SshAccess): SshAccess {
  // eslint-disable-next-line no-restricted-properties -- colleagues share the program, but not their keys
  const privateKeyFile = process.env[VARIABLE];
  if (!privateKeyFile) return access;
  validateKeyFile(scope, VARIABLE, privateKeyFile);
  return { ...access, privateKeyFile };
}
