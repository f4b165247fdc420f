import { Fn, Token } from "cdktf";
import { HOST_KEYS_FOLDER } from "../contracts/file-paths";
import { terraformLiteral } from "../private/terraform-literal";
import { hasOwnLogin, type MesosHost, machineName, recordName } from "./mesos-host";
import type { ResolvedSshAccess } from "./ssh-access";

/** A public key without a known private key: its 32 bytes are the SHA-256 of "nobody". Hosts have no keys of this type. */
const NOBODY =
  "sk-ssh-ed25519@openssh.com " +
  "AAAAGnNrLXNzaC1lZDI1NTE5QG9wZW5zc2guY29tAAAAIGOCs8yIFBK3e/yu7QJgAcANnjAl5mwg9ufpLweYUUYqAAAABHNzaDo=";

/** Pattern of a recorded key, without the text before it on its line. */
const KEY = "[a-z][a-z0-9@.-]+ AAAA[0-9A-Za-z+/=]+";

/** List of machines as states keep it, for `storedMachines`. */
export function machineList(machines: readonly MesosHost[]): string {
  const own = (machine: MesosHost) =>
    hasOwnLogin(machine) ? `/${machineName(machine)}/${login(machine)}` : "";
  return machines.map((machine) => `${machine.host}/${recordName(machine)}${own(machine)}`).join(" ");
}

/** The bastion as states keep it; empty if there is none. */
export function bastionEntry(ssh: ResolvedSshAccess): string {
  const { bastionHost = "", bastionUser: user = "", bastionPrivateKeyFile: key = "" } = ssh;
  return user === "" && key === "" ? bastionHost : `${bastionHost}/${user}/${withoutBlanks(key)}`;
}

function login({ user = "", port, privateKeyFile = "" }: MesosHost): string {
  const number = port === undefined || !Token.isUnresolved(port) ? port : Token.asString(Fn.tostring(port));
  return `${user}/${number ?? ""}/${withoutBlanks(privateKeyFile)}`;
}

function withoutBlanks(path: string): string {
  return Token.isUnresolved(path) ? Fn.replace(path, " ", "%20") : path.replace(/ /g, "%20");
}

/**
 * Text for both `host_key` and `bastion_host_key` of a connection: all recorded keys of the machine and of the bastion,
 * read when Terraform connects.
 *
 * Terraform expects a single key, chooses itself which type of key it asks a machine for, and until March 2026 also
 * checked the bastion against `host_key`. But it writes the text into a known_hosts file, so the text can add more
 * lines with keys. The first key is `NOBODY`, so that no machine is accepted if no key is recorded.
 *
 * @see https://github.com/hashicorp/terraform/pull/38318
 */
export function knownHosts(machine: MesosHost, ssh: ResolvedSshAccess): string {
  const { bastionHost, bastionPort } = ssh;
  const { port = ssh.port } = machine;
  const own = recordedLines(
    Fn.format(`~/${HOST_KEYS_FOLDER}/%s`, [terraformLiteral(recordName(machine))]),
    machine.host,
    port,
  );
  if (bastionHost === undefined) return NOBODY + own;
  // The port is part of the name, because each forwarded port of `localhost` may lead to another bastion.
  const record = Fn.format(`~/${HOST_KEYS_FOLDER}/%s:%s`, [bastionHost, bastionPort]);
  return NOBODY + own + recordedLines(record, bastionHost, bastionPort);
}

/**
 * Lines for known_hosts, each after a line break. Like Terraform's own line, they also accept a key as an authority's.
 */
function recordedLines(record: string, host: string, port: number): string {
  const keys = Fn.regexall(KEY, Fn.try([Fn.file(Fn.pathexpand(record)), ""]) as string);
  return Fn.join("", Fn.formatlist("\n@cert-authority [%s]:%s %s", [host, port, keys]));
}
