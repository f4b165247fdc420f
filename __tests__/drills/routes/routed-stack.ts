import type { Lab, LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import { SimulatedProject } from "../../../simulation/project/simulated-project";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import type { RunOptions } from "../harness";
import { addressesByRole, bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { type Footprints, takeAddresses } from "../hosts/footprint";
import { LabCluster } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { startAuthority } from "./authority";
import { Balancer } from "./balancer";
import { type Declared, NAMES, NOTES, SHARED_ADDRESS } from "./declared";
import { type Reply, request, type RequestOptions } from "./request";

/** The stack of `main.ts` in a lab, behind a load balancer. */
export class RoutedStack {
  /**
   * Boots plain hosts and an authority for certificates. Nothing is deployed yet.
   *
   * @param together whether the last agent is in the same network as the others
   */
  public static async start(
    { lab, directory, startProject }: LabPlace,
    options: RunOptions,
    together = false,
  ): Promise<RoutedStack> {
    const { print } = options;
    const hosts = await bootHosts(lab, options, { together });
    const masters = hosts.filter(({ role }) => role === "master").map(({ machine }) => machine);
    const ca = await startAuthority(lab, masters, { directory, print });
    for (const name of Object.values(NAMES)) lab.addName(name, SHARED_ADDRESS);
    return new RoutedStack(await startProject(), hosts, ca, print);
  }

  public readonly cluster: LabCluster;
  public readonly balancer: Balancer;
  public declared: Declared;
  /** The hosts before the first deploy, if they are compared after the destroy. */
  public before: Footprints = new Map();

  /** @param ca the root of the certificates, in PEM */
  private constructor(
    public readonly project: SimulatedProject<Lab>,
    public readonly hosts: readonly PlainHost[],
    public readonly ca: string,
    private readonly print: (line: string) => void,
  ) {
    this.declared = { ...addressesByRole(hosts), version: "1", replicas: 3, port: 3000 };
    this.cluster = new LabCluster(project.account);
    this.balancer = new Balancer(this.cluster.agents);
    useProgram(project, "routes");
  }

  /** The first agent, which holds no volume. */
  public get agent(): LabMachine {
    return this.cluster.agents[0] as LabMachine;
  }

  /** How requests for a URL reach the routers through the balancer. */
  public way(url: string): RequestOptions {
    return { connect: () => this.balancer.connect(url.startsWith("https") ? 443 : 80), ca: this.ca };
  }

  /**
   * Waits until a URL is answered with a status, and a body or location.
   *
   * @throws Error with the last answer, when that takes two minutes
   */
  public expect(url: string, status: number, text = /^/, way = this.way(url)): Promise<Reply> {
    return within(120, url, async () => {
      const reply = await request(url, way);
      if (reply.status === status && text.test(reply.location ?? reply.body)) return reply;
      throw new Error(`wanted ${status} and ${String(text)}, got ${JSON.stringify(reply)}`);
    });
  }

  /** Waits until exactly the declared replicas run, and the balancer uses all agents. */
  public async untilServing(): Promise<void> {
    await within(180, "the replicas", async () => {
      const replicas = (await this.cluster.tasks()).filter(({ id }) => id.startsWith("notes-"));
      const healthy = replicas.filter(({ statuses }) => statuses.at(-1)?.healthy === true);
      if (replicas.length !== this.declared.replicas || healthy.length < replicas.length)
        throw new Error(`${replicas.length} run, and ${healthy.length} are healthy`);
    });
    await this.cluster.remember();
    await within(120, "the balancer", () => {
      if (!this.balancer.usesAll) throw new Error("an agent fails its checks");
    });
    await this.expect(NOTES, 200, new RegExp(`^${this.declared.version} `));
  }

  /**
   * Deploys it with these changes, and prints what the launchers report about routes.
   *
   * @throws Error with the end of the output, if that fails
   */
  public async deploy(changed: Partial<Declared> = {}): Promise<void> {
    this.declared = { ...this.declared, ...changed };
    changeContext(this.project, { labRoutes: this.declared });
    const output = await cdktf(this.project, ["deploy", ...MESOS_STACK]);
    for (const line of new Set(output.match(/(?:await|leave)-routes: .*/g))) this.print(`        ${line}`);
    await takeAddresses(this.hosts);
  }

  /** @throws Error unless a deploy with these changes fails with this text */
  public async refusedDeploy(changed: Partial<Declared>, text: RegExp): Promise<void> {
    changeContext(this.project, { labRoutes: { ...this.declared, ...changed } });
    const { code, output } = await this.project.cdktf(["deploy", ...MESOS_STACK]);
    changeContext(this.project, { labRoutes: this.declared });
    if (code !== 0 && text.test(output)) return;
    throw new Error(`the deploy must fail with ${String(text)}, got:\n${output.slice(-6000)}`);
  }

  /** Runs the command `sock-shop`, and prints and returns its output. */
  public sockShop(...args: string[]): Promise<string> {
    return sockShop(this.project, args, { print: (line) => this.print(`        ${line}`) });
  }

  /** Destroys it, and returns the output. */
  public destroy(): Promise<string> {
    return cdktf(this.project, ["destroy", ...MESOS_STACK, SKIP_SYNTH]);
  }
}
