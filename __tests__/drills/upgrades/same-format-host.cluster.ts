// One server of 0.6.0 is upgraded and renewed, and then takes a security fix of Node.
import { NODE_JS_FOLDER } from "../../../lib/contracts/file-paths";
import { describeCluster, lab } from "../harness";
import { takeAddresses } from "../hosts/footprint";
import { mustSucceed } from "../lab-cluster";
import { bootHost } from "../one-server/server-stack";
import { DESTROY } from "./old-shop";
import { deployNotes, prepare, SAME_FORMAT, startNotes, takeFix, upgradeDrills } from "./same-format";

const cluster = (host: string) => `
const server = { host: "${host}" };
const ssh = { privateKeyFile: "~/.ssh/id_ed25519", user: "admin" };
const cluster = new HostCluster(stack, "Mesos", { ...common, masters: [server], agents: [server], ssh });`;

describeCluster(
  {
    name: "same-format-host",
    masters: 1,
    agents: 1,
    machines: lab({ onlyContainers: true, prepare }),
    prefersRealPrograms: true,
    start: async (place, options) => {
      const server = await bootHost(place.lab, 1, "master-agent");
      return Object.assign(await startNotes(place, options, cluster(server.host)), { server });
    },
    deploy: {
      title: `${SAME_FORMAT} stores rows on one server, and backs them up`,
      play: async (notes) => {
        await deployNotes(notes);
        await takeAddresses([notes.server]);
      },
    },
    destroy: {
      title: "the cluster is destroyed, and its host has no Node of ours",
      play: async (notes, context) => {
        await DESTROY.play(notes, context);
        await mustSucceed(notes.server.machine, "test", "!", "-e", NODE_JS_FOLDER);
      },
    },
  },
  (drill) => {
    drill.each(upgradeDrills("node-host"));
    drill(
      "node-host-fix",
      "after a renewal, another Node reaches all our services, and no task restarts",
      async (notes) => {
        await notes.cluster.whileTasksGoOn(() => notes.command(["renew"]));
        await takeFix(notes, ["launcher", "certificates", "router-follow", "network", "logs"]);
      },
      { after: ["node-host-upgrade"], lasting: true },
    );
  },
);
