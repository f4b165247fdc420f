import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as net from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream";
import { promisify } from "node:util";
import { FEED_PORT } from "../../lib/contracts/ports";
import { programText } from "../../lib/machine/programs";
import type { Policy } from "../../machines/launcher/protection/policies";
import { AGENTS, isOnHost, type Member, MEMBERS, POLICIES } from "../../machines/runtime/feed/network-tables";
import { within } from "../../simulation/lab/within";
import { LoopbackFeed, WEAVE_SECRET } from "./loopback-feed";

export const AGENT = "10.0.0.5";
export const OTHER_AGENT = "10.0.0.6";
export const OWNERS_MACHINE = "10.0.0.99";

const ROOTFS = join(__dirname, "../../machines/rootfs");
export const NETWORKS = "/var/lib/mesos/agent/isolators/network/cni";

/** Accepts no connection, as the kernel completes them itself. It echoes UDP at the first port. */
const LISTEN = `use IO::Socket::IP;
  @all = map { IO::Socket::IP->new(LocalHost => "::", V6Only => 0, LocalPort => $_, Listen => 999) or die $@ } @ARGV;
  $udp = IO::Socket::IP->new(LocalHost => "0.0.0.0", LocalPort => $ARGV[0], Proto => "udp", ReuseAddr => 1); $| = 1; print "ready\\n";
  $udp->send($text, 0, $from) while $from = $udp->recv($text, 99); sleep`;

/** Prints those of its arguments that answer. The kernel connects within the call, so a busy machine does not change the result. */
const PROBE = `use IO::Socket::IP; use IO::Select; $| = 1;
  for $to (@ARGV) { next if fork;
    ($udp, $host, $port) = $to =~ /^(udp:)?(.*):(\\d+)$/;
    $socket = IO::Socket::IP->new(PeerHost => $host, PeerPort => $port, Proto => $udp ? "udp" : "tcp", Timeout => 0.3, GetAddrInfoFlags => 0) or exit;
    print "$to\\n" if !$udp or $socket->send("?") && IO::Select->new($socket)->can_read(2) && $socket->recv($text, 9);
    exit } 1 while wait > 0`;

/** An agent in namespaces of its own, with the real unit `network` and the real kernel. It needs root. */
export class KernelAgent {
  public members: Member[] = [];
  private readonly folder = fs.mkdtempSync(join(tmpdir(), "protection-"));
  private readonly group: string;
  private readonly holder: ChildProcess;
  /** A test can set more tables before it calls `publish`. */
  public readonly feed = new LoopbackFeed(AGENT);
  private readonly relay: net.Server;
  private follower?: ChildProcess;

  /** @param launcher the address of a launcher that serves a feed with `WEAVE_SECRET`; without one, call `publish` */
  constructor(launcher?: string) {
    const { folder } = this;
    for (const part of ["common", "agent"])
      fs.cpSync(`${ROOTFS}/${part}/opt`, `${folder}/opt`, { recursive: true });
    fs.writeFileSync(`${folder}/opt/cdktf-mesos/lib/agent.js`, programText("agent"));
    // It has no systemd, and needs no name servers.
    fs.writeFileSync(`${folder}/systemctl`, "#!/bin/sh\n", { mode: 0o755 });
    fs.mkdirSync(`${folder}/etc/cdktf-mesos/secrets`, { recursive: true });
    fs.writeFileSync(`${folder}/etc/cdktf-mesos/secrets/weave`, WEAVE_SECRET);
    this.relay = net.createServer((socket) =>
      pipeline(socket, net.connect(FEED_PORT, launcher ?? this.feed.address), socket, () => undefined),
    );
    this.relay.listen(`${folder}/feed`);
    fs.writeFileSync(
      `${folder}/etc/cdktf-mesos/node.env`,
      `NODE_ADDRESS=${AGENT}\nMASTERS="127.0.0.3 127.0.0.2"\nWEAVE_RANGE=10.32.0.0/12\n`,
    );
    const mounts = execFileSync("findmnt", ["--noheadings", "--types", "cgroup2", "--output", "TARGET"], {
      encoding: "utf8",
    });
    this.group = fs.mkdtempSync(`${mounts.split("\n")[0]}/cdktf-mesos-test-`);
    const enter = `echo $$ >${this.group}/cgroup.procs && exec unshare --net --mount --cgroup --pid --kill-child --mount-proc "$@"`;
    this.holder = spawn(
      "bash",
      ["-c", enter, "bash", join(__dirname, "set-up-agent"), folder, process.execPath],
      {
        stdio: ["ignore", "pipe", "inherit"],
      },
    );
  }

  public async start(): Promise<void> {
    await ready(this.holder);
    const path = `${this.folder}:${dirname(process.execPath)}`;
    this.follower = this.background("PATH=$1:$PATH exec /opt/cdktf-mesos/bin/agent network", path);
  }

