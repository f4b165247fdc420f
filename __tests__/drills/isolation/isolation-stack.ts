import { setTimeout as sleep } from "node:timers/promises";
import { settingEnvName } from "../../../lib/app/settings/schema";
import type { Lab } from "../../../simulation/lab";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import { LabCluster } from "../lab-cluster";
import type { RunOptions } from "../harness";
import { sockShop } from "../sock-shop-command";
import { type Declared, servicesOf } from "./declared";
import { type Probe, Probes } from "./probes";
import { readNodes } from "./targets";

/** The stack of `main.ts` in a lab. */
export class IsolationStack {
  public readonly cluster: LabCluster;
  public readonly probes = new Probes({}, []);
  private readonly env: Record<string, string>;

  constructor(
    private readonly project: SimulatedProject<Lab>,
    private readonly options: RunOptions,
  ) {
    this.cluster = new LabCluster(project.account);
    this.env = {
      [settingEnvName("masterCount")]: String(options.masters),
      [settingEnvName("agentCount")]: String(options.agents),
    };
    useProgram(project, "isolation");
  }

  /** @throws Error with the end of the output, if the deploy fails */
  public async deploy(declared: Declared): Promise<void> {
    this.probes.services = servicesOf(declared, this.options.agents);
    changeContext(this.project, { labIsolation: declared });
    await cdktf(this.project, ["deploy", ...MESOS_STACK], this.env);
    await this.cluster.remember();
    await this.findNodes();
  }

  /** Reads the addresses of the machines. A bridge may have another one after a boot. */
  public async findNodes(): Promise<void> {
    this.probes.nodes = await readNodes(this.cluster);
  }

  public destroy(): Promise<string> {
    return cdktf(this.project, ["destroy", ...MESOS_STACK, SKIP_SYNTH], this.env);
  }

  /** The declared number of tasks, by service. */
  public get counts(): Record<string, number> {
    return Object.fromEntries(
      Object.entries(this.probes.services).map(([name, one]) => [name, one.replicas ?? 1]),
    );
  }

  /**
   * Compares all connections with the declared ones, and returns the tasks that run.
   *
   * @param fewer the numbers of tasks that differ from the declared ones
   */
  public compare(fewer: Readonly<Record<string, number>> = {}): Promise<Probe[]> {
    return this.probes.compare({ ...this.counts, ...fewer });
  }

  /** The same in a round that begins after this time, in milliseconds since 1970. */
  public async compareAfter(time: number): Promise<Probe[]> {
    await sleep(Math.max(0, time - Date.now()));
    return this.compare();
  }

  /** Runs the command `sock-shop`, and returns its output. */
  public sockShop(...args: string[]): Promise<string> {
    return sockShop(this.project, args, { env: this.env });
  }
}
