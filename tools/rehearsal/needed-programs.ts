import { spawnSync } from "node:child_process";
import { findOriginal, isOnPath } from "../terminal/find-program";
import { provideTerraform, terraformProgram } from "../terraform/provide-terraform";

/** Programs that every rehearsal needs, and the package that contains each. */
const NEEDED: Readonly<Record<string, string>> = {
  bash: "package bash",
  curl: "package curl",
  jq: "package jq",
  ssh: "package openssh-client",
  openssl: "package openssl",
  ip: "package iproute2",
  flock: "package util-linux",
  unshare: "package util-linux",
};

/** The oldest Terraform with everything that the stacks use, such as ephemeral variables. */
const OLDEST_TERRAFORM = { major: 1, minor: 10 };

const INSTALL_TERRAFORM = "https://developer.hashicorp.com/terraform/install";

/**
 * Checks that this host has the programs that a rehearsal runs. Downloads Terraform if it is missing.
 *
 * @returns Terraform's version
 * @throws Error that names what is missing or too old, and how to install it
 */
export function requirePrograms(): string {
  const missing = Object.keys(NEEDED).filter((name) => !isOnPath(name));
  if (missing.length > 0) {
    const ways = missing.map((name) => `${name} (${NEEDED[name]})`);
    throw new Error(
      `rehearsal: every program it runs must be on PATH, got none named ${ways.join(", ")}; install what is missing`,
    );
  }
  provideTerraform();
  const { error, stdout } = spawnSync(findOriginal(terraformProgram()), ["version", "-json"]);
  if (error !== undefined) {
    throw new Error(
      `rehearsal: TERRAFORM_BINARY_NAME must name a program, got ${JSON.stringify(terraformProgram())}: ${error.message}`,
    );
  }
  return recentTerraform(stdout.toString());
}

/**
 * Refuses a Terraform that is too old.
 *
 * @param json output of `terraform version -json`
 * @returns its version
 * @throws Error that names the oldest version that works, and where to get it
 */
export function recentTerraform(json: string): string {
  const version = /"terraform_version":\s*"([^"]*)"/.exec(json)?.[1] ?? "";
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const oldest = OLDEST_TERRAFORM;
  if (major < oldest.major || (major === oldest.major && minor < oldest.minor)) {
    throw new Error(
      `rehearsal: terraform must be ${oldest.major}.${oldest.minor} or newer, got ${JSON.stringify(version)}; ` +
        `install it from ${INSTALL_TERRAFORM}`,
    );
  }
  return version;
}
