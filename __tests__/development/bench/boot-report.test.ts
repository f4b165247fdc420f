import { bootTables, bootGoals } from "../../../development/bench/boot/boot-report";
import type { BootRun } from "../../../development/bench/boot/boot-run";

function run(seconds: number): BootRun {
  const spans = [
    { name: "until cloud-init runs our command", begin: 0, end: 10 },
    { name: "install-node", begin: 10, end: 50 },
  ];
  const resources = [{ name: "SockShop/Carts/Resource", begin: 60, end: seconds }];
  return { seconds, resources, machines: new Map([["master 1", spans]]), addresses: [] };
}

describe("the report on boots", () => {
  it("compares both deploys with the plain machines", () => {
    const results = { floorSeconds: 100, ours: run(250), prepared: run(180) };

    expect(bootTables(results)).toContain("| from nothing to an open shop | 2.50 × | 1.80 × |");
    expect(bootGoals(results).map(({ reached, met }) => [reached, met])).toEqual([
      ["2.50", false],
      ["0.40", true],
    ]);
  });
});
