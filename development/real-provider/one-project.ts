import { cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readStack } from "../../client/stacks/stack-files";
import type { Block, Template } from "../../client/stacks/template";

/**
 * Writes a Terraform project with a module for each stack. A run of all of them takes little longer than a run of one, because the
 * real provider needs seconds to send Terraform its schemas. Nothing in it logs in to a machine.
 *
 * @param stacks folders of synthesized stacks, by the name of the module
 * @param variables values for the variables that have no default in a stack
 * @param replacements texts that stand for something that exists in AWS, such as the id of a VPC, with the real ones
 */
export function writeOneProject(
  folder: string,
  stacks: Readonly<Record<string, string>>,
  variables: Readonly<Record<string, unknown>>,
  replacements: Readonly<Record<string, string>>,
): void {
  const modules = Object.entries(stacks).map(([name, stack]) => {
    const template = readStack(stack);
    mkdirSync(join(folder, name), { recursive: true });
    // AWS's provider comes from the root, but the format's gate needs its own
    const { terraform } = template.provider ?? {};
    const provider = terraform === undefined ? undefined : { terraform };
    const asModule = { ...withoutLogins(template), provider };
    writeFileSync(join(folder, name, "cdk.tf.json"), replaceAll(asModule, replacements));
    // a stack names its files relative to the folder in which Terraform runs
    if (existsSync(join(stack, "assets"))) {
      cpSync(join(stack, "assets"), join(folder, "assets"), { recursive: true });
    }
    const required = Object.entries(template.variable ?? {}).filter(
      ([, { default: value }]) => value === undefined,
    );
    const values = Object.fromEntries(required.map(([variable]) => [variable, variables[variable]]));
    return [name, { source: `./${name}`, ...values }];
  });
  const root = { provider: { aws: { region: "eu-west-1" } }, module: Object.fromEntries(modules) as object };
  writeFileSync(join(folder, "main.tf.json"), JSON.stringify(root));
}

/**
 * Begins a Terraform project with a backend for its state.
 *
 * @param url of a state server
 */
export function writeBackend(folder: string, url: string): void {
  mkdirSync(folder, { recursive: true });
  const backend = { http: { address: url } };
  writeFileSync(join(folder, "backend.tf.json"), JSON.stringify({ terraform: { backend } }));
}

/** The stack without its backend, and without all provisioners that would log in to machines. */
export function withoutLogins({ resource = {}, ...template }: Template): object {
  const resources = Object.entries(resource).map(([type, ofType]) => [
    type,
    Object.fromEntries(Object.entries(ofType).map(([id, args]) => [id, withoutProvisioners(args)])),
  ]);
  return {
    ...template,
    terraform: { ...template.terraform, backend: undefined, cloud: undefined },
    resource: Object.fromEntries(resources) as object,
  };
}

function withoutProvisioners(args: Block): Block {
  return { ...args, provisioner: undefined, connection: undefined };
}

function replaceAll(template: object, replacements: Readonly<Record<string, string>>): string {
  return Object.entries(replacements).reduce(
    (text, [from, to]) => text.replaceAll(from, to),
    // Terraform shows the line with an error
    JSON.stringify(template, undefined, 2),
  );
}

/** Oldest version 6.x of the AWS provider that a stack accepts. */
export function oldestProvider({ terraform }: Template): string {
  const { version = "" } = terraform?.required_providers?.aws ?? {};
  return `6.${/6\.(\d+)/.exec(version)?.[1]}.0`;
}
