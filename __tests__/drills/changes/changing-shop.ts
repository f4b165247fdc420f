import { settingEnvName, type SettingName } from "../../../lib/app/settings/schema";
import type { Lab } from "../../../simulation/lab";
import type { LabMachine } from "../../../simulation/lab/machine";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { changeContext } from "../edit-project";
import { LabCluster } from "../lab-cluster";
import { sockShop, trySockShop } from "../sock-shop-command";

/** Values of settings, as in the environment. */
export type SettingTexts = Partial<Record<SettingName, string>>;

/** A service that needs no other, and one that waits for its database, which has a volume. The part `hosts` has the whole shop. */
export const SMALL_SHOP = ["payment", "user", "user-db"];

/** How long the replicas of all services may take to start after a deploy, in seconds. */
const STARTING_SEC = 150;

/** The app in a lab, whose settings change while people use it. */
export class ChangingShop {
  public readonly cluster: LabCluster;

  constructor(
    private readonly project: SimulatedProject<Lab>,
    private settings: SettingTexts,
    private readonly print: (line: string) => void,
  ) {
    this.cluster = new LabCluster(project.account);
    this.cluster.project = project;
  }

  /**
   * Deploys both stacks with changed settings, and waits until everything is healthy.
   *
   * @param groups `agentGroups` in cdktf.json
   * @throws Error with the end of the output, if the deploy fails
   */
  public async deploy(groups: object = {}, changed: SettingTexts = {}): Promise<void> {
    this.settings = { ...this.settings, ...changed };
    changeContext(this.project, { agentGroups: groups });
    await this.cdktf("deploy", ...BOTH_STACKS);
    // the replica for a new agent starts by itself
    await within(STARTING_SEC, "all replicas", () => sockShop(this.project, ["status"], { env: this.env() }));
    await this.cluster.remember();
    await this.cluster.untilHealthy();
  }

  /** The lines of `sock-shop status`, whatever its exit code. */
  public async status(): Promise<string[]> {
    return (await trySockShop(this.project, ["status"], { env: this.env() })).output.split("\n");
  }

  /** Destroys both stacks, as they were deployed last. */
  public destroy(): Promise<void> {
    return this.cdktf("destroy", ...BOTH_STACKS, SKIP_SYNTH);
  }

  /**
   * Changes settings, and runs `sock-shop renew`, which updates every machine to its declared state.
   *
   * @throws Error with the end of the output, if that fails
   */
  public async renew(changed: SettingTexts = {}): Promise<void> {
    this.settings = { ...this.settings, ...changed };
    await sockShop(this.project, ["renew"], {
      env: this.env(),
      print: (line) => this.print(`        ${line}`),
    });
  }

  /** Ends a machine as AWS does: Terraform learns of it with the next plan. */
  public async terminate({ id }: LabMachine): Promise<void> {
    const { cloud } = this.project.provider;
    const instance = cloud.get("aws_instance", id);
    if (instance === undefined) throw new Error(`there is no instance ${id}`);
    await this.project.account.hooks.deleted?.("aws_instance", instance);
    cloud.remove("aws_instance", id);
  }

  /** Its settings as environment variables. */
  public env(): Record<string, string> {
    const entries = Object.entries(this.settings) as [SettingName, string][];
    return Object.fromEntries(entries.map(([name, value]) => [settingEnvName(name), value]));
  }

  private async cdktf(...args: string[]): Promise<void> {
    await cdktf(this.project, args, this.env());
  }
}
