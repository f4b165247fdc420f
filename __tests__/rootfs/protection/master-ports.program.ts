import {
  AGENT,
  KernelAgent,
  OTHER_AGENT as OTHER_MASTER,
  OWNERS_MACHINE,
} from "../../../development/kernel-agent/kernel-agent";
import { EXECUTE_ADDRESS, FEED_PORT, MASTER_PORTS } from "../../../lib/contracts/ports";

/** The feed of the test has its port already. */
const PORTS = MASTER_PORTS.filter((port) => port !== FEED_PORT);
const at = (...addresses: string[]) =>
  addresses.flatMap((address) => PORTS.map((port) => `${address}:${port}`));

const FROM_WEAVE = [...at(AGENT, "10.32.0.1", OTHER_MASTER, "fe80::1%eth0"), `${OTHER_MASTER}:${FEED_PORT}`];
const FROM_MACHINE = [
  ...at(
    AGENT,
    "10.32.0.1",
    OTHER_MASTER,
    "127.0.0.1",
    "127.9.9.9",
    "0.0.0.0",
    "::1",
    "::ffff:127.0.0.1",
    "fe80::1%weave",
  ),
  ...[`127.0.0.2:${FEED_PORT}`, `${EXECUTE_ADDRESS}:40000`, "127.0.0.1:6784"],
];
/** Other ports of the machine, and the same ports of a task and of a machine outside the cluster. */
const OTHERS = [`${AGENT}:53`, `${AGENT}:5051`, "10.32.0.9:2181", ...at(OWNERS_MACHINE)];

describe("the masters' ports", () => {
  let agent: KernelAgent;

  beforeAll(async () => {
    agent = new KernelAgent();
    await agent.start();
    await Promise.all([
      agent.run(undefined, "ip address add fe80::1/64 dev weave nodad"),
      agent.listen(undefined, [53, 5051, 6784, 40000, ...PORTS]),
      agent.listen("outside", [...MASTER_PORTS]),
      agent.add("open", "10.32.0.2", [8080]),
      agent.add("trusted", "10.32.0.3", [8080]),
      agent.add("zoo", "10.32.0.9", [2181]),
      agent.add("plain", AGENT, [31001], { hostPorts: [31001] }),
    ]);
    await agent.publish({ trusted: { mode: "enforce", access: ["machines"] } });
  });
  afterAll(() => agent.stop());

  /** Loads the rules as a node with these settings does. */
  function loadRules(settings: string): Promise<string> {
    const script = `nft delete table inet cdktf_mesos_masters 2>/dev/null || true
      echo "$1" >/run/node.env
      mount --bind /run/node.env /etc/cdktf-mesos/node.env
      /opt/cdktf-mesos/bin/prepare-agent --rules`;
    return agent.run(
      undefined,
      script,
      `MASTERS="${AGENT} ${OTHER_MASTER}" WEAVE_RANGE=10.32.0.0/12 ${settings}`,
    );
  }

  it("stay open to unprotected tasks if no master runs tasks", async () => {
    await loadRules("NODE_ROLE=agent");

    expect(await agent.reached("open", FROM_WEAVE)).toEqual(FROM_WEAVE);
    expect(await agent.reached("plain", FROM_MACHINE)).toEqual(FROM_MACHINE);
  });

  it.each(['NODE_ROLE="master agent"', "NODE_ROLE=agent MASTERS_RUN_TASKS=true"])(
    "are closed to all tasks, but not to the machine, with %s",
    async (settings) => {
      await loadRules(settings);
      const ofMachine = FROM_MACHINE.filter((target) => !target.startsWith("10.32.0.1:"));

      for (const task of ["open", "trusted"])
        expect(await agent.reached(task, [...FROM_WEAVE, ...OTHERS])).toEqual(OTHERS);
      expect(await agent.reached("plain", [...FROM_MACHINE, ...OTHERS])).toEqual(OTHERS);
      expect(await agent.reached(undefined, ofMachine)).toEqual(ofMachine);
    },
  );
});
