// Hosts with logins of their own, behind a jump host and an HTTP proxy, which change their addresses.
import { DOCKER_HUB } from "../../../simulation/lab/real-programs/task-images";
import { within } from "../../../simulation/lab/within";
import { describeCluster, type Drill, lab } from "../harness";
import { changedSince, takeAddresses } from "../hosts/footprint";
import { mustSucceed } from "../lab-cluster";
import { AUTHORITY, NAMES } from "../routes/declared";
import { weaveReport } from "../weave-report";
import { setAddresses } from "./addresses";
import { Office, type OfficeHost } from "./office";
import { NOTES_IMAGE } from "./program";
import { SERVICE } from "./small-app";

/** The address of a router that forwards a port to each host, from a range for examples. */
const SHARED = "203.0.113.7";

const DRILLS: readonly Drill<Office>[] = [
  {
    name: "http-proxy",
    title:
      "packages, downloads, images and a certificate came through the proxy, nothing else went there, and its password is nowhere",
    async play(office) {
      const { proxy, project, master, agent } = office;
      const variables = await within(300, "the certificate", () => office.notes());
      const outside = [AUTHORITY, NOTES_IMAGE.registry, "packages.lab.internal"];
      // A master may look whether the name of a route points to the cluster, and only a real Mesos pulls the shop's images.
      const asked = proxy.destinations().filter((host) => host !== NAMES.notes && host !== DOCKER_HUB);
      expect(asked).toEqual(outside);
      const places = {
        "the variables of a task": variables,
        "a state": JSON.stringify(["mesos", "sock-shop"].map((stack) => project.state(stack))),
        "the master's journal": await mustSucceed(master.machine, "journalctl", "--no-pager"),
        "the agent's journal": await mustSucceed(agent.machine, "journalctl", "--no-pager"),
      };
      const [place] = Object.entries(places).find(([, text]) => text.includes(proxy.password)) ?? [];
      if (place !== undefined) throw new Error(`the password of the proxy is in ${place}`);
    },
  },
  { name: "jump-host", title: "the commands of `sock-shop` work through the jump host", play: commandsWork },
  {
    name: "agent-moves",
    title:
      "the agent gets another address and name server: it keeps its Weave name, its volume and its tasks",
    lasting: true,
    play: (office) =>
      asSameNode(office, office.agent, async () => {
        const { agent } = office;
        agent.address = "192.168.1.52";
        await office.proxy.closeWebTo(agent.address);
        await setAddresses(agent.machine, [agent.address], "192.168.1.1");
        office.declare({ agents: [{ name: agent.host, host: agent.address, ...agent.login }] });
        await office.cdktf("deploy");
        await mustSucceed(agent.machine, "grep", "-qF", "192.168.1.1", "/etc/cdktf-mesos/facts.env");
      }),
  },
  {
    name: "master-moves",
    title: "the master gets another address, and loses the old one after the deploy: all tasks go on",
    lasting: true,
    play: (office) =>
      asSameNode(office, office.master, async () => {
        const { master } = office;
        master.address = "192.168.1.51";
        await office.proxy.closeWebTo(master.address);
        await setAddresses(master.machine, [master.host, master.address]);
        office.declare({ masters: [{ name: "office-master", host: master.address, ...master.login }] });
        await office.cdktf("deploy");
        await setAddresses(master.machine, [master.address]);
      }),
  },
  {
    name: "shared-address",
    title: "without the jump host, both hosts are reached at one address, each at a port of its own",
    lasting: true,
    play: (office) =>
      asSameNode(office, office.agent, async () => {
        shareAddress(office, 2301);
        await office.cdktf("deploy");
        await commandsWork(office);
      }),
  },
];

describeCluster(
  {
    name: "access",
    masters: 1,
    agents: 1,
    machines: lab(),
    start: Office.open,
    deploy: {
      title:
        "both stacks are deployed through a jump host and a proxy, with a port, user and key for each machine",
      play: async (office) => {
        office.declare();
        await office.cdktf("deploy");
        await takeAddresses([office.master, office.agent]);
        await office.cluster.remember();
      },
    },
    recover: ({ cluster }) => cluster.untilHealthy(),
    destroy: {
      title: "a destroy finds hosts that have moved since the last deploy, and leaves them as they were",
      play: async (office) => {
        // Without the deploy of `shared-address`, it would still go through the jump host.
        if (office.hosts.bastion === undefined) shareAddress(office, 2401);
        await office.cdktf("destroy");
        await changedSince([office.master, office.agent], office.plain);
      },
    },
  },
  (drill) => drill.each(DRILLS),
);

/** Makes the hosts reachable only at two ports of one address, and declares these in cdktf.json. */
function shareAddress(office: Office, firstPort: number): void {
  const { master, agent, project } = office;
  const ports = new Map([master, agent].map((host, index) => [host, firstPort + index]));
  const target = ({ address, login }: OfficeHost) => ({ address, port: login.port });
  project.account.forwardSsh(new Map([...ports].map(([host, port]) => [`${SHARED}:${port}`, target(host)])));
  const declared = (host: OfficeHost, name: string) => [
    { ...host.login, name, host: SHARED, port: ports.get(host), address: host.address },
  ];
  office.declare({
    bastion: undefined,
    masters: declared(master, "office-master"),
    agents: declared(agent, agent.host),
  });
}

async function commandsWork(office: Office): Promise<void> {
  await office.expectOutput(["status"], new RegExp(`^${SERVICE}-1 +running[^]*^notes +\\S+ +\\d`, "m"));
  await office.expectOutput(["ssh", "office-master", "--", "whoami"], /^user1$/);
  await office.expectOutput(["ssh", "agent-1", "--", "whoami"], /^user2$/);
  await office.expectOutput(["exec", "notes", "--", "/bin/busybox", "ls", "/data"], /index\.html/);
}

/** Makes a change after which a host must be the same node, and no task may have started again. */
async function asSameNode(
  office: Office,
  { machine }: OfficeHost,
  change: () => Promise<void>,
): Promise<void> {
  const { cluster, master, agent } = office;
  const facts = async () =>
    `${(await weaveReport(machine)).Router.Name}\n${await within(150, "the route", () => office.notes())}`;
  const before = await facts();
  await cluster.whileTasksGoOn(async () => {
    await change();
    await within(150, "Weave", () =>
      mustSucceed(agent.machine, "ping", "-c", "1", "-W", "2", master.machine.address),
    );
    await cluster.untilHealthy();
  });
  const after = await facts();
  if (after !== before) throw new Error(`its Weave name and the volume must stay as ${before}, got ${after}`);
}
