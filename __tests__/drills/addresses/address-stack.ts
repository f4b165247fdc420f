import { setTimeout as sleep } from "node:timers/promises";
import type { Lab, LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import { addressesByRole, bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { takeAddresses } from "../hosts/footprint";
import { LabCluster, runScript } from "../lab-cluster";
import type { RunOptions } from "../harness";
import { keptConnection, request } from "../routes/request";
import type { Declared } from "./declared";

/** How long a service may take to answer again, in seconds. */
export const ANSWER_SEC = 90;
const PAUSE_MS = 15;
const PAGE = "http://plain.test/";

/** The stack of `main.ts` in a lab. */
export class AddressStack {
  /** Boots plain hosts. Nothing is deployed yet. */
  public static async start({ lab, startProject }: LabPlace, options: RunOptions): Promise<AddressStack> {
    const hosts = await bootHosts(lab, { ...options, masters: 1, agents: 2 });
    const project = await startProject();
    useProgram(project, "addresses");
    return new AddressStack(project, hosts, options.print);
  }

  public readonly cluster: LabCluster;
  public declared: Declared;

  private constructor(
    public readonly project: SimulatedProject<Lab>,
    private readonly hosts: readonly PlainHost[],
    private readonly print: (line: string) => void,
  ) {
    this.cluster = new LabCluster(project.account);
    this.declared = { ...addressesByRole(hosts), version: 1 };
  }

  public async deploy(changed: Partial<Declared> = {}): Promise<void> {
    this.declared = { ...this.declared, ...changed };
    changeContext(this.project, { labAddresses: this.declared });
    await cdktf(this.project, ["deploy", ...MESOS_STACK]);
    await takeAddresses(this.hosts);
  }

  /** Waits until `app` has one task, which answers through nginx. */
  public async untilAnswering(): Promise<void> {
    await within(ANSWER_SEC, "the application behind nginx", async () => {
      const { length } = (await this.cluster.tasks()).filter(({ name }) => name === "plain-app");
      const { status, body } = await request(PAGE, { connect: this.connect });
      if (length !== 1 || body !== String(this.declared.version))
        throw new Error(`got ${length} tasks, and ${status} ${JSON.stringify(body)}`);
    });
  }

  /**
   * Sends requests through nginx, which opens a connection for each, while something happens.
   *
   * @throws Error if any fails
   */
  public async losingNothing(least: number, act: () => Promise<unknown>): Promise<void> {
    const { connect } = this;
    const agent = keptConnection(PAGE, { connect });
    const failures: string[] = [];
    let [count, isActing] = [0, true];
    const send = async () => {
      for (; isActing || (count < least && failures.length === 0); count++) {
        const status = await request(PAGE, { connect, agent }).then((reply) => reply.status, String);
        if (status !== 200) failures.push(`${status} at ${new Date().toISOString()}`);
        await sleep(PAUSE_MS);
      }
    };
    const sent = send();
    await act().finally(() => ((isActing = false), sent.then(() => agent.destroy())));
    this.print(`${failures.length} of ${count} requests failed`);
    if (failures.length > 0) throw new Error(`no request may fail, got ${failures.slice(0, 5).join(", ")}`);
  }

  /** @throws Error if an agent has rules or a route for fixed addresses */
  public async requireNoRules(): Promise<void> {
    for (const agent of this.cluster.agents) {
      const [left] =
        /cdktf_mesos_addresses|^240\..*/m.exec(await runScript(agent, "nft list tables; ip route")) ?? [];
      if (left !== undefined) throw new Error(`${agent.address} must have no fixed addresses, got ${left}`);
    }
  }

  public async destroy(): Promise<void> {
    await cdktf(this.project, ["destroy", ...MESOS_STACK, SKIP_SYNTH]);
    await this.requireNoRules();
  }

  private readonly connect = () => (this.cluster.agents[0] as LabMachine).connect(80);
}
