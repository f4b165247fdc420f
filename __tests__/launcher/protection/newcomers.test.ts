import type { Launcher } from "../../../machines/launcher/daemon/controller";
import type { View } from "../../../machines/runtime/model/view";
import { Newcomers } from "../../../machines/launcher/protection/newcomers";

const VIEW = {
  leader: { id: "leader", endpoint: "10.0.0.4:5050" },
  tasks: [{ framework: "old", address: "10.32.0.2" }, { framework: "new" }],
} as unknown as View;

const status = { container_status: { network_infos: [{ ip_addresses: [{ ip_address: "10.32.0.3" }] }] } };
const ANSWER = JSON.stringify({
  tasks: [{ id: "web-1-20260101000000", state: "TASK_STARTING", statuses: [status] }],
});

/** Asks for the framework `new`. The test decides when the answer and the next view come. */
function asking() {
  const coming = {} as Record<"answer" | "view", (value: unknown) => void>;
  const read = jest.fn(() => new Promise((done) => (coming.answer = done)));
  const refresh = () => new Promise((done) => (coming.view = done));
  const changed = jest.fn();
  const host = { mesos: { read }, clock: { now: () => 100 } };
  const newcomers = new Newcomers({ host, view: VIEW, refresh } as unknown as Launcher, changed);
  void newcomers.fetchTask("new");
  const addresses = async () => {
    await new Promise(setImmediate);
    return newcomers.addTo(VIEW).tasks.map(({ address }) => address);
  };
  return { coming, read, changed, addresses };
}

describe("a task that starts", () => {
  it("has its address from the leader's answer until the next view", async () => {
    const { coming, read, changed, addresses } = asking();

    coming.answer(ANSWER);
    expect(await addresses()).toEqual(["10.32.0.2", "10.32.0.3"]);
    coming.view(VIEW);

    expect(await addresses()).toEqual(["10.32.0.2", undefined]);
    expect(read).toHaveBeenCalledWith("10.0.0.4:5050", "/tasks?framework_id=new");
    expect(changed).toHaveBeenCalledTimes(2);
  });

  it("is left to the view if that comes first", async () => {
    const { coming, addresses } = asking();

    coming.view(VIEW);
    coming.answer(ANSWER);

    expect(await addresses()).toEqual(["10.32.0.2", undefined]);
  });

  it("is left to the view if the leader does not answer", async () => {
    const { coming, changed, addresses } = asking();

    coming.answer(undefined);

    expect(await addresses()).toEqual(["10.32.0.2", undefined]);
    expect(changed).not.toHaveBeenCalled();
  });
});
