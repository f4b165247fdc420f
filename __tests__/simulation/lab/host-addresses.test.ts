import type { OwnHost } from "../../../simulation/aws/account/own-hosts";
import { HostAddresses } from "../../../simulation/lab/host-addresses";

function agent(host: string): OwnHost {
  return { name: host, host, address: host, port: 22, users: ["me"], isBastion: false, settings: "" };
}

function master(masterAddress: string): OwnHost {
  return { ...agent("first"), masterAddress };
}

describe("the addresses of own hosts in a lab", () => {
  it("are the declared ones, with a router at a free address of their network", () => {
    const hosts = [master("192.168.1.1"), agent("192.168.1.2"), agent("10.0.2.255")];

    expect(new HostAddresses().choose(hosts)).toEqual([
      { address: "192.168.1.1", cidr: "192.168.1.0/24", gateway: "192.168.1.3" },
      { address: "192.168.1.2", cidr: "192.168.1.0/24", gateway: "192.168.1.3" },
      { address: "10.0.2.255", cidr: "10.0.2.0/23", gateway: "10.0.2.1" },
    ]);
  });

  it("are spare ones for names, and for agents on loopback or with a shared address", () => {
    const hosts = [master("a.example.com"), agent("127.0.0.1"), agent("192.0.2.7"), agent("192.0.2.7")];

    expect(new HostAddresses().choose(hosts).map(({ address }) => address)).toEqual([
      ...["198.19.0.2", "198.19.0.3", "192.0.2.7", "198.19.0.4"],
    ]);
  });

  it.each(["localhost", "127.0.0.1", "198.18.0.1"])("refuse a master at %s", (address) => {
    expect(() => new HostAddresses().choose([master(address)])).toThrow(
      `got "${address}"; set it to the address`,
    );
  });

  it("refuse a later master at the address of a router", () => {
    const addresses = new HostAddresses();
    addresses.choose([agent("192.168.1.12")]);

    expect(() => addresses.choose([master("192.168.1.1")])).toThrow("so start the lab again");
  });
});
