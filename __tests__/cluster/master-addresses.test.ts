import * as fc from "fast-check";

import { masterPlaces, quorum, zooKeeperUrl } from "../../lib/cluster/common/master-addresses";
import { type Cidr, cidrContains, formatCidr, parseNetwork, subnetAt } from "../../lib/contracts/ipv4";
import { cidrs } from "../network/arbitrary-cidr";

describe("masterPlaces", () => {
  test.each([
    [["10.0.0.0/28"], 1, [[0, "10.0.0.4"]]],
    [
      ["10.0.0.0/28", "10.0.0.16/28"],
      3,
      [
        [0, "10.0.0.4"],
        [1, "10.0.0.20"],
        [0, "10.0.0.5"],
      ],
    ],
    [
      ["10.0.0.0/28", "10.0.0.16/28", "10.0.0.32/28"],
      5,
      [
        [0, "10.0.0.4"],
        [1, "10.0.0.20"],
        [2, "10.0.0.36"],
        [0, "10.0.0.5"],
        [1, "10.0.0.21"],
      ],
    ],
  ])("in the subnets %j, assigns the addresses of %i masters", (subnets, masters, places) => {
    expect(masterPlaces(subnets, masters).map(({ subnet, address }) => [subnet, address])).toEqual(places);
  });

  it("never gives two the same address, nor one outside its subnet or kept by AWS", async () => {
    const subnets = fc
      .tuple(cidrs(16, 20), fc.integer({ min: 1, max: 6 }))
      .map(([network, zones]) => Array.from({ length: zones }, (_, zone) => subnetAt(network, 28, zone)));

    await fc.assert(
      fc.property(subnets, fc.constantFrom(1, 3, 5), (networks, masters) => {
        const places = masterPlaces(networks.map(formatCidr), masters);
        const kept = ({ first }: Cidr, address: number) => address - first < 4 || address - first === 15;
        const wrong = places.filter(({ subnet, address }) => {
          const [network, host] = [networks[subnet] as Cidr, parseNetwork(`${address}/32`) as Cidr];
          return !cidrContains(network, host) || kept(network, host.first);
        });

        expect(new Set(places.map(({ address }) => address)).size).toBe(masters);
        expect(wrong).toEqual([]);
        expect(networks.map(({ size }) => size)).toEqual(networks.map(() => 16));
      }),
      { seed: 1 },
    );
  });
});

describe("quorum", () => {
  test.each([
    [1, 1],
    [3, 2],
    [5, 3],
  ])("of %i masters is %i", (masters, expected) => {
    expect(quorum(masters)).toBe(expected);
  });
});

describe("zooKeeperUrl", () => {
  it("names every server once, and the path once", () => {
    expect(zooKeeperUrl(["10.0.0.4", "10.0.0.20"], 2181)).toBe("zk://10.0.0.4:2181,10.0.0.20:2181/mesos");
  });
});
