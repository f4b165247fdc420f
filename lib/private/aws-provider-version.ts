import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Aspects, type IAspect, TerraformProvider, TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { exists } from "../contracts/existence";
import { stackOverride } from "./stack-overrides";
import { writableStackFolder } from "./synth-output";

/**
 * First minor version 6.x of the AWS provider that plans to create a firewall rule again after somebody deleted it. Older ones
 * stop every plan, deploy and destroy with "Missing Resource Identity After Read".
 *
 * @see https://github.com/hashicorp/terraform-provider-aws/issues/45303
 */
const FIRST_MINOR = 37;

/** The AWS provider in a lock file, with its version: `.terraform.lock.hcl` has a block for each provider. */
const LOCKED = /^provider "[^"]*\/hashicorp\/aws" \{\s*version\s*=\s*"([^"]*)"[^}]*\}\n*/m;

/**
 * Makes a stack require a version of the AWS provider in which firewall rules can be deleted outside of Terraform. Newer bindings
 * of the provider keep the version they require, and so does a stack that overrides
 * `terraform.required_providers.aws.version`.
 */
export function requireAwsProvider(scope: IConstruct): void {
  const aspects = Aspects.of(TerraformStack.of(scope));
  if (!aspects.all.some((aspect) => aspect instanceof ProviderVersion)) aspects.add(new ProviderVersion());
}

class ProviderVersion implements IAspect {
  public visit(node: IConstruct): void {
    if (!TerraformProvider.isTerraformProvider(node) || node.terraformResourceType !== "aws") return;
    const stack = TerraformStack.of(node);
    if (!isFaulty(node.terraformGeneratorMetadata?.providerVersion) || hasOwnVersion(stack)) return;
    stack.addOverride("terraform.required_providers.aws.version", `~> 6.${FIRST_MINOR}`);
    const folder = writableStackFolder(stack);
    if (folder !== undefined) forgetLocked(join(folder, ".terraform.lock.hcl"));
  }
}

function isFaulty(version: string | undefined): boolean {
  const minor = /^6\.(\d+)\./.exec(version ?? "")?.[1];
  return minor !== undefined && Number(minor) < FIRST_MINOR;
}

function hasOwnVersion(stack: TerraformStack): boolean {
  return stackOverride(stack, "terraform", "required_providers", "aws", "version") !== undefined;
}

/** Removes an older version from the lock file, because `terraform init` would refuse it without `-upgrade`. */
function forgetLocked(file: string): void {
  if (!exists(file)) return;
  const text = readFileSync(file, "utf8");
  if (isFaulty(LOCKED.exec(text)?.[1])) writeFileSync(file, text.replace(LOCKED, ""));
}
