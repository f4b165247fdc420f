import * as fs from "node:fs";
import * as path from "node:path";
import { APPLICATION_DNS } from "../../../lib/contracts/ports";
import { eventually } from "../../aws/account/eventually";
import { DNS_DEFAULTS } from "../../mesos/dns/config";
import { answerOverTcp, respond } from "../../mesos/dns/dns-server";
import { containerStart } from "../../mesos/task/task-command";
import { networksOf, type TaskInfo } from "../../mesos/task-info";
import type { Machine } from "../machine";
import { ALIASES, awaitRules, type Filters, GROUPS, NAMES, runsAgentProgram } from "./agent-program";
import { answerFromFiles, TTL_SEC } from "./dnsmasq";
import { addNetwork, type Bridge } from "./links";
import type { MesosDns } from "./mesos-dns";
import type { Relay } from "./relay";
import { namesOf } from "./resolv-conf";

/** Port on which an agent answers DNS queries. */
export const DNS_PORT = 53;

/** Mesos has a folder there for each container with a network of its own. */
const NETWORKS = "/var/lib/mesos/agent/isolators/network/cni";

/** How long the real `weave-aliases` waits for the names of an application, in milliseconds. */
const NAMES_MS = 30_000;

/** A container on an agent. */
export interface NetworkMember {
  /** Its id, as the masters know it. */
  readonly container: string;
  readonly task: TaskInfo;
  readonly address: string;
}

/** One agent's part of the tasks' network. It does the work of the CNI plugins and of the name servers. */
export class AgentNetwork {
  /** The names of protected tasks whose packets no rule knows: they are on the agent's own network, or it lacks the program. */
  public readonly unprotected = new Set<string>();
  /** The containers in applications, by their addresses. */
  private readonly named = new Map<string, NetworkMember>();

  constructor(
    private readonly machine: Machine,
    private readonly bridge: Bridge,
    public readonly relay: Relay,
    private readonly filters: Filters,
    private readonly mesosDns: MesosDns,
  ) {
    fs.writeFileSync(`${machine.root}/etc/resolv.conf`, `nameserver ${this.nameServer}\n`);
    machine.listener(DNS_PORT)?.on("connection", (socket) => {
      answerOverTcp(socket, (query) => this.answer(query, socket.localAddress, socket.remoteAddress));
    });
    relay.answerDns([this.nameServer, APPLICATION_DNS], (...query) => this.answer(...query));
  }

  /** The address at which tasks ask for names. The host of an existing cluster may have none but one on loopback. */
  public get nameServer(): string {
    return this.machine.address.startsWith("127.") ? this.bridge.address : this.machine.address;
  }

  /** Sentences about what this computer lacks. */
  public get advice(): string | undefined {
    return runsAgentProgram(this.machine) ? this.filters.advice : undefined;
  }

  /**
   * Connects a container, and shows it to the agent's program. Call `remove` also after a failure.
   *
   * @returns the start of a command line that runs in its network
   */
  public async add(member: NetworkMember): Promise<string[]> {
    const { container, task, address } = member;
    const file = networksOf(task).length === 0 ? undefined : `${NETWORKS}/${container}/ns`;
    const isInApplication = namesOf(task).length > 0;
    if (file !== undefined) {
      this.write(file, "");
      await addNetwork(this.machine, this.bridge, file, address, isInApplication);
    }
    if (this.filters.work) fs.mkdirSync(`${this.machine.root}${GROUPS}/${container}`);
    if (isInApplication) await this.addNames(member);
    return file === undefined ? [] : ["nsenter", `--net=${file}`];
  }

  /** Waits until a container has its rules. Returns why its task must not start, if so. */
  public async awaitRules({ container, task }: NetworkMember): Promise<string | undefined> {
    const [isProtected, hasProgram] = [
      containerStart(task)?.isProtected === true,
      runsAgentProgram(this.machine),
    ];
    if (isProtected && (!hasProgram || networksOf(task).length === 0)) this.unprotected.add(task.name);
    return hasProgram && this.filters.work ? awaitRules(this.machine, container, isProtected) : undefined;
  }

  /** Removes all that `add` has made. */
  public async remove({ container, address }: NetworkMember): Promise<void> {
    this.named.delete(address);
    // the agent's program may be writing into one of them
    const options = { recursive: true, force: true, maxRetries: 3 };
    for (const folder of [GROUPS, `${ALIASES}/tasks`, `${ALIASES}/containers`, NETWORKS])
      await fs.promises.rm(`${this.machine.root}${folder}/${container}`, options);
  }

  private async addNames(member: NetworkMember): Promise<void> {
    const [application, ...aliases] = namesOf(member.task);
    const folder = this.namesFolder(member);
    this.named.set(member.address, member);
    fs.mkdirSync(folder, { recursive: true });
    this.write(
      `${ALIASES}/tasks/${member.container}`,
      `${[application, member.address, ...aliases].join(" ")}\n`,
    );
    const isOver = () => fs.existsSync(`${folder}/hosts`) || !this.machine.running;
    if (runsAgentProgram(this.machine) && !(await eventually(isOver, NAMES_MS)))
      throw new Error(`no master serves the aliases of '${application}'; run cdktf-mesos deploy --repair`);
  }

  private async answer(query: Buffer, server = "", client = ""): Promise<Buffer | undefined> {
    const member = server === APPLICATION_DNS ? this.named.get(client) : undefined;
    if (!runsAgentProgram(this.machine))
      return this.mesosDns.answer(query, client, member ? namesOf(member.task) : []);
    const from = (folder: string, ttl: number) =>
      answerFromFiles({ folder, ttl, hasFixedAddresses: this.filters.work }, query);
    return (
      (member && from(this.namesFolder(member), TTL_SEC.application)) ??
      from(this.machine.root + NAMES, TTL_SEC.agent) ??
      // a rehearsal has no resolver for other names
      respond(DNS_DEFAULTS, new Map(), query)
    );
  }

  private namesFolder({ container }: NetworkMember): string {
    return `${this.machine.root}${ALIASES}/containers/${container}/application`;
  }

  private write(file: string, text: string): void {
    fs.mkdirSync(path.dirname(this.machine.root + file), { recursive: true });
    fs.writeFileSync(this.machine.root + file, text);
  }
}
