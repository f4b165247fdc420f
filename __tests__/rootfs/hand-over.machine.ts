import { join } from "node:path";
import { Sandbox } from "./sandbox";

const TASK = "web-1-20260101000000";
const SUBSCRIBED = `printf '63\\n{"type":"SUBSCRIBED","subscribed":{"framework_id":{"value":"F-2"}}}'; exec sleep 3`;

describe("hand-over", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    leads("10.0.0.5");
    sandbox.write(`run/${TASK}/output`, "Subscribed with ID F-1\nSubscribed with ID F-2\nSubmitted task\n");
    sandbox.command("systemctl", "echo stopping; exit 1");
    sandbox.command("curl", SUBSCRIBED);
  });
  afterEach(() => sandbox.remove());

  const leads = (address: string) => sandbox.write("run/view", `view 1000 ${address} 500 0\n`);
  const handOver = () => sandbox.run(join(root, "bin/hand-over"), [TASK]);

  /** Calls to the leading master, with their URLs. */
  const calls = () =>
    sandbox.calls("curl").map((call) => ({
      url: call.at(-1),
      ...(JSON.parse(call[call.indexOf("--data") + 1] ?? "") as { subscribe: { framework_info: object } }),
    }));

  it("has Mesos keep the framework of a task without its mesos-execute", async () => {
    expect(await handOver()).toEqual({
      code: 0,
      stdout: "",
      stderr: `hand-over: ${TASK} goes on without this machine\n`,
    });
    const info = {
      ...{ id: { value: "F-2" }, user: "root", name: "task without a mesos-execute", roles: ["*"] },
      ...{ capabilities: [{ type: "MULTI_ROLE" }], checkpoint: true, failover_timeout: 315_360_000 },
    };
    expect(calls()).toEqual([
      {
        url: "10.0.0.5:5050/api/v1/scheduler",
        type: "SUBSCRIBE",
        framework_id: { value: "F-2" },
        subscribe: { suppressed_roles: ["*"], framework_info: info },
      },
    ]);
  });

  it("keeps the name by which mesos-execute has logged in", async () => {
    sandbox.write("secrets/launcher-secret", "secret");
    await handOver();

    expect(calls()[0]?.subscribe.framework_info).toMatchObject({ principal: "launcher" });
  });

  it.each<[string, () => void]>([
    ["a unit is stopped while the machine runs", () => sandbox.command("systemctl", "echo running")],
    ["this master led", () => leads("10.0.0.4")],
    ["nobody leads", () => sandbox.write("run/view", "view 1000\n")],
  ])("does nothing when %s", async (_, happen) => {
    happen();

    expect(await handOver()).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(calls()).toEqual([]);
  });

  it("says so when the leading master refuses", async () => {
    sandbox.command("curl", "exit 22");

    expect(await handOver()).toMatchObject({
      code: 1,
      stderr: `hand-over: the leading master does not take over ${TASK}, which ends and starts again\n`,
    });
  });
});
