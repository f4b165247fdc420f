import {
  AGENT_OF_THREE,
  expectRecordedOrphan,
  expectRecordedSurvivor,
} from "../../mesos/conformance/replays";
import {
  agentFlags,
  commandLine,
  get,
  masterFlags,
  SECRETS,
  startZooKeeper,
  stateBecomes,
  writeSecrets,
} from "./machines/cluster";
import { programsFolder } from "./machines/prepare";
import { TestLab } from "./machines/test-lab";
import { comesTrue, type TestMachine, type TestProgram } from "./machines/test-machine";

/** Names in this test, and their words in a comparison with the recordings. */
const NAMES = { orphan: "ORPHAN", keep: "KEEP", test: "CLUSTER" };

describe("three masters and an agent", () => {
  let lab: TestLab;
  let masters: TestMachine[];
  let agent: TestMachine;
  let agentProgram: TestProgram;
  let launch: TestProgram;
  const programs = new Map<TestMachine, TestProgram>();

  const startMaster = (machine: TestMachine) =>
    programs.set(machine, machine.start("mesos-master", commandLine(masterFlags(machine, 2))));
  const startAgent = () => {
    const flags = { ...agentFlags(agent, masters), resources: AGENT_OF_THREE, attributes: undefined };
    agentProgram = agent.start("mesos-agent", commandLine(flags));
  };
  /** Runs a task on loopback, as it was recorded. */
  const execute = (name: string, command: string) => {
    const flags = {
      master: "file:///etc/test/zk-url",
      principal: "launcher",
      secret: "file:///etc/test/launcher-secret",
      checkpoint: true,
      name,
      command,
      resources: "cpus:0.1;mem:32",
    } as const;
    const args = [...commandLine(flags), "--no-partition_aware"];
    const env = { LIBPROCESS_IP: "127.0.0.1" };
    return launcher().start("bash", ["-c", 'exec mesos-execute "$@" 2>&1', "mesos-execute", ...args], env);
  };
  const isKept = {
    connected: true,
    recovered: false,
    tasks: [expect.objectContaining({ state: "TASK_RUNNING" })],
  };
  /** A leader that is new hears of tasks from their agents, and of frameworks from themselves. */
  const isBack: Parameters<typeof stateBecomes>[2] = ({ frameworks: [first] }) =>
    first?.connected === true && first.tasks.length > 0;
  const running = (command = "sleep 4242") => agent.shell(`pgrep --full '^${command}'`);

  beforeAll(async () => {
    lab = await TestLab.open(programsFolder());
    masters = await Promise.all([lab.boot(), lab.boot(), lab.boot()]);
    agent = await lab.boot();
    await Promise.all([...masters, agent].map((machine) => writeSecrets(machine, masters)));
    await agent.shell("mkdir -p /etc/test/cni /opt/cni/bin");
    await startZooKeeper(masters);
    for (const machine of masters) startMaster(machine);
    // an agent that comes first would leave their place in ZooKeeper open to all
    await comesTrue(
      async () => {
        // A master exits if ZooKeeper answers too late, as on a busy machine. On a node, systemd starts it again.
        for (const [machine, { child }] of programs) if (child.exitCode !== null) startMaster(machine);
        return (await get(agent, `${launcher().address}:5050/state`, "operator")).status === 200;
      },
      () => `a leader, got ${[...programs.values()].map(({ output }) => output.slice(-1000)).join("\n")}`,
    );
    startAgent();
  });
  afterAll(() => lab.close());

  const launcher = () => masters[0] as TestMachine;
  const seen = (isRight: Parameters<typeof stateBecomes>[2]) => stateBecomes(agent, launcher(), isRight);

  it("elect a leader, with whom the agent registers", async () => {
    const { slaves, leader_info: leader } = await seen(({ slaves: all }) => all.some(({ active }) => active));
    expect(slaves).toMatchObject([{ hostname: agent.address }]);
    expect(masters.map(({ address }) => address)).toContain(leader.hostname);
  });

  it("let only masters change their data in ZooKeeper, and everybody read it", async () => {
    const acl = await launcher().shell(
      `/usr/share/zookeeper/bin/zkCli.sh -server ${launcher().address}:2181 getAcl /mesos 2>/dev/null | tail -n 4`,
    );
    expect(acl.replace(/\s+/g, " ")).toMatch(/'world,'anyone : r 'digest,'mesos:\S+ : cdrwa/);
  });

  it("run a task of mesos-execute, which names itself", async () => {
    launch = execute("keep", "sleep 4242");
    await launch.says("Received status update TASK_RUNNING for task 'keep'");
    expect((await seen(() => true)).frameworks).toMatchObject([{ ...isKept, principal: "launcher" }]);
  });

  it("keep it when the agent's process is killed and started again", async () => {
    // As in Mesos, a task is TASK_RUNNING before its shell has started the command.
    await comesTrue(
      async () => (await running()) !== "",
      () => "the task's process",
    );
    const before = await running();
    await agentProgram.stop();
    await seen(({ slaves }) => slaves.every(({ active }) => !active));
    startAgent();
    const { frameworks } = await seen(({ slaves }) => slaves.every(({ active }) => active));
    expect(frameworks).toMatchObject([isKept]);
    expect(await running()).toBe(before);
  });

  it("keep it when the leader is killed, and agents and mesos-execute find the next one", async () => {
    const before = await seen(() => true);
    const leader = masters.find(({ address }) => address === before.leader_info.hostname) as TestMachine;
    const other = masters.find((machine) => machine !== leader) as TestMachine;
    await programs.get(leader)?.stop();
    const after = await stateBecomes(agent, other, isBack);
    expect(after.leader_info.hostname).not.toBe(leader.address);
    expect(after.frameworks).toMatchObject([{ ...isKept, id: before.frameworks[0]?.id }]);
    await launch.says(/(Subscribed with ID [^]*){2}\n$/);
    expectRecordedSurvivor(launch.output, "keep");
    startMaster(leader);
  });

  it("wait for an agent that the last leader knew, and say nothing of its task until it is back", async () => {
    const before = await seen(({ slaves }) => slaves.length === 1);
    const leader = masters.find(({ address }) => address === before.leader_info.hostname) as TestMachine;
    const other = masters.find((machine) => machine !== leader) as TestMachine;
    await agentProgram.stop();
    await programs.get(leader)?.stop();
    const after = await stateBecomes(
      agent,
      other,
      ({ leader_info: next }) => next.hostname !== leader.address,
    );
    expect(after.recovered_slaves).toMatchObject([{ id: before.slaves[0]?.id }]);
    expect(after.slaves).toEqual([]);
    startAgent();
    const back = await stateBecomes(agent, other, isBack);
    expect(back.recovered_slaves).toEqual([]);
    expect(back.slaves).toMatchObject([{ id: before.slaves[0]?.id }]);
    expect(back.frameworks).toMatchObject([{ ...isKept, id: before.frameworks[0]?.id }]);
    startMaster(leader);
  });

  it("keep a task whose mesos-execute dies with the leader, until it is torn down", async () => {
    const command = "sleep 4243";
    const orphan = execute("orphan", command);
    await orphan.says("Received status update TASK_RUNNING for task 'orphan'");
    const before = await seen(({ frameworks }) => frameworks.length === 2);
    const id = before.frameworks.find(({ tasks }) => tasks[0]?.id === "orphan")?.id;
    const leader = masters.find(({ address }) => address === before.leader_info.hostname) as TestMachine;
    const others = masters.filter((machine) => machine !== leader);
    await programs.get(leader)?.stop();
    await orphan.stop();

    const after = await stateBecomes(
      agent,
      others[0] as TestMachine,
      ({ frameworks }) =>
        frameworks.length === 2 &&
        // a new leader offers what is free, until mesos-execute has declined it
        frameworks.every(({ tasks, offers }) => tasks.length === 1 && offers.length === 0) &&
        frameworks.some(({ connected }) => connected),
    );

    // there, nobody had to log in
    const state = JSON.parse(
      JSON.stringify(after, (key, value: unknown) => (key === "principal" ? undefined : value)),
    ) as unknown;
    expectRecordedOrphan({ state, frameworks: after.frameworks.map((one) => one.id), names: NAMES });
    const tearDownAt = (address: string) =>
      agent.shell(
        `curl --silent --user launcher:${SECRETS.launcher} --data frameworkId=${id} --write-out '%{http_code}' ` +
          `http://${address}:5050/teardown`,
      );
    const next = after.leader_info.hostname;
    const follower = others.find(({ address }) => address !== next) as TestMachine;
    expect(await tearDownAt(follower.address)).toBe("307");
    expect(await tearDownAt(next)).toBe("200");
    await comesTrue(
      async () => (await running(command)) === "",
      () => "the orphan's end",
    );
    expect(await running()).not.toBe("");
    startMaster(leader);
  });

  it("end it when mesos-execute exits", async () => {
    await launch.stop("SIGTERM");
    await seen(({ frameworks }) => frameworks.length === 0);
    await comesTrue(
      async () => (await running()) === "",
      () => "the task's end",
    );
  });
});
