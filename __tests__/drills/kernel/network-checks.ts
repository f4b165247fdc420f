import { once } from "node:events";
import { FAST_PATH_PORT } from "../../../lib/contracts/ports";
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import type { LabMachine } from "../../../simulation/lab";
import { stretched, within } from "../../../simulation/lab/within";
import { requireText } from "../require-text";
import type { PlainHost } from "../hosts/boot-hosts";
import { asTask, bash, mustSucceed, runScript } from "../lab-cluster";
import { weaveReport } from "../weave-report";
import { HOST_PORT, WEB_PORT } from "./declared";
import type { KernelStack } from "./kernel-stack";

/** Counts the packets of one byte that the firewall has let through, at both UDP ports of Weave. */
const COUNT = `table inet lab {
  chain after { type filter hook input priority 100; udp length 9 udp dport 6783 counter; udp length 9 udp dport ${FAST_PATH_PORT} counter; }
}`;

const SEND = 'for port in "${@:2}"; do printf x >"/dev/udp/$1/$port"; done';

/** Another address of the master, from which it encrypts without Weave. */
const ENCRYPTING = "192.168.1.99";

/** Sets IPsec up for packets from one address to another: ENCRYPT FROM TO. The key is for this drill alone. */
const ENCRYPT = `ip xfrm state add src "$1" dst "$2" proto esp spi 1 mode transport aead 'rfc4106(gcm(aes))' "0x$3" 128`;

/** Packets between the machines pass the kernel's Open vSwitch. The real Weave also encrypts them. */
export async function checkFastPath({ cluster }: KernelStack): Promise<void> {
  for (const machine of cluster.all) {
    // Not with ovs-dpctl: it changes how the switch calls its program, and the real Weave then gets no more packets.
    const link = await mustSucceed(
      machine,
      "ip",
      "-details",
      "-statistics",
      "link",
      "show",
      "vethwe-datapath",
    );
    requireText("the link to the switch", link, /master datapath [^]*openvswitch_slave[^]*TX:.*\n *[1-9]/);
    if ((await bash(machine, "test -e /opt/weave/router")).code === 0) continue;
    await within(60, "Weave", async () => {
      const connections = await mustSucceed(machine, "weave", "status", "connections");
      requireText("its connections", connections, /established +encrypted +fastdp/);
    });
  }
}

/** The bridge of each machine has the name of its router as its address, which udev leaves alone. */
export async function checkBridges({ cluster }: KernelStack): Promise<void> {
  for (const machine of cluster.all) {
    const address = await mustSucceed(machine, "cat", "/sys/class/net/weave/address");
    requireText("the address of the bridge", address.trim(), (await weaveReport(machine)).Router.Name);
    // Whether udev would have changed it is a matter of chance.
    const properties = await mustSucceed(machine, "udevadm", "info", "/sys/class/net/weave");
    requireText("the settings of udev", properties, /ID_NET_LINK_FILE=.*cdktf-mesos/);
  }
}

/** The firewall drops what a stranger sends to the port of the fast data path, and takes IPsec there. */
export async function checkVxlanPort({ hosts, master, agent, project }: KernelStack): Promise<void> {
  const { host } = hosts.at(-1) as PlainHost;
  const key = "0123456789".repeat(4);
  await runScript(agent, 'nft --file - <<<"$1"', COUNT);
  try {
    // The lab is no member of the cluster. Its second packet shows that the first has arrived.
    const argv = ["bash", "-c", SEND, "bash", host, String(FAST_PATH_PORT), "6783"];
    await once(project.account.network.start(argv, { stdio: "ignore" }), "close");
    await untilCounted(agent, "1 0");
    for (const machine of [master, agent]) await runScript(machine, ENCRYPT, ENCRYPTING, host, key);
    await runScript(master, SEND_ENCRYPTED, ENCRYPTING, host, String(FAST_PATH_PORT));
    await untilCounted(agent, "1 1");
  } finally {
    await bash(agent, "nft delete table inet lab");
    for (const machine of [master, agent]) await bash(machine, FORGET, ENCRYPTING, host);
  }
}

const SEND_ENCRYPTED = `set -e
ip address add "$1/32" dev lo
ip xfrm policy add src "$1" dst "$2" dir out tmpl proto esp mode transport
perl -MIO::Socket::INET -e 'IO::Socket::INET->new(Proto => "udp", LocalAddr => $ARGV[0], PeerAddr => "$ARGV[1]:$ARGV[2]")->send("x")' "$@"`;

const FORGET = `ip address delete "$1/32" dev lo
ip xfrm policy delete src "$1" dst "$2" dir out
ip xfrm state deleteall src "$1"`;

function untilCounted(machine: LabMachine, wanted: string): Promise<void> {
  return within(5, "the firewall", async () => {
    const table = await mustSucceed(machine, "nft", "list", "table", "inet", "lab");
    const counts = [...table.matchAll(/packets (\d+)/g)].map(([, count]) => count);
    requireText("the numbers of packets at 6783 and at the fast data path", counts.join(" "), wanted);
  });
}

/** The master reaches the task with `hostPorts`. */
export async function checkHostPort({ master, agent }: KernelStack): Promise<void> {
  const url = `http://${agent.address}:${HOST_PORT}/health`;
  await within(30, url, async () =>
    requireText(
      "the answer",
      await mustSucceed(master, "curl", "--silent", "--max-time", "10", url),
      "healthy",
    ),
  );
}

/** Each task finds the others by their names, and reaches only the one that it links to. */
export async function checkIsolation({ cluster, master, agent }: KernelStack): Promise<void> {
  const targets = {
    database: `database.${TASK_DOMAIN}/5432`,
    web: `web.${TASK_DOMAIN}/${WEB_PORT}`,
    host: `${agent.address}/${HOST_PORT}`,
    mesos: `${master.address}/5050`,
  };
  for (const [name, wanted] of Object.entries({ web: "database web", small: "", host: "host" })) {
    const { id } = await cluster.taskOf(name);
    const probes = Object.entries(targets).map(([target, place]) => `${target}=${place}`);
    const command = ["bash", "-c", PROBE, "bash", String(stretched(2)), ...probes];
    const { stdout, stderr } = await asTask(agent, id, ...command);
    requireText(`the errors in ${name}`, stderr, "");
    requireText(`what ${name} reaches`, stdout.trim().split("\n").sort().join(" "), wanted);
  }
}

/** Prints the targets that take a connection, and an error for a name that is unknown: PROBE SECONDS NAME=HOST/PORT… */
const PROBE = `seconds=$1; shift
for target; do
  place=\${target#*=}
  getent ahostsv4 "\${place%/*}" >/dev/null || echo "no address for $place" >&2
  { timeout "$seconds" bash -c "exec 3<>/dev/tcp/$place" 2>/dev/null && echo "\${target%=*}"; } &
done
wait`;
