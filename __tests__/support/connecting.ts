import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import type { TerraformStack } from "cdktf";

import type { TaskSpec } from "../../lib/contracts/task-spec";
import { definitionText } from "../../lib/task/definition/task-definition";
import { provisionerInput, localProvisionersIn } from "../../client/stacks/template";
import { infoOf } from "./task-info";
import { type Block, resourcesById } from "./template";

/**
 * Every resource that connects to machines by its logical id, less its first provisioner, which must check host keys.
 *
 * None may have a connection for all provisioners: it would be read before the check has completed the record, and Terraform
 * 1.13 and newer refuse a file that changes then.
 */
export function connectingById(stack: TerraformStack): Record<string, Block> {
  const blocks = Object.entries(resourcesById(stack, NullResource));
  return Object.fromEntries(blocks.map(([id, block]) => [id, checked(block)]));
}

/** The connection of a provisioner. */
export function connectionOf(provisioner: Block): Block {
  return (provisioner.file ?? provisioner["remote-exec"]).connection;
}

function checked(whole: Block): Block {
  const {
    provisioner: [first, ...provisioner],
    ...block
  } = whole;
  // Terraform does not connect, and the script checks by itself.
  const isCheck = localProvisionersIn(whole)[0]?.name === "check-host-keys";
  if (!isCheck && whole.provisioner.every((one: Block) => "local-exec" in one)) return whole;
  expect(isCheck).toBe(true);
  expect([block.connection, first["local-exec"].connection]).toEqual([undefined, undefined]);
  return { ...block, provisioner };
}

/** The private key in a connection, whatever else is in its file; `path` is an expression. */
export function keyOf(path: string): unknown {
  return expect.stringContaining(
    `try(file(pathexpand(${path})), textdecodebase64(filebase64(pathexpand(${path})), "UTF-16"))`,
  );
}

/** The arguments by which a connection uses a key, from its file or through an ssh-agent. */
export function credentialsOf(path: string): Block {
  return { agent: keyOf(path), agent_identity: expect.stringContaining(path), private_key: keyOf(path) };
}

/** Connection of a provisioner to a master of `testCluster`, by its number. */
export function connectionTo(number: number | string): Block {
  return {
    type: "ssh",
    host: `198.51.100.${number}`,
    user: "admin",
    port: 22,
    host_key: expect.stringContaining(`known_hosts.d/%s", "i-${number}"`),
    ...credentialsOf('"/keys/demo"'),
    timeout: "900s",
    script_path: "./.cdktf-mesos-%RAND%.sh",
  };
}

/** The spec that a resource sends to the masters, with `<N>` for each of its Terraform expressions. */
export function sentSpec(block: Block): { spec?: TaskSpec; withExpressions(value: unknown): string } {
  const parts = provisionerInput(block, "install-service", "install-job", "check-backup")?.spec ?? [];
  const json = parts.map((part, at) => (at % 2 === 0 ? part : `"<${at}>"`)).join("");
  const expression = (at: string) =>
    parts[Number(at)]?.replace(/^\$\{nonsensitive\(sensitive\((.*)\)\)\}$/s, "$${$1}") ?? "";
  return {
    spec: json === "" ? undefined : (JSON.parse(json) as TaskSpec),
    withExpressions: (value) =>
      definitionText(value).replace(/"<(\d+)>"/g, (_, at: string) => expression(at)),
  };
}

/** Its routes as the router gets them, as a template of Terraform. */
export function routesOf(block: Block): string | undefined {
  const { spec, withExpressions } = sentSpec(block);
  return spec?.routing && withExpressions({ copies: spec.replicas, ...spec.routing, secretsHash: undefined });
}

/** The TaskInfo that the masters derive from it for each replica, one a line. */
export function definitionsOf(block: Block): string {
  const { spec, withExpressions } = sentSpec(block);
  if (spec === undefined) return "";
  const { name, replicas } = spec;
  const ids =
    replicas === undefined ? [name] : Array.from({ length: replicas }, (_, at) => `${name}-${at + 1}`);
  return ids.map((id) => withExpressions(infoOf(spec, id))).join("\n");
}
