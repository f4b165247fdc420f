import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { validateKind } from "../private/property-kinds";
import { givenName, type MesosHost, machineName } from "./mesos-host";
import { type ResolvedSshAccess, validateKeyFile, validatePort, validateUser } from "./ssh-access";
import { shown, validateLiteral } from "../private/value-checks";

/**
 * Checks the names and logins of existing hosts.
 *
 * @param lists the hosts, by the name of their property
 * @throws ValidationError when a value is invalid, or two hosts have the same name, or the same address and port
 */
export function validateLogins(
  scope: Construct,
  lists: Readonly<Record<string, readonly MesosHost[]>>,
  ssh: ResolvedSshAccess,
): void {
  const [names, places] = [new Set<string>(), new Set<string>()];
  for (const [property, hosts] of Object.entries(lists)) {
    for (const machine of hosts) {
      validateLogin(scope, property, machine);
      const [name, place] = [machineName(machine), `${machine.host} ${machine.port ?? ssh.port}`];
      if (places.has(place)) {
        throw new ValidationError(
          scope,
          `'${property}' must name each host once, got ${shown(machine.host)} again`,
        );
      }
      if (names.has(name)) {
        throw new ValidationError(
          scope,
          `'${property}.name' must be unique, got ${shown(name)} again; a host without one has its address as name, ` +
            "so give the newer host a name of its own",
        );
      }
      names.add(name);
      places.add(place);
    }
  }
}

/** The keys that hosts and the bastion have instead of the cluster's. */
export function otherKeyFiles(ssh: ResolvedSshAccess): string[] {
  const files = [ssh.bastionPrivateKeyFile, ...(ssh.hosts ?? []).map(({ privateKeyFile }) => privateKeyFile)];
  return [...new Set(files.flatMap((file) => (file === ssh.privateKeyFile ? [] : (file ?? []))))].sort();
}

function validateLogin(scope: Construct, list: string, machine: MesosHost): void {
  const [{ port, user, privateKeyFile }, name] = [machine, givenName(machine)];
  const rule = "an IPv4 address or a name of at most 200 letters, digits, dots and hyphens, known at synth";
  validateKind(scope, `${list}.name`, name, { kind: "text" });
  validateLiteral(scope, `${list}.name`, name, /^[A-Za-z0-9](?:[A-Za-z0-9.-]{0,198}[A-Za-z0-9])?$/, rule);
  if (port !== undefined) validatePort(scope, `${list}.port`, port);
  validateUser(scope, `${list}.user`, user);
  if (privateKeyFile !== undefined) validateKeyFile(scope, `${list}.privateKeyFile`, privateKeyFile);
}
