import { onEach } from "../../../../client/cluster/ssh/run";
import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { suspendReboots, rebootRemarks } from "../../../../client/cluster/machines/night-reboots";

jest.mock("../../../../client/cluster/ssh/run");
jest.mock("node:timers/promises");

const OFF = { masters: ["first", "second"], agents: [] } as unknown as DeployedCluster;
const ON = { ...OFF, rebootHours: "02:00-05:00" };

function answer(status: number, stdout = ""): void {
  jest.mocked(onEach).mockResolvedValueOnce([{ host: "first", status, stdout, stderr: "" }]);
}

beforeEach(() => jest.resetAllMocks());

describe("the reboots at night", () => {
  it.each([
    [0, "", []],
    [0, "10.0.1.7 has not come back\n", ["10.0.1.7 has not come back"]],
    [255, "", [expect.stringContaining("master-1 does not answer")]],
  ])("are in the status as the first master reports them: %d %j", async (status, stdout, remarks) => {
    answer(status, stdout);

    expect(await rebootRemarks(ON)).toEqual(remarks);
    expect(onEach).toHaveBeenCalledWith(ON, ["first"], expect.stringMatching(/order-reboots status/));
  });

  it("make renew wait while a machine has its turn", async () => {
    const say = jest.fn();
    for (const status of [3, 3, 0]) answer(status);
    await suspendReboots(ON, say);

    expect(onEach).toHaveBeenCalledTimes(3);
    expect(say).toHaveBeenCalledTimes(1);
  });

  it("cost no login if they are off", async () => {
    await suspendReboots(OFF, jest.fn());

    expect(await rebootRemarks(OFF)).toEqual([]);
    expect(onEach).not.toHaveBeenCalled();
  });
});
