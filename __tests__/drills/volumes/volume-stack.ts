import * as fs from "node:fs";
import * as path from "node:path";
import { settingEnvName } from "../../../lib/app/settings/schema";
import type { Lab, LabMachine } from "../../../simulation/lab";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { stageProject } from "../../../simulation/project/staged-project";
import type { CloudObject } from "../../../simulation/aws/provider";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import type { RunOptions } from "../harness";
import { VOLUMES, writtenLines } from "../hosts/volume-drills";
import { LabCluster, mustSucceed } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { type Declared, DISKS, PASSWORD, PASSWORD_VARIABLE, PORT } from "./declared";
import { RowClient } from "./row-client";

/** A file in the folder volume that its image does not have. */
const MARK = `${VOLUMES}/filled/data/mark`;

/** A copy of the volumes outside the cluster. */
export interface Backup {
  readonly folder: string;
  /** Number of the last row that was acknowledged before it began. */
  readonly firstMoment: number;
  /** Number of the last row that was acknowledged before it ended. */
  readonly lastMoment: number;
}

/** Options of a `VolumeStack`. */
interface VolumeStackOptions extends RunOptions {
  /** The lab's folder. */
  readonly directory: string;
  /** `context.artifacts` of cdktf.json. */
  readonly artifacts: unknown;
}

/** The stack of `main.ts` in a lab, and the data that its tasks must keep. */
export class VolumeStack {
  public readonly cluster: LabCluster;
  public readonly client = new RowClient(async () => this.agent.connect(PORT));
  /** The newest backup. */
  public backup?: Backup;
  public declared: Declared = { version: "1" };
  private lines: readonly string[] = [];
  private readonly env: Record<string, string>;

  constructor(
    private readonly project: SimulatedProject<Lab>,
    private readonly options: VolumeStackOptions,
  ) {
    this.cluster = new LabCluster(project.account);
    this.env = {
      [settingEnvName("masterCount")]: String(options.masters),
      [settingEnvName("agentCount")]: String(options.agents),
      RESTIC_PASSWORD: PASSWORD,
      [`TF_VAR_${PASSWORD_VARIABLE}`]: PASSWORD,
    };
    useProgram(this.project, "volumes");
  }

  /** The machine that has the volumes now. */
  public get agent(): LabMachine {
    const [first] = this.cluster.agents;
    if (first === undefined) throw new Error("there is no agent");
    return first;
  }

  /**
   * Deploys it with these changes, and starts the client that inserts rows.
   *
   * @throws Error with the end of the output, if that fails
   */
  public async deploy(changed: Partial<Declared> = {}): Promise<void> {
    this.declared = { ...this.declared, ...changed };
    changeContext(this.project, { labVolumes: this.declared });
    await cdktf(this.project, ["deploy", ...MESOS_STACK], this.env);
    await this.cluster.remember();
    this.client.start();
  }

  /**
   * Tries a deploy that must be refused.
   *
   * @throws Error unless it fails with this text, before it has created a machine
   */
  public async refusedDeploy(text: string): Promise<void> {
    const { code, output } = await this.project.cdktf(["deploy", ...MESOS_STACK], { env: this.env });
    if (code !== 0 && output.includes(text) && this.cluster.all.length === 0) return;
    throw new Error(`the deploy must create no machine and print "${text}", got:\n${output.slice(-4000)}`);
  }

  /** Renews the agents with another type, and checks that the folder volume has moved. */
  public async renew(): Promise<void> {
    await mustSucceed(this.agent, "touch", MARK);
    const name = settingEnvName("agentType");
    this.env[name] = this.env[name] === "m7i.large" ? "m6i.large" : "m7i.large";
    await cdktf(this.project, ["synth"], this.env);
    await this.replaceAgent("renew");
    await mustSucceed(this.agent, "test", "-e", MARK);
  }

