// Plants faults, to prove that the checks of the other drills notice them.
import { eventually } from "../../../simulation/aws/account/eventually";
import { LAUNCHER } from "../../simulation/rehearsal/shipped-launcher";
import { describeCluster, type Drill } from "../harness";
import { stayUp } from "./definition";
import { service } from "./service";
import type { StayUpCluster } from "./stay-up-cluster";

const WEB = service("web");
const TWICE = /^web-1 lives as web-1-\d+ .* and web-1-\d+ /;

const DUPLICATE: Drill<StayUpCluster> = {
  name: "planted-duplicate",
  title: "a duplicate replica that is started by hand is detected, and the launcher ends one of the two",
  lasting: true,
  play: async (cluster) => {
    await cluster.mustDeploy(WEB);
    const [master] = cluster.nodes.masters as [string];

    const byHand = `mesos-execute --master=${master}:5050 --task=file://$(ls ${LAUNCHER}/tasks/web-1-*.json)`;
    // It exits when the launcher has taken its framework over, or has ended it.
    await cluster.nodes.bash(master, byHand);
    await cluster.converges();

    expect(cluster.violations).toEqual([expect.stringMatching(TWICE)]);
  },
};

const HASTE: Drill<StayUpCluster> = {
  name: "planted-haste",
  title: "launchers that do not wait for the agents of a new leader start a second replica",
  masters: 3,
  lasting: true,
  play: async (cluster) => {
    await cluster.mustDeploy(WEB);

    const { agent } = await cluster.task("web");
    await cluster.nodes.cutPower(cluster.nodes.leader as string);
    await eventually(() => cluster.nodes.leader !== undefined, 60_000);
    const { leader, recovered } = cluster.nodes.state;
    for (const { agent: other } of recovered.filter((each) => each.agent.id !== agent))
      cluster.nodes.cluster.happen({ kind: "agentBack", agent: other.id, leader: leader?.id ?? "" });
    await eventually(() => cluster.violations.length > 0, 60_000);

    expect(cluster.violations).toEqual([expect.stringMatching(TWICE)]);
  },
};

const LEFTOVER: Drill<StayUpCluster> = {
  name: "planted-leftover",
  title: "a definition that is left over is reported",
  lasting: true,
  play: async (cluster) => {
    await cluster.mustDeploy(WEB);
    const [master] = cluster.nodes.masters as [string];
    cluster.nodes.write(master, `${LAUNCHER}/tasks/gone-1-20200101000000.json`, "{}");

    expect(cluster.differences()).toEqual([`definition of gone-1-20200101000000 is left on ${master}`]);
  },
};

const usual = stayUp("stay-up-planted", 1);
describeCluster({ ...usual, check: undefined }, (drill) => drill.each([DUPLICATE, LEFTOVER]));

const hasty = stayUp("stay-up-hasty", 3, { periods: { SETTLE_SEC: 0 }, reregisterSec: 60 });
describeCluster({ ...hasty, check: undefined }, (drill) => drill.each([HASTE]));
