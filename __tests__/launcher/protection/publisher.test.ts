import { rulesFolder } from "../../../launcher/protection/file-publisher";
import { RunningLauncher } from "../daemon/running-launcher";
import { masterState } from "../support/mesos-state";

let host: RunningLauncher;

const index = () => host.files.read(`${rulesFolder(host.paths)}/index`);

beforeEach(async () => {
  host = new RunningLauncher();
  host.state = masterState();
  host.files.put(`${host.paths.tasks}/db.amendment`, JSON.stringify({ policy: { mode: "enforce" } }));
  await host.start(0.5);
});

describe("the index of the rules", () => {
  it("gets a new stamp every second, also between two views", async () => {
    const indexes = new Set([index()]);
    for (let second = 0; second < 9; second++) {
      await host.pass(1);
      indexes.add(index());
    }

    expect(indexes.size).toBe(10);
  });

  it("is not published while no master leads", async () => {
    expect(index()).toBeDefined();

    host.state = undefined;
    await host.pass(host.periods.VIEW_SEC + 2);

    expect(index()).toBeUndefined();
  });
});