  /** Runs `sock-shop`, which must replace the machine with the volumes. */
  public async replaceAgent(...args: string[]): Promise<void> {
    const { id } = this.agent;
    await this.sockShop(...args);
    if (this.agent.id === id) throw new Error(`${id} must be replaced`);
  }

  /**
   * Runs the command `sock-shop`, and prints its output.
   *
   * @throws Error with the end of that output, if it fails
   */
  public sockShop(...args: string[]): Promise<string> {
    return sockShop(this.project, args, { env: this.env, print: (line) => this.print(line) });
  }

  /** Prints a detail of an event. */
  public print(line: string): void {
    this.options.print(`        ${line}`);
  }

  /** Copies all volumes to a folder outside the project. */
  public async backUp(): Promise<void> {
    const folder = path.join(this.options.directory, `backup-${this.client.last}`);
    const firstMoment = this.client.last;
    await this.sockShop("backup", "--to", folder);
    this.backup = { folder, firstMoment, lastMoment: this.client.last };
  }

  /**
   * Waits until the cluster is healthy, and checks the data.
   *
   * @throws Error when an acknowledged row or a line is missing, or two replicas have written
   */
  public async check(): Promise<void> {
    await this.cluster.untilHealthy();
    const rows = await this.client.check();
    const lines = await writtenLines(this.agent, this.lines);
    if (lines.length === this.lines.length) throw new Error("the writer must go on, got no new line");
    this.lines = lines;
    this.print(`all ${rows} acknowledged rows are there, and each of ${lines.length} lines once`);
  }

  /**
   * Destroys it.
   *
   * @throws Error unless the destroy ends with a list of the disks, and leaves nothing but a new snapshot of each
   */
  public async destroy(): Promise<void> {
    const { cloud } = this.project.provider;
    const earlier = cloud.objects("aws_ebs_snapshot").map(({ id }) => id);
    const output = await cdktf(this.project, ["destroy", ...MESOS_STACK, SKIP_SYNTH], this.env);
    await this.client.stop();
    expect(output.slice(-2000)).toContain("Destroy complete!");
    requireDisks("the end of the destroy must list", listedAsKept(output));
    const left = cloud
      .types()
      .filter((type) => type.startsWith("aws_"))
      .flatMap((type) => cloud.objects(type));
    const added = left.filter(({ id }) => !earlier.includes(id));
    requireDisks("the destroy must leave only snapshots of", added.map(volumeOrId));
  }

  /** Deletes the project with its state, and the records in the user's home, and copies the project again. */
  public startAfresh(): void {
    const { source, artifacts } = this.options;
    this.declared = { version: this.declared.version };
    stageProject(source, this.project.project, { artifacts, labVolumes: this.declared });
    useProgram(this.project, "volumes");
    // The folder itself is mounted in the sandbox of Terraform.
    const records = path.join(String(this.project.variables().HOME), ".cdktf-mesos");
    for (const entry of fs.readdirSync(records)) fs.rmSync(path.join(records, entry), { recursive: true });
  }
}

function requireDisks(rule: string, names: readonly string[]): void {
  if ([...names].sort().join() === DISKS.join()) return;
  throw new Error(`${rule} ${DISKS.join(" and ")}, got ${JSON.stringify(names)}`);
}

/** Names of the volumes that a destroy lists after it has deleted the last machine and disk. Its plan has the same text, twice. */
function listedAsKept(output: string): string[] {
  const end = output.split(/aws_(?:instance|ebs_volume)\..*Destruction complete/).at(-1) ?? "";
  return [...end.matchAll(/\(local-exec\): The data of the volume (\S+) is kept as a snapshot/g)].map(
    ([, name]) => String(name),
  );
}

/** Name of the volume of a snapshot, or the id of anything else. */
function volumeOrId({ id, tags }: CloudObject): string {
  return id.startsWith("snap-") ? String((tags as Record<string, string>)["cdktf-mesos:volume"]) : id;
}
