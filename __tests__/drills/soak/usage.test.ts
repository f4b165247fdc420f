import { growths, parseUsage, together } from "./usage";

const MASTER = "descriptors of mesos-master.service";

const series = (key: string, amounts: readonly number[]) => amounts.map((amount) => ({ [key]: amount }));

describe("the resource usage of a machine", () => {
  it("is added up by unit, and for all tasks together", () => {
    const lines = [
      "descriptors 30 /system.slice/mesos-master.service",
      "descriptors 3 /system.slice/mesos-master.service",
      "processes 1 /system.slice/system-getty.slice/getty@tty1.service",
      "processes 1 /system.slice/system-getty.slice/getty@tty2.service",
      "memory 100 /mesos/0b5d/leaf",
      "memory 200 /mesos/77aa/leaf",
      "files 12\t/run",
    ];

    expect(parseUsage(lines.join("\n"))).toEqual({
      [MASTER]: 33,
      "processes of getty@": 2,
      "memory of tasks": 300,
      "files of /run": 12,
    });
  });

  it("has grown if it stays above its earlier level", () => {
    expect(growths(series(MASTER, [30, 35, 40, 45, 50, 55, 60, 65]))).toEqual([
      `${MASTER} grew from 45 to 60`,
    ]);
  });

  it("counts as stable in spite of peaks, and of growth at the start", () => {
    expect(growths(series(MASTER, [5, 20, 40, 41, 40, 90, 400, 42]))).toEqual([]);
  });

  it("counts as stable although a sample has caught a process at its start", () => {
    expect(growths(series(MASTER, [81, 81, 81, 81, 59, 81, 81, 81, 81, 81, 81, 81]))).toEqual([]);
  });

  it("counts as stable for agents together when a task moves between them", () => {
    const [left, entered] = [
      series("files of /var", [90, 90, 0, 0]),
      series("files of /var", [0, 0, 90, 90]),
    ];

    expect([growths(entered).length, growths(together([left, entered]))]).toEqual([1, []]);
  });

  it("has grown if something new has come and stayed", () => {
    const late = { "processes of other.service": 9 };

    expect(growths([{}, {}, {}, late])).toEqual(["processes of other.service grew from 0 to 9"]);
  });
});
