import { BootResult, isHealthy, bootResultLines } from "../../../simulation/lab/boot-result";

const good = { name: "settings", outcome: "ok", detail: "master of demo" };
const bad = { name: "mesos", outcome: "failed", detail: "no package" };

const healthy: BootResult = { errors: [], node: { ok: true, checks: [good] } };
const failed: BootResult = { errors: ["scripts-user failed"], node: { ok: false, checks: [good, bad] } };
const silent: BootResult = { errors: [], node: undefined };

describe("isHealthy", () => {
  it.each([
    ["neither cloud-init nor the node complains", healthy, true],
    ["cloud-init complains", { ...healthy, errors: ["scripts-user failed"] }, false],
    ["the node complains", { errors: [], node: { ok: false, checks: [bad] } }, false],
    ["the node says nothing", silent, false],
  ])("gives the expected result when %s", (_, verdict, expected) => {
    expect(isHealthy(verdict)).toBe(expected);
  });
});

describe("bootResultLines", () => {
  it("are printed as a table, followed by the problems", () => {
    const verdicts = [
      { name: "master-1", address: "10.0.0.4", result: healthy },
      { name: "agent-1", address: "10.0.16.4", result: failed },
      { name: "agent-2", address: "10.0.32.4", result: silent },
      { name: "agent-3", address: "10.0.16.5", result: undefined },
    ];

    expect(bootResultLines(verdicts)).toEqual([
      "",
      "machine   address    cloud-init    node",
      "master-1  10.0.0.4   done          ok",
      "agent-1   10.0.16.4  error         not ok",
      "agent-2   10.0.32.4  done          no result",
      "agent-3   10.0.16.5  not finished",
      "agent-1: cloud-init: scripts-user failed",
      "agent-1: mesos failed: no package",
      "agent-2: the node wrote no /var/lib/cdktf-mesos/verdict.json",
    ]);
  });

  it("are none without machines", () => {
    expect(bootResultLines([])).toEqual([]);
  });
});
