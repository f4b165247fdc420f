import { join } from "node:path";

import { Sandbox } from "./sandbox";

const ADDRESS = "10.0.16.5";

describe("drain-agent", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    sandbox.write("launcher/etc/periods", "ANSWER_SEC=0\nDRAIN_SEC=1\nGRACE_SEC=7\n");
  });

  afterEach(() => sandbox.remove());

  const drain = (...args: string[]) => sandbox.run(join(root, "bin/drain-agent"), args);
  const calls = () =>
    sandbox
      .calls("curl")
      .filter((call) => call.at(-1)?.endsWith("/api/v1"))
      .map((call) => JSON.parse(call[call.indexOf("--data") + 1] ?? "") as { type: string })
      .filter(({ type }) => type !== "GET_TASKS");

  /**
   * Has the leading master know agents until one of these calls is made, and refuse others.
   *
   * @param ends a regular expression
   */
  function knows({ slaves = [], recovered = [] }: { slaves?: object[]; recovered?: object[] }, ends: string) {
    const all = sandbox.write("slaves.json", JSON.stringify({ slaves, recovered_slaves: recovered }));
    const gone = sandbox.path("gone");
    sandbox.command(
      "curl",
      `case "$*" in
        */slaves) if [[ -e '${gone}' ]]; then echo '{"slaves":[]}'; else cat '${all}'; fi ;;
        */api/v1) [[ $* =~ ${ends} ]] && touch '${gone}' || [[ $* == *DRAIN_AGENT* && $* != *refused* ]] ;;
        *) exit 22 ;;
      esac`,
    );
  }

  const drainCall = (value: string) => ({
    type: "DRAIN_AGENT",
    drain_agent: { agent_id: { value }, max_grace_period: { seconds: 7 }, mark_gone: true },
  });
  const goneCall = (value: string) => ({ type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id: { value } } });

  it("has Mesos empty the agent at the address, and waits until it is gone", async () => {
    knows(
      {
        slaves: [
          { id: "S0", hostname: ADDRESS },
          { id: "S1", hostname: "10.0.16.55" },
        ],
      },
      "DRAIN_AGENT",
    );

    expect(await drain(ADDRESS)).toEqual({
      code: 0,
      stdout: "",
      stderr: `drain-agent: moving the tasks of ${ADDRESS} to other agents\n`,
    });
    expect(calls()).toEqual([drainCall("S0")]);
  });

  it("gives only copies that are kept apart a successor, if the masters do not let it keep others off the agent", async () => {
    sandbox.write("launcher/etc/periods", "ANSWER_SEC=0\nDRAIN_SEC=1\nGRACE_SEC=7\nSUCCESSOR_SEC=0\n");
    const labels = Object.entries({ update: "START_FIRST", definition: "hash" }).map(([key, value]) => ({
      key: `cdktf-mesos:${key}`,
      value,
    }));
    const frameworks = Object.entries({ apart: { spread: "[7-7]" }, plain: {} }).map(([name, resources]) => ({
      ...{ id: `F-${name}`, connected: true },
      tasks: [
        { id: `${name}-1-20260101000000`, name, slave_id: "S0", state: "TASK_RUNNING", labels, resources },
      ],
    }));
    const slaves = ["S0", "S1"].map((id) => ({ id, active: true, resources: {}, used_resources: {} }));
    const state = { leader: "master@10.0.0.4:5050", slaves, frameworks };
    knows({ slaves: [{ id: "S0", hostname: ADDRESS }] }, "DRAIN_AGENT");
    const others = sandbox.read("bin/curl").split("\n").slice(2).join("\n");
    sandbox.command(
      "curl",
      `case "$*" in
        */state) exec cat '${sandbox.write("state.json", JSON.stringify(state))}' ;;
        */scheduler) exec echo '{"type":"SUBSCRIBED"}' ;;
      esac\n${others}`,
    );

    const { code, stderr } = await drain(ADDRESS);

    expect([code, ...stderr.split("\n").slice(1)]).toEqual([
      0,
      "drain-agent: apart-1 goes on until its successor is healthy",
      expect.stringMatching(/^drain-agent: no healthy successor after \d+s: apart-1$/),
      "",
    ]);
    expect(calls().map(({ type }) => type)).toEqual(["DEACTIVATE_AGENT", "DRAIN_AGENT"]);
  });

  it("asks again once no task is left: Mesos does not notice that by itself", async () => {
    const slaves = sandbox.write(
      "slaves.json",
      JSON.stringify({ slaves: [{ id: "S0", hostname: ADDRESS }] }),
    );
    const task = (agent: string) => ({ agent_id: { value: agent }, framework_id: { value: "F-1" } });
    const left = sandbox.write("left", JSON.stringify({ get_tasks: { tasks: [task("S0"), task("S1")] } }));
    const none = sandbox.write("none", JSON.stringify({ get_tasks: { tasks: [task("S1")] } }));
    const [asked, looked, gone] = ["asked", "looked", "gone"].map((name) => sandbox.path(name));
    sandbox.write("launcher/etc/periods", "DRAIN_SEC=30\nGRACE_SEC=7\n");
    sandbox.command(
      "curl",
      `case "$*" in
        */slaves) if [[ -e '${gone}' ]]; then echo '{"slaves":[]}'; else cat '${slaves}'; fi ;;
        *GET_TASKS*) if [[ -e '${looked}' ]]; then cat '${none}'; else touch '${looked}' && cat '${left}'; fi ;;
        *DRAIN_AGENT*) if [[ -e '${asked}' ]]; then touch '${gone}'; else touch '${asked}'; fi ;;
        *) exit 22 ;;
      esac`,
    );

    expect(await drain(ADDRESS)).toMatchObject({ code: 0 });
    expect(calls()).toEqual([drainCall("S0"), drainCall("S0")]);
  });

  it("ends a framework that has lost its mesos-execute once its task has ended: nobody acknowledges that", async () => {
    const lost = (framework: string, agent: string) => ({
      ...{ id: framework, connected: false, recovered: true },
      tasks: [
        {
          ...{ id: `${framework}-1-20260101000000`, slave_id: agent, state: "TASK_RUNNING" },
          statuses: [{ state: "TASK_RUNNING", timestamp: 10 }],
        },
      ],
    });
    const slaves = ["S0", "S1"].map((id) => ({
      ...{ id, hostname: id === "S0" ? ADDRESS : "10.0.16.55", pid: `slave(1)@${id}:5051` },
      ...{ active: id === "S1", deactivated: id === "S0" },
    }));
    const frameworks = [lost("here", "S0"), lost("elsewhere", "S1")];
    const state = { leader: "master@10.0.0.4:5050", slaves, frameworks };
    const ended = frameworks.map(({ id, tasks }) => {
      const [task] = tasks.map((one) => ({ ...one, state: "TASK_KILLED", statuses: [{ timestamp: 20 }] }));
      return { id, executors: [{ completed_tasks: [task] }] };
    });
    const left = frameworks.flatMap(({ id, tasks }) =>
      tasks.map(({ slave_id }) => ({ agent_id: { value: slave_id }, framework_id: { value: id } })),
    );
    const [master, agent, tasks] = [state, { frameworks: ended }, { get_tasks: { tasks: left } }].map(
      (answer, index) => sandbox.write(`answer-${index}`, JSON.stringify(answer)),
    );
    const [tornDown, gone] = ["torn-down", "gone"].map((name) => sandbox.path(name));
    sandbox.write("launcher/etc/periods", "DRAIN_SEC=30\nGRACE_SEC=7\n");
    sandbox.command(
      "curl",
      `case "$*" in
        *:5051/state) cat '${agent}' ;;
        */state) cat '${master}' ;;
        */slaves) if [[ -e '${gone}' ]]; then echo '{"slaves":[]}'; else cat '${master}'; fi ;;
        */teardown) touch '${tornDown}' ;;
        *GET_TASKS*) if [[ -e '${tornDown}' ]]; then echo '{}'; else cat '${tasks}'; fi ;;
        *DRAIN_AGENT*) if [[ -e '${tornDown}' ]]; then touch '${gone}'; fi ;;
        *) exit 22 ;;
      esac`,
    );

    expect(await drain(ADDRESS)).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining("giving up") as string,
    });
    expect(calls()).toEqual([drainCall("S0"), drainCall("S0")]);
    const teardowns = sandbox.calls("curl").filter((call) => call.at(-1)?.endsWith("/teardown"));
    expect(teardowns.map((call) => call[call.indexOf("--data") + 1])).toEqual(["frameworkId=here"]);
  });

  it("asks again when a busy master answers too late", async () => {
    knows({ slaves: [{ id: "S0", hostname: ADDRESS }] }, "DRAIN_AGENT");
    const answer = sandbox.read("bin/curl").split("\n").slice(2).join("\n");
    const late = sandbox.path("late");
    sandbox.write("launcher/etc/periods", "GRACE_SEC=7\n");
    sandbox.command(
      "curl",
      `if [[ $* == *DRAIN_AGENT* && ! -e '${late}' ]]; then touch '${late}' && exit 28; fi\n${answer}`,
    );

    expect(await drain(ADDRESS)).toMatchObject({
      code: 0,
      stderr: `drain-agent: moving the tasks of ${ADDRESS} to other agents\n`,
    });
    expect(calls()).toEqual([drainCall("S0"), drainCall("S0")]);
  });

  it("gives up an agent that does not get empty in time", async () => {
    knows({ slaves: [{ id: "S0", hostname: ADDRESS }] }, "MARK_AGENT_GONE");

    expect(await drain(ADDRESS)).toEqual({
      code: 0,
      stdout: "",
      stderr: [
        `drain-agent: moving the tasks of ${ADDRESS} to other agents\n`,
        `drain-agent: ${ADDRESS} is not empty after 1s\n`,
        `drain-agent: giving up ${ADDRESS} with what is left on it\n`,
      ].join(""),
    });
    expect(calls()).toEqual([drainCall("S0"), goneCall("S0")]);
  });

  it("gives up an agent that Mesos does not drain, also one that a new leader waits for", async () => {
    knows({ recovered: [{ id: "refused", hostname: ADDRESS }] }, "MARK_AGENT_GONE");

    expect(await drain(ADDRESS)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(`the leading master does not drain ${ADDRESS}\n`) as string,
    });
    expect(calls()).toEqual([drainCall("refused"), goneCall("refused")]);
  });

  it("empties each agent at the address: one may have come back under another id", async () => {
    const slaves = ["S0", "S1"].map((id) => ({ id, hostname: ADDRESS }));
    knows({ slaves }, "DRAIN_AGENT");

    expect(await drain(ADDRESS)).toMatchObject({ code: 0 });
    expect(calls()).toEqual([drainCall("S0"), drainCall("S1")]);
  });

  it("fails when Mesos does not give the agent up", async () => {
    knows({ slaves: [{ id: "refused", hostname: ADDRESS }] }, "NOTHING");

    expect(await drain(ADDRESS)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        `drain-agent: the leading master does not give up ${ADDRESS}\n`,
      ) as string,
    });
  });

  it("is done when no agent is known at the address: another master has done it", async () => {
    knows({ slaves: [{ id: "S1", hostname: "10.0.16.55" }] }, "DRAIN_AGENT");

    expect(await drain(ADDRESS)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(calls()).toEqual([]);
  });

  it("does not take a master that does not answer for an agent that is gone", async () => {
    knows({ slaves: [{ id: "S0", hostname: ADDRESS }] }, "MARK_AGENT_GONE");
    const answer = sandbox.read("bin/curl").split("\n").slice(2).join("\n");
    sandbox.command(
      "curl",
      `if [[ $* == */slaves ]] && grep -q DRAIN '${sandbox.path("curl.calls")}'; then exit 7; fi\n${answer}`,
    );

    expect(await drain(ADDRESS)).toMatchObject({ code: 0 });
    expect(calls()).toEqual([drainCall("S0"), goneCall("S0")]);
  });

  it("says what it means when no master leads", async () => {
    expect(await drain(ADDRESS)).toEqual({
      code: 1,
      stdout: "",
      stderr: `drain-agent: no master leads; the tasks on ${ADDRESS} start elsewhere once a new leader has noticed that the agent is gone\n`,
    });
  });

  it("says how it is used", async () => {
    expect(await drain()).toMatchObject({ code: 2, stderr: "usage: drain-agent ADDRESS\n" });
  });
});
