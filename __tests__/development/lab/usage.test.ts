import { growths, parseUsage } from "../../../development/lab/soak/usage";

const MASTER = "descriptors of mesos-master.service";

const series = (key: string, amounts: readonly number[]) => amounts.map((amount) => ({ [key]: amount }));

describe("what a machine uses", () => {
  it("is added up by unit, and for all tasks together", () => {
    const lines = [
      "descriptors 30 /system.slice/mesos-master.service",
      "descriptors 3 /system.slice/mesos-master.service",
      "processes 1 /system.slice/system-mesos\\x2dtask.slice/mesos-task@a-1-20260101000000.service",
      "processes 1 /system.slice/system-mesos\\x2dtask.slice/mesos-task@b-1-20260101000000.service",
      "memory 100 /mesos/0b5d/leaf",
      "memory 200 /mesos/77aa/leaf",
      "files 12\t/run",
    ];

    expect(parseUsage(lines.join("\n"))).toEqual({
      ...{ [MASTER]: 33, "processes of mesos-task@": 2, "memory of tasks": 300, "files of /run": 12 },
    });
  });

  it("has grown if its floor has risen", () => {
    expect(growths(series(MASTER, [30, 35, 40, 45, 50, 55, 60, 65]))).toEqual([
      `${MASTER} grew from 40 to 60`,
    ]);
  });

  it("is level in spite of peaks, and of growth at the start", () => {
    expect(growths(series(MASTER, [5, 20, 40, 41, 40, 90, 400, 42]))).toEqual([]);
  });

  it("has grown if something new has come and stayed", () => {
    const late = { "processes of other.service": 9 };

    expect(growths([{}, {}, {}, late])).toEqual(["processes of other.service grew from 0 to 9"]);
  });
});
