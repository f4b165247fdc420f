import type { TerraformVariableValidationConfig } from "cdktf";
import { keyTextConditions } from "./key-text-conditions";

/**
 * Validations for the path of a private key: all that Terraform's functions can see of the file, before any resource is created.
 *
 * @param variable name of the variable with the path
 */
export function keyFileConditions(variable: string): TerraformVariableValidationConfig[] {
  const path = `pathexpand(var.${variable})`;
  return [
    {
      condition: `\${can(regex("^(/|~/)", var.${variable}))}`,
      errorMessage: `${variable} must be an absolute path or begin with ~/.`,
    },
    {
      condition: `\${can(fileexists(${path}))}`,
      errorMessage: `${variable} is a directory or a pipe, or in a directory that you may not open; name the file with the private key.`,
    },
    {
      condition: `\${try(fileexists(${path}), true) || try(fileexists(format("%s.pub", ${path})), false)}`,
      errorMessage: `${variable} does not exist; name the private key whose public half is in the key pair aws_key_name. If only an ssh-agent has that key, save its line of ssh-add -L in a file, and name that.`,
    },
    {
      condition: `\${!try(fileexists(${path}), false) || can(filebase64(try(fileexists(${path}), false) ? ${path} : "/"))}`,
      errorMessage: `${variable} cannot be read; name a key that you may read.`,
    },
    ...keyTextConditions(variable),
  ];
}
