import type { Block, Template } from "../../client/stacks/template";
import { addressesIn, connectionsIn } from "./connections";
import type { Evaluate } from "./expressions";

/** Facts about the rehearsal, needed to prepare a stack's connections. */
export interface ConnectionContext {
  /** Name of the stack, for problems. */
  readonly stack: string;
  /** File with the private key for every machine. */
  readonly privateKeyFile: string;
  /** Whether an address or name belongs to a machine of the rehearsal now. */
  readonly isMachine: (host: string) => boolean;
  readonly evaluate: Evaluate;
}

/** Addresses and files that a stack's connections need where Terraform runs. */
export interface ConnectionNeeds {
  /** Reasons why the stack cannot be rehearsed: a sentence for each connection to a host outside the rehearsal. */
  readonly problems: readonly string[];
  /** Ports on which machines must answer. */
  readonly ports: readonly number[];
  /** Bastions that the stack does not create. */
  readonly bastions: readonly string[];
  /** Files that are read as private keys; scripts run by `local-exec` may use them too. */
  readonly keyFiles: readonly string[];
}

/** Settings that are removed from a connection: all other ways to log in, and proxies. */
const REPLACED = [
  ...["password", "certificate", "agent", "agent_identity"],
  ...["bastion_password", "bastion_certificate", "bastion_private_key"],
  ...["proxy_scheme", "proxy_host", "proxy_port", "proxy_user_name", "proxy_user_password"],
];

/** Folder in a lab for keys that single machines accept instead of the lab's. Connections keep these. */
export const OWN_KEYS = "cdktf-mesos-lab-keys";

/** The path of a key, as people read it in a connection, and as `privateKey` of the library does. */
const KEY_FILE = /(?<=^\$\{file\().*(?=\)\}$)|(?<=, try\(file\().*?(?=\), textdecodebase64\()/gs;

/**
 * Makes the connections of a stack log in with the rehearsal's key, and finds out which hosts, ports and keys they use.
 *
 * @param stack is changed
 */
export async function prepareConnections(
  stack: Template,
  context: ConnectionContext,
): Promise<ConnectionNeeds> {
  const connections = connectionsIn(stack);
  const valuesOf = (...names: string[]) =>
    context.evaluate(connections.flatMap(({ block }) => names.map((name) => block[name] ?? "")));
  const [types, hosts, bastions, ports] = await Promise.all([
    valuesOf("type"),
    valuesOf("host"),
    valuesOf("bastion_host"),
    valuesOf("port", "bastion_port"),
  ]);
  const keys = connections.flatMap(({ block }) => [block.private_key, block.bastion_private_key]);
  const files = [...new Set(keys.flatMap((key) => fileOf(key) ?? []))];
  const paths = await context.evaluate(files.map((file) => `\${${file}}`));
  const pathOf = (key: unknown) => paths[files.indexOf(fileOf(key) ?? "")] ?? key;
  const made = addressesIn(stack);
  const leads = (host: string | undefined) => !host || made.has(host) || context.isMachine(host);
  const problems = connections.flatMap(({ resource }, index) => {
    const place = `${context.stack}: ${resource}: connection`;
    if (types[index] === "winrm")
      return [`${place} 'type' must be "ssh", got "winrm"; a rehearsal has no Windows machines`];
    if (leads(hosts[index])) return [];
    return [
      `${place} 'host' must be a machine of the stack, got ${JSON.stringify(hosts[index])}; ` +
        "a rehearsal simulates only machines that the stack creates; use an attribute of the instance, such as its public_ip",
    ];
  });
  for (const { block } of connections)
    if (!isOwnKey(pathOf(block.private_key))) logInWith(context.privateKeyFile, block);
  return {
    problems: [...new Set(problems)],
    ports: [...new Set(ports.flatMap((port) => (port ? [Number(port)] : [])))],
    bastions: [...new Set(bastions.flatMap((host) => (host && !leads(host) ? [host] : [])))],
    keyFiles: paths.flatMap((file) => (file === undefined || isOwnKey(file) ? [] : file)),
  };
}

/** Expression for the path of a key. A condition about the bastion's key may come before it. */
function fileOf(key: unknown): string | undefined {
  return String(key).match(KEY_FILE)?.at(-1);
}

function isOwnKey(key: unknown): boolean {
  return String(key).includes(`/${OWN_KEYS}/`);
}

function logInWith(privateKeyFile: string, connection: Block): void {
  for (const name of REPLACED) Reflect.deleteProperty(connection, name);
  const path = JSON.stringify(privateKeyFile).replace(/[$%](?=\{)/g, "$&$&");
  Object.assign(connection, { private_key: `\${file(${path})}`, agent: false });
}
