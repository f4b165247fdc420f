import { isReserved } from "../../../../simulation/aws/provider/aws/addresses";
import { zoneId, zoneNames } from "../../../../simulation/aws/provider/aws/zones";
import { type Cidr, parseCidr } from "../../../../lib/contracts/ipv4";

test("AWS reserves five addresses of a subnet", () => {
  const subnet = parseCidr("10.0.1.0/28") as Cidr;
  const kept = [...Array(16).keys()].filter((offset) => isReserved(subnet, subnet.first + offset));

  expect(kept).toEqual([0, 1, 2, 3, 15]);
});

describe("zones", () => {
  test.each([
    ["eu-west-1", "euw1-az1"],
    ["us-east-1", "use1-az1"],
    ["ap-southeast-2", "apse2-az1"],
    ["eu-central-1", "euc1-az1"],
  ])("%s: the first is %s", (region, id) => {
    expect(zoneNames(region).map(zoneId)[0]).toBe(id);
  });
});
