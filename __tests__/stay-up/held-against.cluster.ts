import { eventually } from "../../tools/simulation/aws/account/eventually";
import { LAUNCHER } from "../tools/simulation/rehearsal/shipped-launcher";
import { service } from "./service";
import { type Changes, StayUpCluster } from "./stay-up-cluster";

const WEB = service("web");

describe("the checks of services detect real faults:", () => {
  let cluster: StayUpCluster;
  const boot = async (masters: number, changes?: Changes) => {
    cluster = await StayUpCluster.boot(masters, changes);
    await cluster.mustDeploy(WEB);
  };
  afterEach(() => cluster.close());
  const twice = /^web-1 lives as web-1-\d+ .* and web-1-\d+ /;

  it("a duplicate replica that is started by hand is detected, and the launcher ends one of the two", async () => {
    await boot(1);
    const [master] = cluster.nodes.masters as [string];

    const byHand = `mesos-execute --master=${master}:5050 --task=file://$(ls ${LAUNCHER}/tasks/web-1-*.json)`;
    // It exits when the launcher has taken its framework over, or has ended it.
    await cluster.nodes.bash(master, byHand);
    await cluster.converges();

    expect(cluster.violations).toEqual([expect.stringMatching(twice)]);
  });

  it("launchers that do not wait for the agents of a new leader start a second replica", async () => {
    await boot(3, { periods: { SETTLE_SEC: 0 }, reregisterSec: 60 });

    const { agent } = await cluster.task("web");
    await cluster.nodes.cutPower(cluster.nodes.leader as string);
    await eventually(() => cluster.nodes.leader !== undefined, 60_000);
    const { leader, recovered } = cluster.nodes.state;
    for (const { agent: other } of recovered.filter((each) => each.agent.id !== agent))
      cluster.nodes.cluster.happen({ kind: "agentBack", agent: other.id, leader: leader?.id ?? "" });
    await eventually(() => cluster.violations.length > 0, 60_000);

    expect(cluster.violations).toEqual([expect.stringMatching(twice)]);
  });

  it("a definition that is left over is reported", async () => {
    await boot(1);
    const [master] = cluster.nodes.masters as [string];
    cluster.nodes.write(master, `${LAUNCHER}/tasks/gone-1-20200101000000.json`, "{}");

    expect(cluster.differences()).toEqual([`definition of gone-1-20200101000000 is left on ${master}`]);
  });
});
