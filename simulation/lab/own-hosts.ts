import * as fs from "node:fs";
import * as path from "node:path";
import { parseAddress } from "../../lib/contracts/ipv4";
import { HostPlaces, type OwnHost, setting } from "../aws/account/own-hosts";
import { type HostAddress, HostAddresses } from "./host-addresses";
import type { LabMachine } from "./machine";
import type { NameServer } from "./name-server";
import { bootPlainMachine, type MachineMaker } from "./plain-machine";

const ADD_LOGIN = path.join(__dirname, "add-login.sh");

/** Parts of a lab that own hosts need. */
export interface OwnHostsOptions extends MachineMaker {
  readonly names: Pick<NameServer, "register">;
  /** The key that may log in. */
  readonly publicKey: string;
}

/** Plain machines in the place of the user's own hosts, with their addresses, names, users and ports. */
export class OwnHosts {
  public readonly places = new HostPlaces();
  private readonly addresses = new HostAddresses();
  /** By the names of the hosts. */
  private readonly machines = new Map<string, Promise<LabMachine>>();
  /** Addresses of the machines by their host names. */
  private readonly named = new Map<string, string>();
  /** The declarations that the machines have now, by the names of the hosts. */
  private readonly logins = new Map<string, string>();

  constructor(private readonly lab: OwnHostsOptions) {}

  /**
   * Boots a machine for each host that has none, and adds its users and its place.
   *
   * @param hosts masters first
   * @throws Error with the fix, when the lab cannot provide the addresses; or when a machine does not boot
   */
  public async add(hosts: readonly OwnHost[]): Promise<void> {
    const fresh = hosts.filter(({ name }) => !this.machines.has(name));
    const addresses = this.addresses.choose(fresh);
    fresh.forEach((host, index) => this.boot(host, addresses[index] as HostAddress));
    await Promise.allSettled(this.machines.values());
    const bastion = hosts.find(({ isBastion }) => isBastion);
    for (const host of hosts) {
      const machine = await (this.machines.get(host.name) as Promise<LabMachine>);
      this.register(host, machine);
      this.requireReached(host, machine, bastion);
      await this.addLogin(host, machine);
      this.places.set(host, (socket) => machine.accept(socket, host.port));
    }
  }

  private boot({ name, settings }: OwnHost, place: HostAddress): void {
    const number = this.machines.size + 1;
    const role = `${setting(settings, "NODE_ROLE")?.replace(" ", "-")}-${number}`;
    const names = { name: `${name}-${role}`, dnsName: `${role}.home.arpa` };
    this.machines.set(name, bootPlainMachine(this.lab, { number, ...names, ...place }));
  }

  /** A name that several hosts share leads to the first one. */
  private register({ host, masterAddress = host }: OwnHost, { address }: LabMachine): void {
    for (const name of [masterAddress, host]) {
      if (parseAddress(name) !== undefined || name === "localhost" || this.named.has(name)) continue;
      this.named.set(name, address);
      this.lab.names.register(address, name);
    }
  }

  /** Terraform finds a machine at any address. Other machines find it only at its own. */
  private requireReached(host: OwnHost, { address }: LabMachine, bastion?: OwnHost): void {
    const leadsThere = (to: string) => (this.named.get(to) ?? to) === address;
    if (host.masterAddress !== undefined && !leadsThere(host.masterAddress)) {
      throw new Error(
        `lab: the master ${host.name} must keep its address ${address}, got ${JSON.stringify(host.masterAddress)}; start the lab again`,
      );
    }
    if (bastion !== undefined && !leadsThere(host.host)) {
      throw new Error(
        `lab: 'host' of ${host.name} must be an address of that machine itself if the jump host is the node ${bastion.name}, ` +
          `got ${JSON.stringify(host.host)}; use its address in the cluster, or a jump host that is no node, or run: cdktf-mesos rehearse`,
      );
    }
  }

  private async addLogin({ name, port, users }: OwnHost, machine: LabMachine): Promise<void> {
    const login = [String(port), ...users];
    if (this.logins.get(name) === login.join(" ")) return;
    const script = ["bash", "-c", fs.readFileSync(ADD_LOGIN, "utf8"), "add-login"];
    const { code, stderr } = await machine.run([...script, this.lab.publicKey, ...login]);
    if (code !== 0) {
      throw new Error(
        `lab: ${name} must take the user ${users.join(" and ")} and the port ${port}, got ${JSON.stringify(stderr.trim())}; declare others`,
      );
    }
    this.logins.set(name, login.join(" "));
  }
}
