import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { jsonValues } from "../../../development/prices/json-values";
import { updatePrices } from "../../../development/prices/update";
import { PRICE_FILE, type PriceTable } from "../../../lib/guard/prices";

const ON_DEMAND = {
  operatingSystem: "Linux",
  tenancy: "Shared",
  preInstalledSw: "NA",
  capacitystatus: "Used",
  operation: "RunInstances",
};

/** A product of a price list: its family, its attributes and its price. */
type Product = readonly [family: string, attributes: Record<string, string>, usd: string];

/**
 * A price list in the form of AWS, with a lower price for large amounts.
 *
 * @param range name of the least amount of a price
 */
function priceList(products: readonly Product[], range = "beginRange"): string {
  const named = products.map((product, index) => [`SKU${index}`, product] as const);
  const terms = named.map(([sku, [, , USD]]) => {
    const dimension = (rateCode: string, least: string, price: string) => [
      rateCode,
      { rateCode, unit: "Hrs", [range]: least, pricePerUnit: { USD: price }, appliesTo: [] },
    ];
    const priceDimensions = Object.fromEntries([
      dimension(`${sku}.T.MUCH`, "1000", "0.0001"),
      dimension(`${sku}.T.D`, "0", USD),
    ]);
    return [sku, { [`${sku}.T`]: { offerTermCode: "T", sku, priceDimensions, termAttributes: {} } }];
  });
  const list = {
    formatVersion: "v1.0",
    disclaimer: 'a "text" with \\ and { in it',
    offerCode: "AmazonEC2",
    version: "20261220101112",
    publicationDate: "2026-12-20T10:11:12Z",
    products: Object.fromEntries(
      named.map(([sku, [productFamily, attributes]]) => [sku, { sku, productFamily, attributes }]),
    ),
    terms: { OnDemand: Object.fromEntries(terms), Reserved: Object.fromEntries(terms) },
    attributesList: {},
  };
  return JSON.stringify(list, undefined, 2);
}

const EC2: readonly Product[] = [
  ["Compute Instance", { ...ON_DEMAND, instanceType: "t3.large" }, "0.0999000000"],
  ["Compute Instance", { ...ON_DEMAND, instanceType: "t3.large", operatingSystem: "Windows" }, "0.2"],
  ["Compute Instance", { ...ON_DEMAND, instanceType: "t3.large", tenancy: "Dedicated" }, "0.3"],
  ["Compute Instance", { ...ON_DEMAND, instanceType: "g5.xlarge" }, "1.1"],
  ["Storage", { usagetype: "EU-EBS:VolumeUsage.gp3", volumeApiName: "gp3" }, "0.088"],
  ["NAT Gateway", { usagetype: "EU-NatGateway-Hours" }, "0.048"],
  ["NAT Gateway", { usagetype: "EU-NatGateway-Bytes" }, "0.05"],
];
const ELB: readonly Product[] = [
  ["Load Balancer-Network", { usagetype: "EU-LoadBalancerUsage" }, "0.02"],
  ["Load Balancer-Application", { usagetype: "EU-TS-LoadBalancerUsage" }, "0.0056"],
  ["Load Balancer-Application", { usagetype: "EU-LoadBalancerUsage" }, "0.0252"],
];
const VPC: readonly Product[] = [["", { usagetype: "EU-PublicIPv4:InUseAddress" }, "0.005"]];

