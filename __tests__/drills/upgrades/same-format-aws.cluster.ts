// On AWS, live machines keep the files of 0.6.0 until they are renewed.
import { describeCluster, lab } from "../harness";
import { DESTROY } from "./old-shop";
import { deployNotes, prepare, SAME_FORMAT, startNotes, upgradeDrills } from "./same-format";

const CLUSTER = `
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
const cluster = new MesosCluster(stack, "Mesos", {
  ...common,
  network: new Network(stack, "Network", { networkName: "notes" }),
  keyName: "rehearsal",
  ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  adminCidrs: ["203.0.113.7/32"],
  masterCount: 1,
  agentCount: 1,
});
cluster.addScalingGroup("Burst", { agentType: "t3.medium", minCount: 1, maxCount: 2 });`;

describeCluster(
  {
    name: "same-format-aws",
    masters: 1,
    agents: 2,
    machines: lab({ onlyContainers: true, prepare }),
    prefersRealPrograms: true,
    start: (place, options) => startNotes(place, options, CLUSTER),
    deploy: { title: `${SAME_FORMAT} stores rows on AWS, and backs them up`, play: deployNotes },
    destroy: DESTROY,
  },
  (drill) => drill.each(upgradeDrills("node-aws")),
);
