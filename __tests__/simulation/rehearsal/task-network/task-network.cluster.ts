import { APPLICATION_DNS } from "../../../../lib/contracts/ports";
import type { TaskSpec } from "../../../../lib/contracts/task-spec";
import { nodeArchive } from "../../../../lib/machine/setup/machine-files";
import { NODE_SECRETS } from "../../../../lib/machine/setup/machine-secrets";
import { modesFor } from "../../../../simulation/aws/account/namespace";
import { within } from "../../../../simulation/lab/within";
import { runningAnywhere } from "../../../../simulation/mesos/cluster-state";
import { installWords } from "../../../support/hand-made-tasks";
import { NodeCluster, type NodeClusterOptions } from "../node-cluster";
import { installLauncher, LAUNCHER } from "../shipped-launcher";

const UPLOADS = "/root";
const DB = "db.mesos-executeinstance.weave.local";
const LINKS = ["tcp", "udp"].map((protocol) => ({ to: "db", protocol, port: 80 }));

/** Prints the answer to a datagram. */
const ASK_BY_UDP = `bash -c 'exec 3<>/dev/udp/${DB}/80; echo >&3; read -r -t 2 -N 1 first <&3; echo $first'`;

/**
 * Each of the services `web` and `db` fills an agent, and `web` links to port 80 of `db`. Both are offline, as on an internal network, which
 * must not cut them off from their own name servers. As for a user without root or subordinate ids.
 */
function protectedServices(options: Partial<NodeClusterOptions>) {
  const resources = "cpus:1;mem:1024;format-7:1";
  const mode = modesFor(1000).at(-1);
  const nodes = new NodeCluster({ masters: 1, agents: 2, resources, connected: true, mode, ...options });
  const [master = ""] = nodes.masters;

  async function join(address: string): Promise<void> {
    const role = address === master ? "master" : "agent";
    const secrets = NODE_SECRETS.filter(({ roles }) => roles.includes(role));
    nodes.write(address, `${UPLOADS}/files`, nodeArchive(role));
    nodes.write(
      address,
      `${UPLOADS}/secrets`,
      secrets.map(({ name }) => `${name}="${"0".repeat(64)}"\n`).join(""),
    );
    await nodes.mustRun(
      address,
      `cd /opt/cdktf-mesos/bin; ./receive-files ${UPLOADS}/files && ./join-node ${UPLOADS}/secrets`,
    );
  }

  async function install(name: string, links: readonly object[]): Promise<void> {
    const amendment = { address: {}, policy: { mode: "enforce", links, isOffline: true } };
    nodes.write(master, `${UPLOADS}/amendment`, `${name} ${JSON.stringify(amendment)}\n`);
    await nodes.mustRun(
      master,
      `${LAUNCHER}/bin/amend-services ${UPLOADS}/amendment && ${LAUNCHER}/bin/api ${installWords(specOf(name), 20260101000000)}`,
    );
  }

  function replicaOf(name: string) {
    const task = runningAnywhere(nodes.state).find(({ info }) => info.name === name);
    if (task === undefined) throw new Error(`${name} does not run`);
    return {
      ...task,
      agent: task.machine.replace("i-", ""),
      address: task.statuses.at(-1)?.container?.address,
    };
  }

  /** The output of a command in the network of `web`, with its name server. */
  async function asWeb(command: string): Promise<string> {
    const { agent, container } = replicaOf("web");
    const enter = `nsenter --net=/var/lib/mesos/agent/isolators/network/cni/${container}/ns`;
    nodes.write(agent, `${UPLOADS}/resolv.conf`, `nameserver ${APPLICATION_DNS}\n`);
    const ownServer = `unshare --mount sh -c 'mount --bind ${UPLOADS}/resolv.conf /etc/resolv.conf && exec "$@"' -`;
    return (await nodes.bash(agent, `${ownServer} ${enter} ${command}`)).stdout.trim();
  }

  const ask = (target: string) =>
    asWeb(`curl --silent --connect-timeout 2 --write-out %{exitcode} ${target}`);
  const untilDbAnswers = (target: string) =>
    within(60, "db", async () => expect(await ask(target)).toContain("This is the task db-1"));

  async function resolve(
    name: string,
    server = APPLICATION_DNS,
  ): Promise<{ address: string; ttl: number }[]> {
    const script = `dns.setServers(["${server}"]); dns.resolve4("${name}", { ttl: true }, (_, all) => console.log(JSON.stringify(all ?? [])))`;
    return JSON.parse(await asWeb(`node -e '${script}'`));
  }

  beforeAll(async () => {
    await nodes.boot();
    await Promise.all(nodes.running.map(join));
    await installLauncher(nodes, master);
    await install("db", []);
    await install("web", LINKS);
    await untilDbAnswers(DB);
  });
  afterAll(() => nodes.close());
  return { nodes, master, replicaOf, asWeb, ask, untilDbAnswers, resolve };
}

function specOf(name: string): TaskSpec {
  const size = { cpus: 0.6, memoryMiB: 32, killGraceSec: 3, replicas: 1 };
  return {
    name,
    ...size,
    image: `example/${name}:1`,
    ports: [80, 81],
    application: "blog",
    aliases: [`${name}-alias`],
  };
}

describe("the tasks' network of a rehearsal", () => {
  const { nodes, master, replicaOf, asWeb, ask, untilDbAnswers, resolve } = protectedServices({});

  it("carries the declared connections between agents, and drops others", async () => {
    expect(await asWeb(ASK_BY_UDP)).toBe("T");
    // the exit code of a time limit
    expect(await Promise.all([`${DB}:81`, `${master}:5050`].map(ask))).toEqual(["28", "28"]);
    expect(await nodes.mustRun(replicaOf("web").agent, `curl --silent --max-time 9 ${DB}:81`)).toContain(
      "db-1",
    );
    expect(nodes.cluster.network?.advice).toEqual([]);
  });

  it("has the names of services and their aliases in the task's own name server, and closes that of the agent", async () => {
    const address = expect.stringMatching(/^24\d\./);

    expect(await resolve(DB)).toEqual([{ address, ttl: 2 }]);
    expect(await resolve("db-alias")).toEqual([{ address, ttl: 2 }]);
    expect(await resolve("tasks.db")).toEqual([{ address: replicaOf("db").address, ttl: 2 }]);
    expect(await resolve(DB, replicaOf("web").agent)).toEqual([]);
  });

  it("keeps the address of a service when its agent and the master lose their power", async () => {
    const [[fixed], before] = [await resolve(DB), replicaOf("db")];

    for (const machine of [before.agent, master]) {
      await nodes.cutPower(machine);
      await nodes.powerOn(machine);
    }

    await untilDbAnswers(fixed?.address ?? "");
    expect(replicaOf("db").address).not.toBe(before.address);
  });
});

describe("the same on a computer without nftables", () => {
  const { nodes, replicaOf, ask, resolve } = protectedServices({ filterFolders: [] });

  it("resolves names to replicas, drops nothing, and says so", async () => {
    expect(await resolve("db-alias")).toEqual([{ address: replicaOf("db").address, ttl: 2 }]);
    expect(await ask(`${DB}:81`)).toContain("db-1");
    expect(nodes.cluster.network?.advice).toContainEqual(
      expect.stringMatching(/^Protection is not enforced.* install nftables\.$/),
    );
  });
});
