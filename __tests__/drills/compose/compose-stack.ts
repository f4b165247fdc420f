import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab, LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { stackFolder } from "../../../client/stacks/stack-files";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import { addressesByRole, bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { takeAddresses } from "../hosts/footprint";
import { LabCluster } from "../lab-cluster";
import type { RunOptions } from "../harness";
import { type Shell, shellOf } from "../rented/shell";
import { request } from "../routes/request";
import { writeApplications } from "./application-folders";
import { APPLICATIONS, type Declared } from "./declared";

/** How long an application may take to answer, in seconds. */
const ANSWER_SEC = 120;

/** The stack of `main.ts` in a lab, and the notes that its applications must keep. */
export class ComposeStack {
  /** Boots plain hosts. Nothing is deployed yet. */
  public static async start(
    { lab, directory, startProject }: LabPlace,
    options: RunOptions,
  ): Promise<ComposeStack> {
    const { print } = options;
    const folder = path.join(directory, "applications");
    const passwords = await writeApplications(folder, print);
    const hosts = await bootHosts(lab, options);
    const project = await startProject({ folderImages: { build: true, print } });
    useProgram(project, "compose");
    changeContext(project, { labCompose: { ...addressesByRole(hosts), folder } satisfies Declared });
    return new ComposeStack(project, hosts, folder, passwords, shellOf(project, print));
  }

  public readonly cluster: LabCluster;
  private readonly notes = new Map(APPLICATIONS.map(({ name, first }) => [name, [...first]]));

  /** @param folder that of the applications */
  private constructor(
    public readonly project: SimulatedProject<Lab>,
    private readonly hosts: readonly PlainHost[],
    public readonly folder: string,
    private readonly passwords: readonly string[],
    public readonly type: Shell,
  ) {
    this.cluster = new LabCluster(project.account);
  }

  /** The agent with the volumes. */
  public get agent(): LabMachine {
    return this.cluster.agents[0] as LabMachine;
  }

  /** @throws Error if the deploy fails, or a password is in its output, the configuration or the state */
  public async deploy(): Promise<void> {
    const output = await cdktf(this.project, ["deploy", ...MESOS_STACK]);
    await takeAddresses(this.hosts);
    await this.cluster.remember();
    const file = path.join(stackFolder(this.project.project, "mesos"), "cdk.tf.json");
    const state = JSON.stringify(this.project.state("mesos"));
    for (const [place, text] of Object.entries({ output, state, [file]: fs.readFileSync(file, "utf8") })) {
      if (this.passwords.some((password) => text.includes(password)))
        throw new Error(`no password may be in the ${place}, got one`);
    }
  }

  /**
   * Adds a note to each application, through its route.
   *
   * @throws Error unless each lists exactly its own notes, before and after
   */
  public async check(): Promise<void> {
    await this.cluster.untilServing();
    const connect = () => this.agent.connect(80);
    for (const [name, notes] of this.notes) {
      const url = `http://compose.test/${name}`;
      const untilListed = () =>
        within(ANSWER_SEC, `the notes of ${name}`, async () => {
          const { status, body } = await request(url, { connect });
          if (status !== 200 || body !== notes.join("\n"))
            throw new Error(`wanted ${notes.join(", ") || "none"}, got ${status} ${JSON.stringify(body)}`);
        });
      await untilListed();
      notes.push(`${name}-${notes.length + 1}`);
      await request(`${url}/${notes.at(-1)}`, { connect, body: "" });
      await untilListed();
    }
  }

  /** The names of the data that the command `volumes` lists as unused. */
  public async unusedData(): Promise<string[]> {
    const output = await this.type("cdktf-mesos volumes --json");
    const listed = JSON.parse(output.slice(output.search(/^\[/m))) as { name: string; isUnused: boolean }[];
    return listed.filter(({ isUnused }) => isUnused).map(({ name }) => name);
  }

  public async destroy(): Promise<void> {
    await cdktf(this.project, ["destroy", ...MESOS_STACK, SKIP_SYNTH]);
  }
}
