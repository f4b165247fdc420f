// Hosts with firewalls of their owner: one master, and an agent for each firewall.
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import type { Lab } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import { SimulatedProject } from "../../../simulation/project/simulated-project";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { useProgram } from "../edit-project";
import { changedLines } from "../changed-lines";
import { describeCluster, lab, type RunOptions } from "../harness";
import { addressesByRole, bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { takeAddresses } from "../hosts/footprint";
import { bash, connectToHost, inNetworkOf, LabCluster, mustSucceed, runScript } from "../lab-cluster";
import { PUBLISHED_PORT, TASK } from "./declared";
import { FIREWALLS, type OwnersFirewall, UFW } from "./firewalls";

type WalledHost = PlainHost & { readonly firewall: OwnersFirewall };

interface Walls {
  readonly project: SimulatedProject<Lab>;
  readonly cluster: LabCluster;
  /** The master is the first. */
  readonly hosts: readonly WalledHost[];
  /** The rules of each host after the printed commands. */
  readonly ownersRules: string[];
}

const CHECK = "/opt/cdktf-mesos/bin/check-firewall";

/** How long the rules may take to come back on a busy machine, in seconds. */
const RESTORE_SEC = 180;

/** Prints all rules that decide something. */
const RULES = `{ nft --stateless list ruleset; iptables-legacy-save; } 2>/dev/null | sed 's/ \\[[0-9:]*\\]$//' \\
  | grep -Ei 'accept|drop|reject|masquerade' | grep -Ev 'policy accept|^:[A-Z]* ACCEPT' | sort`;

/** Connects from a task to all replicas, which it finds by their name, and to a host: REPLICAS NAME PORT HOST */
const FROM_TASK = `set -e
addresses=$(node --eval 'const r = new dns.Resolver(); r.setServers([process.argv[1]]); r.resolve4(process.argv[2], (_, all) => console.log(...all))' \\
  "$(sed -n 's/^NODE_ADDRESS="\\(.*\\)"$/\\1/p' /etc/cdktf-mesos/facts.env)" "$2")
[[ $(wc -w <<<"$addresses") == "$1" ]] || { echo "$2 must have $1 addresses, got $addresses" >&2; exit 1; }
for address in $addresses; do curl --silent --show-error --max-time 5 "$address:$3"; done
timeout 5 bash -c "</dev/tcp/$4/22"`;

describeCluster(
  {
    name: "firewalls",
    masters: 1,
    agents: FIREWALLS.length,
    machines: lab(),
    start,
    deploy: {
      title: "the deploy stops and names the rule on each host, and succeeds after the printed commands",
      play: deploy,
    },
    recover: untilConnected,
    destroy: { title: "a destroy leaves the owner's rules", play: destroy },
  },
  (drill) => {
    drill("firewalls-open", "no firewall blocks the cluster or its published port", reachPublished);
    for (const { name, title } of FIREWALLS)
      drill(name, `${title}: the node's rules are back, and tasks go on`, (walls) => reload(name, walls));
  },
);

async function start(place: LabPlace, { only }: RunOptions): Promise<Walls> {
  const needsAll = only === undefined || only.includes("firewalls-open");
  const firewalls = [UFW, ...FIREWALLS.filter(({ name }) => needsAll || only.includes(name))];
  const plain = await bootHosts(place.lab, { masters: 1, agents: firewalls.length - 1 });
  const hosts = plain.map((host, index) => ({ ...host, firewall: firewalls[index] as OwnersFirewall }));
  const project = await place.startProject({ context: { labFirewalls: addressesByRole(hosts) } });
  useProgram(project, "firewalls");
  await Promise.all(hosts.map(close));
  return { project, hosts, cluster: new LabCluster(place.lab), ownersRules: [] };
}

async function deploy(walls: Walls): Promise<void> {
  const { project, hosts, cluster, ownersRules } = walls;
  await refused(project, hosts);
  await Promise.all(hosts.map(open));
  ownersRules.push(...(await Promise.all(hosts.map(rulesOf))));
  await cdktf(project, ["deploy", ...MESOS_STACK, SKIP_SYNTH]);
  await takeAddresses(hosts);
  await cluster.remember();
  await untilConnected(walls);
}

async function destroy({ project, hosts, ownersRules }: Walls): Promise<void> {
  await cdktf(project, ["destroy", ...MESOS_STACK, SKIP_SYNTH]);
  // without the packages that came with the node, the rules could not be listed
  await Promise.all(hosts.map((host) => install(host, ["iptables", "nftables"])));
  const ends = await Promise.allSettled(hosts.map((host, at) => sameRules(host, ownersRules[at] ?? "")));
  expect(ends.filter(({ status }) => status === "rejected")).toEqual([]);
}

async function install({ machine }: WalledHost, packages: readonly string[]): Promise<void> {
  const script =
    'apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@"';
  await runScript(machine, script, ...packages);
}

async function close(host: WalledHost): Promise<void> {
  const { packages, setUp, rules = "" } = host.firewall;
  await install(host, packages);
  await runScript(host.machine, setUp, rules);
}

async function refused(project: SimulatedProject<Lab>, hosts: readonly WalledHost[]): Promise<void> {
  const { code, output } = await project.cdktf(["deploy", ...MESOS_STACK]);
  const missing = hosts.map(({ firewall }) => firewall.printed).filter((text) => !output.includes(text));
  if (code !== 0 && missing.length === 0) return;
  throw new Error(
    `the deploy must fail and print ${JSON.stringify(missing)}, got ${code}:\n${output.slice(-6000)}`,
  );
}

/** Runs the commands that the check prints, as the owner would. */
async function open({ machine, firewall }: WalledHost): Promise<void> {
  const { stderr } = await machine.run([CHECK]);
  const commands = stderr.split("\n").filter((line) => line.startsWith("  sudo "));
  await mustSucceed(machine, "bash", "-ec", [...commands, firewall.save ?? ""].join("\n"));
  const again = await machine.run([CHECK]);
  if (again.code !== 0 || again.stderr !== "") throw new Error(`${firewall.name}: ${again.stderr}`);
}

async function rulesOf({ machine }: WalledHost): Promise<string> {
  return (await bash(machine, RULES)).stdout;
}

async function sameRules(host: WalledHost, before: string): Promise<void> {
  const lines = changedLines(before.split("\n"), (await rulesOf(host)).split("\n"));
  if (lines.length > 0) throw new Error(`${host.host} (${host.firewall.name}):\n${lines.join("\n")}`);
}

async function untilConnected({ cluster, hosts: [master, ...agents] }: Walls): Promise<void> {
  const args = [String(agents.length), `${TASK.name}.${TASK_DOMAIN}`, String(TASK.port), master?.host ?? ""];
  const tasks = await cluster.tasks();
  const empty = agents.find(({ machine }) => !tasks.some((task) => task.machine === machine));
  if (empty !== undefined) throw new Error(`each agent must run a replica, got none on ${empty.host}`);
  for (const { id, machine } of tasks) {
    await within(RESTORE_SEC, `the task on ${machine.address}`, async () => {
      const { code, stderr } = await inNetworkOf(machine, id, "bash", "-c", FROM_TASK, "bash", ...args);
      if (code !== 0) throw new Error(`exit code ${code}: ${stderr}`);
    });
  }
}

async function reachPublished({ hosts }: Walls): Promise<void> {
  await Promise.all(hosts.map(({ machine }) => mustSucceed(machine, CHECK)));
  const listen = `systemd-run --collect --unit=published --socket-property=ListenStream=${PUBLISHED_PORT} sleep infinity`;
  // The last agent is behind a router, where nobody reaches it.
  for (const { host, machine } of hosts.slice(1, -1)) {
    await runScript(machine, listen);
    await mustSucceed((hosts[0] as WalledHost).machine, ...connectToHost(host, PUBLISHED_PORT, 20)).finally(
      () => runScript(machine, "systemctl stop 'published.*'"),
    );
  }
}

async function reload(name: string, walls: Walls): Promise<void> {
  const { cluster, hosts } = walls;
  await cluster.whileTasksGoOn(async () => {
    for (const host of hosts.filter(({ firewall }) => firewall.name === name)) {
      const before = await rulesOf(host);
      await runScript(host.machine, host.firewall.reload);
      await within(RESTORE_SEC, "the rules", () => sameRules(host, before));
    }
    await cluster.untilHealthy();
    await untilConnected(walls);
  });
}