  public async stop(): Promise<void> {
    this.feed.close();
    this.relay.close();
    fs.writeFileSync(`${this.group}/cgroup.kill`, "1");
    await within(20, "the end of all processes", () =>
      promisify(execFile)("find", [this.group, "-type", "d", "-delete"]),
    );
    fs.rmSync(this.folder, { recursive: true });
  }

  /** Starts a container that listens. With the agent's address, it is on the agent's network. */
  public async add(
    service: string,
    address: string,
    ports: number[],
    more: Partial<Member> = {},
  ): Promise<void> {
    const member = { container: `c-${service}`, service, agent: AGENT, address, startedAt: 0, ...more };
    const own = `${NETWORKS}/${member.container}`;
    const network = `mkdir ${own}; touch ${own}/ns; unshare --net=${own}/ns sysctl --quiet net.ipv6.conf.default.accept_dad=0
      ip link add name v${service} master weave up type veth peer name eth0 netns ${own}/ns
      printf '%s\\n' 'link set lo up' 'address add ${address}/12 dev eth0' 'address add fe80::${address.split(".")[3]}/64 dev eth0' \\
        'link set eth0 up' 'route add default via 10.32.0.1' | nsenter --net=${own}/ns ip -batch -`;
    await this.run(
      undefined,
      `${isOnHost(member) ? "" : network}\nmkdir /sys/fs/cgroup/mesos/${member.container}`,
    );
    this.members.push(member);
    await this.listen(service, ports);
  }

  /** @param place a service, `outside`, or undefined for the agent itself */
  public async listen(place: string | undefined, ports: number[]): Promise<void> {
    await ready(this.background(`${this.entering(place)} perl -e "$1" ${ports.join(" ")}`, LISTEN));
  }

  /** Publishes tables as the leader does, and waits until the agent has confirmed them. */
  public async publish(policies: Record<string, Policy>, agents = [AGENT, OTHER_AGENT]): Promise<void> {
    const { topic } = this.feed;
    topic.set(MEMBERS, new Map(this.members.map((one) => [one.container, one])));
    topic.set(POLICIES, new Map(Object.entries(policies)));
    topic.set(AGENTS, new Map(agents.map((one) => [one, true])));
    await this.feed.publish();
  }

  /** The path at which this process reads a file of the agent. */
  public path(file: string): string {
    return `/proc/${this.holder.pid}/root${file}`;
  }

  /** The ids of the agent's program and of its `nft monitor`, if that runs. */
  public followers(): { readonly pid: number }[] {
    const childrenOf = (pid?: number): number[] =>
      (fs.readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? []).map(Number);
    // The first is below `nsenter`, and its oldest child is the second.
    const [script = 0] = childrenOf(this.follower?.pid);
    return [script, ...childrenOf(script).slice(0, 1)].map((pid) => ({ pid }));
  }

  /** Those of the targets that answer. Each is `ADDRESS:PORT` or `udp:ADDRESS:PORT`. */
  public async reached(place: string | undefined, targets: string[]): Promise<string[]> {
    const found = (await this.run(place, `perl -e "$1" ${targets.join(" ")}`, PROBE)).split("\n");
    return targets.filter((target) => found.includes(target));
  }

  public async run(place: string | undefined, script: string, argument = ""): Promise<string> {
    const line = `${this.entering(place)} bash -ec "$1" bash "$2"`;
    return (await promisify(execFile)("bash", this.command(line, script, argument))).stdout;
  }

  private background(script: string, argument = ""): ChildProcess {
    return spawn("bash", this.command(script, argument), { stdio: ["ignore", "pipe", "inherit"] });
  }

  private command(script: string, ...args: string[]): string[] {
    // A process can join a container only from within the namespace's group. That move is slow, so others are spared it.
    const own = `/proc/${this.holder.pid}/ns`;
    const enter = `nsenter --net=${own}/net --mount=${own}/mnt --cgroup=${own}/cgroup --pid=${own}/pid_for_children`;
    return [
      "-c",
      `${[script, ...args].join().includes("cgroup.procs") ? `echo $$ >${this.group}/cgroup.procs &&` : ""} exec ${enter} "$@"`,
      "bash",
      "bash",
      "-ec",
      script,
      "bash",
      ...args,
    ];
  }

  private entering(place: string | undefined): string {
    if (place === "outside") return "exec nsenter --net=/run/netns/outside";
    const member = this.members.find(({ service }) => service === place);
    if (member === undefined) return "exec";
    return isOnHost(member)
      ? `echo $$ >/sys/fs/cgroup/mesos/${member.container}/cgroup.procs; exec`
      : `exec nsenter --net=${NETWORKS}/${member.container}/ns`;
  }
}

async function ready(child: ChildProcess): Promise<void> {
  const ended = once(child, "exit").then(() => false);
  if (!(await Promise.race([once(child.stdout as NodeJS.ReadableStream, "data"), ended])))
    throw new Error(
      "a process of the agent has ended; it needs root, nftables and control groups of version 2",
    );
}
