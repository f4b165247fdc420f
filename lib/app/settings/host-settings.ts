import { machineName } from "../../ssh/mesos-host";
import type { SshAccess } from "../../ssh/ssh-access";
import type { HostSettings, JumpHost } from "./context-objects";
import { type Context, OTHER_KEYS, readKey } from "./read-settings";
import { type ContextName, defaultOf, envName, SCHEMA } from "./schema";
import type { Settings } from "./settings";

/**
 * Reads `context.hosts` of cdktf.json. Only its form is checked here; `HostCluster` checks the values.
 *
 * @param context all keys of `context`
 * @throws Error naming the place, the rule and what was found there, or a setting that makes no sense with it
 */
export function readHosts(context: Context, settings: Settings): HostSettings | undefined {
  const hosts = readKey("hosts", context.hosts);
  if (hosts !== undefined) refuseOthers(context, settings);
  return hosts;
}

/** The settings with the numbers of masters and agents that the hosts give, and with the defaults for hosts. */
export function settingsWithHosts(settings: Settings, hosts: HostSettings | undefined): Settings {
  if (hosts === undefined) return settings;
  // A host with both roles may have its name only in `masters`.
  const agents = hosts.agents.map(
    (agent) => hosts.masters.find(({ host, port }) => host === agent.host && port === agent.port) ?? agent,
  );
  return {
    ...settings,
    onOwnHosts: true,
    tls: settings.given?.includes("tls") ? settings.tls : (defaultOf("tls", { onOwnHosts: true }) as boolean),
    volumeHost: hosts.volumeHost ?? agents.map(machineName)[0],
    ...(agents.some((agent) => hosts.masters.includes(agent)) && { hasCombinedHost: true }),
    ownMasters: { masters: hosts.masters, bastion: hosts.bastion },
    masterCount: hosts.masters.length,
    agentCount: hosts.agents.length,
    given: [...(settings.given ?? []), "masterCount", "agentCount"],
  };
}

/** The properties of `SshAccess` for a bastion, if there is one. */
export function bastionAccess(bastion: JumpHost | undefined): Partial<SshAccess> {
  const { host, port, user, privateKeyFile } = bastion ?? {};
  return { bastionHost: host, bastionPort: port, bastionUser: user, bastionPrivateKeyFile: privateKeyFile };
}

/** Refuses what only machines on AWS have, and the numbers of machines, which follow from the hosts. */
function refuseOthers(context: Context, settings: Settings): void {
  const given = [...OTHER_KEYS.filter((key) => context[key] !== undefined), ...(settings.given ?? [])];
  const name = (given as ContextName[]).find((key) => SCHEMA[key].excludesHosts);
  if (name === undefined) return;
  const variable = envName(name);
  throw new Error(
    `${name} (${SCHEMA[name].description}) does not go together with context.hosts in cdktf.json; ` +
      `remove it there${variable === undefined ? "" : `, or run: unset ${variable}`}`,
  );
}
