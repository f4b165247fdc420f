import { TerraformLocal, type TerraformResourceLifecycle } from "cdktf";
import type { Construct } from "constructs";
import { secretsHash } from "../../private/secrets-hash";

/**
 * Conditions that fail a plan if Mesos cannot use the logins for registries. Otherwise it would pull images without a login.
 *
 * Docker Desktop and credential helpers keep passwords elsewhere: their `config.json` has entries without `auth`.
 *
 * @param registryAuth a Terraform value, which may be ephemeral; empty for no logins
 * @returns conditions for a resource that is created before the machines
 */
export function usableRegistryAuth(scope: Construct, registryAuth: string): TerraformResourceLifecycle {
  const text = `local.${new TerraformLocal(scope, "RegistryAuth", registryAuth).friendlyUniqueId}`;
  const config = `jsondecode(${text})`;
  const accounts = `try(${config}.auths, ${config})`;
  const hasLogins = `alltrue([for account in values(${accounts}) : can(regex("^[^:]+:.", base64decode(account.auth)))])`;
  const hasHelped = `alltrue([for registry in keys(try(${config}.credHelpers, {})) : contains(keys(${accounts}), registry)])`;
  return {
    precondition: [
      {
        condition: `\${${text} == "" || try(length(${accounts}) > 0 && ${hasLogins} && ${hasHelped}, false)}`,
        errorMessage:
          // Terraform does not wrap lines that begin with a blank, so the commands can be copied.
          `${scope.node.path}: 'registryAuth' must be a Docker config.json with a login for each registry, as {"auths": {"registry.example": {"auth": "…"}}}. ` +
          "Docker Desktop and credential helpers keep logins elsewhere. Leave registryAuth out to pull without a login, or make a usable file:\n\n" +
          "  mkdir login && echo '{\"auths\":{}}' >login/config.json && docker --config login login registry.example\n\n" +
          "If its entry has no auth, set auth to the output of:\n\n" +
          "  printf %s 'USER:PASSWORD' | base64 -w 0",
      },
    ],
  };
}

/** A Terraform value that changes with a cluster's logins; undefined if it has none. */
export function loginsHash(
  scope: Construct,
  clusterName: string,
  registryAuth: string | undefined,
): string | undefined {
  return secretsHash(scope, "LoginsHash", clusterName, registryAuth === undefined ? {} : { registryAuth });
}
