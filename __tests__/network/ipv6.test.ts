import { formatIpv6Prefix, ipv6Prefix, isIpv6Cidr } from "../../lib/network/ipv6";

describe("IPv6 networks", () => {
  it.each([
    ["::/0", "::/0", true],
    ["2001:0DB8:0:0:0:0:0:0/32", "2001:db8::/32", true],
    ["2001:db8:ffff::1/33", "2001:db8:8000::/33", false],
    ["2001:db8::1", "2001:db8::1/128", false],
    ["::ffff:192.0.2.1/128", "::ffff:c000:201/128", false],
  ])("reads %s as %s", (text, network, isCidr) => {
    expect([formatIpv6Prefix(ipv6Prefix(text) as string), isIpv6Cidr(text)]).toEqual([network, isCidr]);
  });

  it.each(["", "10.0.0.0/8", "::/129", "::/01", "::/", "1::2::/64", "fe80::1%eth0", "::/0\n"])(
    "refuses %j",
    (text) => {
      expect([ipv6Prefix(text), isIpv6Cidr(text)]).toEqual([undefined, false]);
    },
  );
});
