import type { LabMachine } from "../../../simulation/lab/machine";
import { METADATA_ADDRESS } from "../../../simulation/lab/metadata-service";
import { isOnOverlay } from "../cluster-state";
import { bash, inNetworkOf, type LabCluster, mustSucceed } from "../lab-cluster";

const TOKEN = [
  ...["curl", "--silent", "--max-time", "2", "--request", "PUT", "--write-out", "%{http_code}"],
  ...["--output", "/dev/null", "--header", "X-aws-ec2-metadata-token-ttl-seconds: 60"],
  `http://${METADATA_ADDRESS}/latest/api/token`,
];

/** Prints the number of packets to the metadata service that an agent's firewall rule has dropped. */
const DROPPED = `iptables --wait --table raw --list PREROUTING --exact --verbose --numeric |
  awk '$3 == "DROP" && $NF == "${METADATA_ADDRESS}" { print $1 }'`;

/**
 * Checks that each agent can reach the metadata service, and that its containers cannot. An agent may have none on the overlay.
 *
 * @throws Error with the unexpected answer
 */
export async function hidesMetadata(cluster: LabCluster): Promise<void> {
  const tasks = (await cluster.tasks()).filter(isOnOverlay);
  if (tasks.length === 0) throw new Error("a task must be on the overlay");
  for (const agent of cluster.agents) {
    const own = (await agent.run(TOKEN)).stdout;
    if (own !== "200") throw new Error(`${agent.address} must get a token, got ${own}`);
    const task = tasks.find(({ machine }) => machine === agent);
    if (task === undefined) continue;
    const before = await dropped(agent);
    const { stdout } = await inNetworkOf(agent, task.id, ...TOKEN);
    if (stdout !== "000") throw new Error(`${task.id} must get no answer, got ${stdout}`);
    if ((await dropped(agent)) <= before) throw new Error(`the rule must drop the packets of ${task.id}`);
  }
}

async function dropped(agent: LabMachine): Promise<number> {
  return Number((await bash(agent, DROPPED)).stdout);
}

/** Makes the SSH server list its login methods, without trying one. */
const WAYS_IN =
  "ssh -F none -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o PreferredAuthentications=none root@127.0.0.1";

/**
 * Checks that SSH accepts only keys on each machine.
 *
 * @throws Error with the SSH server's answer, when it accepts anything else
 */
export async function acceptsOnlyKeys({ all }: LabCluster): Promise<void> {
  for (const machine of all) {
    const { stderr } = await bash(machine, WAYS_IN);
    if (!stderr.includes("Permission denied (publickey)."))
      throw new Error(`${machine.address} must accept only keys, got ${stderr.trim()}`);
  }
}

/** Settings that apt must have. */
const APT = {
  "APT::Periodic::Update-Package-Lists": "1",
  "APT::Periodic::Unattended-Upgrade": "1",
  "Unattended-Upgrade::Automatic-Reboot": "false",
};

/** Timers that look for updates every day, and install them. */
const TIMERS = ["apt-daily.timer", "apt-daily-upgrade.timer"];

/**
 * Checks that each machine installs updates by itself, and does not reboot for them.
 *
 * @throws Error with the settings that apt lacks
 */
export async function installsUpdates({ all }: LabCluster): Promise<void> {
  for (const machine of all) {
    const said = (await mustSucceed(machine, "apt-config", "dump")).split("\n");
    const missing = Object.entries(APT)
      .map(([name, value]) => `${name} "${value}";`)
      .filter((line) => !said.includes(line));
    if (missing.length > 0)
      throw new Error(`apt on ${machine.address} must have the settings ${missing.join(" ")}`);
    for (const timer of TIMERS) await mustSucceed(machine, "systemctl", "is-active", timer);
    // runs the program that installs updates, with its real list of allowed sources
    await mustSucceed(machine, "unattended-upgrade", "--dry-run");
  }
}
