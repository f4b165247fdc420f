import type { FrameworkJson } from "../../../machines/runtime/model/mesos-json";
import { type Task, viewOf } from "../../../machines/runtime/model/view";
import { secondsUntilLeft } from "../../../machines/launcher/routes/leaving";
import { changeMarks } from "../../../machines/launcher/routes/marks";
import { masterState } from "../support/mesos-state";
import { LEAVE_ROUTES } from "./awaited-routes";
import { routed, RoutedHost } from "./routed-host";

let host: RoutedHost;
let now: number;

beforeEach(() => {
  host = new RoutedHost();
  host.putShared("lag", "4\n");
  now = host.clock.now();
});

describe("leave-routes", () => {
  const leave = (...args: string[]) => host.run("leave-routes", LEAVE_ROUTES, args);

  beforeEach(() => {
    host.state = masterState([
      routed("F-1", "web-1"),
      routed("F-2", "web-2", { slave_id: "A-2" }),
      routed("F-3", "web-3", { state: "TASK_STARTING" }),
      routed("F-4", "db-1", { labels: {} }),
    ]);
  });

  it.each(["F-1", "A-1", "web-1-20260101000000"])(
    "marks the serving tasks of %s, and waits",
    async (name) => {
      const { stderr } = await leave(name);

      expect(stderr).toBe("leave-routes: the routers stop using web-1, which takes 9s\n");
      expect([host.shared("public/leaving"), host.clock.elapsed()]).toEqual([`F-1 ${now}\n`, 9]);
    },
  );

  it.each([
    ["counts from a mark of another master", -6, 3],
    ["does not wait after an earlier mark", -9, 0],
    ["renews a mark that will soon expire", -500, 9],
    ["does not rely on a master whose clock is ahead", 3600, 9],
  ])("%s", async (_, since, seconds) => {
    host.putShared("others", `F-11 ${now - 100}\nF-1 ${now + since}\n`);

    await leave("F-1");

    expect(host.clock.elapsed()).toBe(seconds);
  });

  it("does not even ask Mesos without routes or a feed", async () => {
    host.removeRouter();
    const state = jest.spyOn(host.mesos, "state");

    expect(await leave("F-1")).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(state).not.toHaveBeenCalled();
  });
});

describe("the wait of the launcher's process", () => {
  function seconds(...frameworks: FrameworkJson[]): number {
    const view = viewOf(masterState(frameworks), host.clock.now());
    return secondsUntilLeft(host, view, view.tasks[0] as Task);
  }
  const old = routed("F-1", "web-1");

  it("counts from its own mark", async () => {
    expect(seconds(old)).toBe(9);
    await host.clock.pass(7);
    expect(seconds(old)).toBe(2);
    await host.clock.pass(7);
    expect([seconds(old), host.shared("public/leaving")]).toEqual([0, `F-1 ${now}\n`]);
  });

  it("counts from the health of a successor, without a mark", () => {
    expect(seconds(old, routed("F-2", "web-1", { since: now - 6 }))).toBe(3);
    expect(host.shared("public/leaving")).toBeUndefined();
  });

  it.each<[string, () => FrameworkJson]>([
    ["is unhealthy", () => routed("F-2", "web-1", { since: now - 6, healthy: false })],
    ["has no routes", () => routed("F-2", "web-1", { since: now - 6, labels: {} })],
    ["is leaving", () => routed("F-9", "web-1", { since: now - 6 })],
    ["is older", () => routed("F-2", "web-1", { since: 0.5 })],
    ["is of another replica", () => routed("F-2", "web-2", { since: now - 6 })],
    ["has a clock that is ahead", () => routed("F-2", "web-1", { since: now + 3600 })],
  ])("needs a mark if the other task %s", (_, other) => {
    host.putShared("others", `F-9 ${now}\n`);

    expect([seconds(old, other()), host.shared("public/leaving")]).toEqual([9, `F-1 ${now}\n`]);
  });

  it("is skipped for a task that gets no requests, or if no mark can be written", () => {
    expect(seconds(routed("F-1", "web-1", { labels: {} }))).toBe(0);
    expect(seconds(routed("F-1", "web-1", { state: "TASK_STARTING" }))).toBe(0);
    jest.spyOn(host.files, "write").mockImplementation(() => {
      throw new Error("ENOSPC");
    });
    expect([seconds(old), host.logged]).toEqual([0, [expect.stringContaining("ENOSPC")]]);
  });
});

describe("marks", () => {
  it("are not lost when another process writes between the listing and the writing", () => {
    const write = host.files.write.bind(host.files);
    const spy = jest.spyOn(host.files, "write").mockImplementation((path, ...rest) => {
      if (path.endsWith("/leaving")) {
        spy.mockRestore();
        changeMarks(host, ["F-2"]);
      }
      write(path, ...rest);
    });

    changeMarks(host, ["F-1"]);

    expect(host.shared("public/leaving")).toBe(`F-1 ${now}\nF-2 ${now}\n`);
  });

  it("leave no files once they have expired", async () => {
    changeMarks(host, ["F-1"]);
    await host.clock.pass(host.periods.LEAVING_SEC);

    changeMarks(host, []);

    expect([host.files.list(`${host.paths.routes}/marks`), host.shared("public/leaving")]).toEqual([
      [],
      "\n",
    ]);
  });
});
