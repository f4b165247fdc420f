import {
  type Cidr,
  cidrContains,
  cidrsOverlap,
  formatAddress,
  formatCidr,
  parseAddress,
  parseCidr,
} from "../../../tools/stacks/ipv4";

const cidr = (text: string) => parseCidr(text) as Cidr;

describe("addresses", () => {
  test.each(["0.0.0.0", "10.0.1.4", "255.255.255.255"])("%s survives a round trip", (address) => {
    expect(formatAddress(parseAddress(address) ?? -1)).toBe(address);
  });

  test.each(["", "10.0.0", "10.0.0.256", "10.0.0.0.1", "a.b.c.d", "10.0.0.1/32", " 10.0.0.1"])(
    "rejects %p",
    (text) => {
      expect(parseAddress(text)).toBeUndefined();
    },
  );
});

describe("ranges", () => {
  test.each([
    ["10.0.0.0/16", "10.0.0.0/16"],
    ["10.0.3.7/16", "10.0.0.0/16"],
    ["255.255.255.255/32", "255.255.255.255/32"],
    ["9.9.9.9/0", "0.0.0.0/0"],
  ])("%s is %s", (text, expected) => {
    expect(formatCidr(cidr(text))).toBe(expected);
  });

  test.each(["10.0.0.0", "10.0.0.0/33", "10.0.0/24", "10.0.0.0/", "::/0"])("rejects %p", (text) => {
    expect(parseCidr(text)).toBeUndefined();
  });

  test.each([
    ["10.0.0.0/16", "10.0.255.0/24", true, true],
    ["10.0.0.0/16", "10.1.0.0/24", false, false],
    ["10.0.1.0/24", "10.0.0.0/16", false, true],
    ["10.0.0.0/25", "10.0.0.128/25", false, false],
  ])("computes whether %s contains and overlaps %s", (outer, inner, contains, shares) => {
    expect(cidrContains(cidr(outer), cidr(inner))).toBe(contains);
    expect(cidrsOverlap(cidr(outer), cidr(inner))).toBe(shares);
  });
});