describe("the update of the prices", () => {
  const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-prices-"));
  const file = join(folder, "prices.json");
  let lists: Record<string, string>;
  let server: Server;
  let address: string;

  beforeAll(async () => {
    server = createServer(({ url = "" }, response) => {
      const offer = /^\/offers\/v1\.0\/aws\/(\w+)\/current\/eu-west-1\/index\.json$/.exec(url)?.[1] ?? "";
      response.statusCode = offer in lists ? 200 : 404;
      response.end(lists[offer]);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });

  beforeEach(() => {
    lists = { AmazonEC2: priceList(EC2), AWSELB: priceList(ELB), AmazonVPC: priceList(VPC) };
    copyFileSync(PRICE_FILE, file);
  });

  afterAll(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });

  it("replaces the prices of a region, with their date and source", async () => {
    const before = JSON.parse(readFileSync(file, "utf8")) as PriceTable;

    const [line] = await updatePrices(file, ["eu-west-1"], address);

    const { regions } = JSON.parse(readFileSync(file, "utf8")) as PriceTable;
    const source = (offer: string) => `${address}/offers/v1.0/aws/${offer}/current/eu-west-1/index.json`;
    const date = "2026-12-20";
    expect(line).toMatch(/^eu-west-1: 6 prices: 2 changed, 0 new, \d+ gone$/);
    expect(regions["eu-west-1"]).toEqual([
      {
        date,
        prices: { "gp3 volume": 0.088, "NAT gateway": 0.048, "t3.large": 0.0999 },
        source: source("AmazonEC2"),
      },
      {
        date,
        prices: { "application load balancer": 0.0252, "network load balancer": 0.02 },
        source: source("AWSELB"),
      },
      { date, prices: { "public IPv4 address": 0.005 }, source: source("AmazonVPC") },
    ]);
    expect({ ...regions, "eu-west-1": [] }).toEqual({ ...before.regions, "eu-west-1": [] });
    // the lines of the other regions stay as they are in the repository
    const [lines, released] = [file, PRICE_FILE].map((one) => readFileSync(one, "utf8").split("\n"));
    expect(lines?.filter((text) => !released?.includes(text))).toEqual(
      regions["eu-west-1"]?.map((list) => expect.stringContaining(JSON.stringify(list))),
    );
  });

  it("reads a list with the names of AWS's documentation", async () => {
    lists.AmazonEC2 = priceList(EC2, "startingRange");
    await updatePrices(file, ["eu-west-1"], address);

    const { regions } = JSON.parse(readFileSync(file, "utf8")) as PriceTable;
    expect(regions["eu-west-1"]?.[0]?.prices).toEqual({
      "gp3 volume": 0.088,
      "NAT gateway": 0.048,
      "t3.large": 0.0999,
    });
  });

  it.each<[string, (all: typeof lists) => void, string]>([
    [
      "is missing",
      (all) => delete all.AWSELB,
      "AWSELB/current/eu-west-1/index.json: the server answered 404",
    ],
    ["ends early", (all) => (all.AmazonVPC = priceList(VPC).slice(0, -20)), "the JSON ended early"],
    ["lacks a price", (all) => (all.AmazonVPC = priceList([])), "it has no price for: public IPv4 address"],
    [
      "has two prices",
      (all) => (all.AmazonVPC = priceList([...VPC, ["", VPC[0]?.[1] ?? {}, "0.006"]])),
      "it has two prices for public IPv4 address: 0.005 and 0.006",
    ],
    [
      "has no price in dollars",
      (all) => (all.AmazonVPC = priceList([["", VPC[0]?.[1] ?? {}, "free"]])),
      "the price of public IPv4 address must be a number of US dollars",
    ],
  ])("changes nothing if a price list %s", async (_, spoil, message) => {
    spoil(lists);

    await expect(updatePrices(file, ["eu-west-1"], address)).rejects.toThrow(message);
    expect(readFileSync(file, "utf8")).toBe(readFileSync(PRICE_FILE, "utf8"));
  });
});

describe("jsonValues", () => {
  it("finds the same values however the text is cut", async () => {
    const text = '{"a": {"b\\"{": [1, {"c": null}], "d": "x: }"}, "e": -1.5e3, "f": {}}';
    for (let size = 1; size <= text.length; size++) {
      const chunks = (async function* () {
        for (let at = 0; at < text.length; at += size) yield text.slice(at, at + size);
      })();
      const found = [];
      for await (const { path, value } of jsonValues(chunks, ({ length }) => length === 2 || length === 1)) {
        found.push([path.join("."), value]);
      }
      expect(found).toEqual([
        ["a", { 'b"{': [1, { c: null }], d: "x: }" }],
        ["e", -1500],
        ["f", {}],
      ]);
    }
  });
});
