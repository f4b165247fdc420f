import { MASTERS, type ProtectedAgent, SECRET_FILE, STATE } from "../protection/protected-agent";
import { FedCluster } from "./fed-cluster";

let cluster: FedCluster;
let agent: ProtectedAgent;

const followed = () => agent.logged.at(-1)?.replace("following the launcher of ", "");

beforeEach(() => {
  cluster = new FedCluster();
  agent = cluster.agents[0] as ProtectedAgent;
  cluster.declare("db", { mode: "enforce" });
  cluster.add("db", agent);
});

describe("an agent that follows the feed", () => {
  beforeEach(async () => {
    cluster.leader = "10.0.0.2";
    cluster.startAll();
    await cluster.clock.pass(5);
  });

  it("follows a standby only while the leader has no launcher", async () => {
    expect(followed()).toBe("10.0.0.2");
    cluster.kill("10.0.0.2");
    await cluster.clock.pass(1);
    expect(followed()).toMatch(/^10\.0\.0\.[13]$/);

    cluster.startAll();
    await cluster.clock.pass(7);

    expect(followed()).toBe("10.0.0.2");
  });

  it("finds the next leader when its own stops answering", async () => {
    cluster.network.delaysOf = ({ server }) => (server === "10.0.0.2" ? [] : [0.001]);
    cluster.leader = "10.0.0.1";
    await cluster.clock.pass(11);

    expect(followed()).toBe("10.0.0.1");
  });

  it("gets only the row that has changed, and no table again from a new leader", async () => {
    for (let count = 0; count < 100; count++) cluster.add("other", agent);
    await cluster.clock.pass(5);
    const sizes: number[] = [];
    cluster.network.delaysOf = (_, frame) => (sizes.push(frame.length), [0.001]);

    const { id } = cluster.add("db", agent);
    await cluster.clock.pass(5);
    cluster.leader = "10.0.0.3";
    await cluster.clock.pass(10);

    expect([agent.mayStart(id), followed()]).toEqual([true, "10.0.0.3"]);
    expect(Math.max(...sizes)).toBeLessThan(300);
  });

  it("sends nothing at rest", async () => {
    let sent = 0;
    cluster.network.delaysOf = ({ isServer }) => ((sent += Number(isServer)), [0.001]);
    await cluster.clock.pass(120);

    expect(sent).toBe(0);
  });

  it("gets nothing with another secret", async () => {
    agent.files.put(SECRET_FILE, "other");
    cluster.restart(agent.address);
    const { id } = cluster.add("db", agent);
    await cluster.clock.pass(10);

    expect(agent.mayStart(id)).toBe(false);
  });

  it("still has the tables after a restart without any master", async () => {
    const rules = agent.kernel.get("1");
    for (const master of MASTERS) cluster.kill(master);
    agent.kernel.clear();

    cluster.restart(agent.address);
    await cluster.clock.pass(1);

    expect([...agent.kernel.values()]).toEqual([rules]);
  });

  it("holds a task back while its rules fail, and says why once", async () => {
    agent.nftFails = () => true;
    const { id } = cluster.add("db", agent);
    await cluster.clock.pass(30);
    expect(agent.mayStart(id)).toBe(false);
    expect(agent.logged.filter((line) => line.includes("cannot"))).toEqual([
      "cannot load the rules of db: no memory",
    ]);

    agent.nftFails = () => false;
    await cluster.clock.pass(11);

    expect(agent.mayStart(id)).toBe(true);
  });

  it("stops holding back open tasks 90 seconds after the last launcher has gone", async () => {
    for (const master of MASTERS) cluster.kill(master);
    await cluster.clock.pass(75);
    expect(agent.files.exists(`${STATE}/follows`)).toBe(true);

    await cluster.clock.pass(20);

    expect(agent.files.exists(`${STATE}/follows`)).toBe(false);
  });
});
