import { Watcher } from "../../../machines/launcher/daemon/watcher";
import { RESTART_LABEL } from "../../../machines/runtime/model/definition";
import { hasSameLists, type View } from "../../../machines/runtime/model/view";
import { frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const WEB = "web-1-20261224020000";

describe("while Mesos gives the same answer", () => {
  let host: TestHost;
  let views: View[];
  const nextView = async (): Promise<View> => {
    await host.clock.pass(host.periods.VIEW_SEC);
    return views.at(-1) as View;
  };

  async function watch(task = taskJson(WEB)): Promise<View> {
    host = new TestHost();
    host.state = masterState([frameworkJson("F-1", task)]);
    views = [];
    const watcher: Watcher = new Watcher(host, () => views.push(watcher.view));
    void watcher.refresh();
    await host.clock.pass(1);
    return watcher.view;
  }

  it("each view is new, and has the lists of the last one", async () => {
    const [first, second] = [await watch(), await nextView()];

    expect(second.askedAt - first.askedAt).toBeCloseTo(host.periods.VIEW_SEC);
    expect(hasSameLists(first, second)).toBe(true);
  });

  it("the next view shows a change", async () => {
    const before = (await watch(), await nextView());
    host.state = masterState([frameworkJson("F-1", taskJson(WEB, { healthy: false }))]);
    const after = await nextView();

    expect([hasSameLists(before, after), after.tasks[0]?.isHealthy]).toEqual([false, false]);
  });

  it("a task without a status has the time of each view", async () => {
    await watch({ ...taskJson(WEB, { state: "TASK_STAGING" }), statuses: [] });
    const { tasks, askedAt } = await nextView();

    expect(tasks[0]?.since).toBe(askedAt);
  });

  it("the end of a shutdown still counts as a change", async () => {
    await watch(taskJson(WEB, { labels: { [RESTART_LABEL]: "always" } }));
    const executors = [{ id: WEB, tasks: [taskJson(WEB)] }];
    host.mesos.agentState = async () => ({ id: "A-1", frameworks: [{ id: "F-1", executors }] });
    host.state = masterState();
    const stopping = await nextView();
    host.mesos.agentState = async () => ({ id: "A-1" });
    const ended = await nextView();

    expect([stopping.stopping?.length, ended.stopping]).toEqual([1, undefined]);
    expect(hasSameLists(stopping, ended)).toBe(false);
  });
});
