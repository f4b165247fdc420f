import type { Lab, LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { stretched, within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { useProgram } from "../edit-project";
import { addressesByRole, bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { changedSince, type Footprints, footprints, takeAddresses } from "../hosts/footprint";
import { LabCluster } from "../lab-cluster";
import { request } from "../routes/request";
import { ROUTE } from "./declared";

/** The stack of `main.ts` on two hosts. */
export class KernelStack {
  /** Boots a master and an agent, in one network because Weave's encrypted fast data path does not pass NAT. */
  public static async start({ lab, startProject }: LabPlace): Promise<KernelStack> {
    const hosts = await bootHosts(lab, { masters: 1, agents: 1 }, { clones: false, together: true });
    const project = await startProject({ context: { labKernel: addressesByRole(hosts) } });
    return new KernelStack(project, hosts, await footprints(hosts));
  }

  public readonly cluster: LabCluster;
  /** Number of rows that the database has acknowledged. */
  private rows = 0;

  private constructor(
    public readonly project: SimulatedProject<Lab>,
    public readonly hosts: readonly PlainHost[],
    private readonly before: Footprints,
  ) {
    this.cluster = new LabCluster(project.account, () => this.addRow());
    useProgram(project, "kernel");
  }

  public get master(): LabMachine {
    return this.cluster.masters[0] as LabMachine;
  }

  public get agent(): LabMachine {
    return this.cluster.agents[0] as LabMachine;
  }

  /** @throws Error with the end of the output, if the deploy fails; or if the application does not answer */
  public async deploy(): Promise<void> {
    await cdktf(this.project, ["deploy", ...MESOS_STACK]);
    await takeAddresses(this.hosts);
    await this.cluster.remember();
    await this.addRow();
  }

  /** @throws Error if the destroy fails, or the hosts are not as they were before the deploy */
  public async destroy(): Promise<void> {
    await cdktf(this.project, ["destroy", ...MESOS_STACK, SKIP_SYNTH]);
    await changedSince(this.hosts, this.before);
  }

  /**
   * Adds a row through the route.
   *
   * @throws Error if that does not succeed, or an earlier row is gone
   */
  private async addRow(): Promise<void> {
    const way = { connect: () => this.agent.connect(80), timeoutMs: stretched(5000) };
    const rows = await within(60, "the route", async () => {
      const { status, body } = await request(`http://${ROUTE}/rows`, way);
      if (!/^rows=\d+$/.test(body)) throw new Error(`it must count the rows, got ${status} ${body}`);
      return Number(body.slice("rows=".length));
    });
    // A request that has failed may still have added one.
    if (rows <= this.rows) throw new Error(`the database must keep its ${this.rows} rows, got ${rows - 1}`);
    this.rows = rows;
  }
}
