/**
 * Gives the agent's name servers their records.
 *
 * dnsmasq reads SRV records only when it starts. So `mesos-dns.service` only forwards, to the first of two `mesos-dns@.service`. A change
 * restarts the second, and then swaps them. Both stay listed, or dnsmasq would drop the answers that are on their way.
 */
import { RECORD_SERVERS } from "../../../lib/contracts/ports";
import type { Machine } from "../machine";
import { hostsFile, serverLines } from "./hosts";
import { NAMES_FOLDER } from "./paths";
import { DOMAIN, type Zone } from "./zone";

export class AgentServers {
  private readonly folder: string;
  private loaded?: string;
  private isSignalDue = false;

  constructor(private readonly machine: Machine) {
    this.folder = machine.root + NAMES_FOLDER;
  }

  /** Whether they have records, which may be those of an earlier process. */
  public get haveRecords(): boolean {
    return this.machine.files.exists(`${this.folder}/servers`);
  }

  public async load(zone: Zone): Promise<void> {
    const { files } = this.machine;
    const [hosts, services] = [hostsFile(zone.hosts), [...zone.services].join("")];
    if (hosts + services !== this.loaded) {
      const isFirstInUse = files
        .read(`${this.folder}/servers`)
        ?.startsWith(`server=/${DOMAIN}/${RECORD_SERVERS[0]}`);
      const servers = isFirstInUse ? RECORD_SERVERS.toReversed() : RECORD_SERVERS;
      this.loaded = undefined;
      files.write(`${this.folder}/hosts`, hosts, 0o644);
      files.write(`${this.folder}/services`, services, 0o644);
      await this.systemctl("restart", `mesos-dns@${servers[0]}.service`);
      files.write(`${this.folder}/servers`, serversFile(zone, servers), 0o644);
      this.loaded = hosts + services;
      this.isSignalDue = true;
    }
    if (this.isSignalDue)
      await this.systemctl("kill", "--signal=SIGHUP", "--kill-who=main", "mesos-dns.service");
    this.isSignalDue = false;
  }

  private async systemctl(...args: string[]): Promise<void> {
    const { code, stderr } = await this.machine.processes.run("systemctl", args);
    if (code !== 0) throw new Error(`cannot load the names of tasks: ${stderr.trim()}`);
  }
}

function serversFile({ hosts }: Zone, servers: readonly string[]): string {
  // dnsmasq reloads the list in linear time only if its order stays.
  const short = [...hosts.keys()].filter((name) => !name.endsWith(`.${DOMAIN}`)).sort();
  return servers.map((server) => `server=/${DOMAIN}/${server}\n`).join("") + serverLines(short, servers);
}
