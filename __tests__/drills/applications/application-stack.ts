import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab, LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { stackFolder } from "../../../client/stacks/stack-files";
import { isServing } from "../cluster-state";
import { changeContext, useProgram } from "../edit-project";
import { addressesByRole, bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { takeAddresses } from "../hosts/footprint";
import { LabCluster } from "../lab-cluster";
import { requireText } from "../require-text";
import { startAuthority } from "../routes/authority";
import type { Application } from "./application";
import { Browser } from "./browser";
import type { Declared } from "./declared";
import type { BuiltImages } from "./images/build-images";
import { Site } from "./site";

/** How long all servers may take to start at once, in seconds. */
const START_SEC = 300;

/** Life of certificates, in seconds: none is renewed in a run. */
export const CERTIFICATE_SEC = 90 * 86_400;

/** The stack of `main.ts` in a lab, on one master and one agent. */
export class ApplicationStack {
  /** Boots plain hosts and an authority for certificates, and copies the projects. Nothing is deployed yet. */
  public static async start(
    { lab, directory, startProject }: LabPlace,
    applications: readonly Application[],
    { builderEnv }: BuiltImages,
    print: (line: string) => void,
  ): Promise<ApplicationStack> {
    const hosts = await bootHosts(lab, { masters: 1, agents: 1 }, { together: true });
    const [master, agent] = hosts as [PlainHost, PlainHost];
    const ca = await startAuthority(lab, [master.machine], { directory, print }, CERTIFICATE_SEC);
    const sites = applications.map((application) => {
      lab.addName(new URL(application.url).hostname, agent.host);
      const browser = new Browser(application.url, (port) => agent.machine.connect(port), ca);
      return new Site(application, path.join(directory, "applications", application.name), browser);
    });
    for (const site of sites) site.copyProject(builderEnv);
    const project = await startProject({ folderImages: { build: true, print, env: builderEnv } });
    useProgram(project, "applications");
    return new ApplicationStack(project, hosts, sites, path.join(directory, "backups"), print);
  }

  public readonly cluster: LabCluster;

  /** @param backups folder for the repository of restic */
  private constructor(
    public readonly project: SimulatedProject<Lab>,
    private readonly hosts: readonly PlainHost[],
    public readonly sites: readonly Site[],
    private readonly backups: string,
    private readonly print: (line: string) => void,
  ) {
    this.cluster = new LabCluster(project.account);
  }

  public get agent(): LabMachine {
    return this.cluster.agents[0] as LabMachine;
  }

  /**
   * Runs `cdktf-mesos`, and prints and returns its output.
   *
   * @throws Error if it has another exit code, or prints a password
   */
  public async run(args: readonly string[], wantedCode = 0): Promise<string> {
    const { code, output } = await this.project.cdktfMesos(args, {
      env: {
        RESTIC_REPOSITORY: this.backups,
        RESTIC_PASSWORD: "canary-of-restic",
      },
      onLine: (line) => this.print(`        ${line}`),
    });
    if (code !== wantedCode)
      throw new Error(`${args.join(" ")} must exit with ${wantedCode}, got ${code}: ${output.slice(-3000)}`);
    refusePasswords(`the output of ${args[0]}`, output);
    return output;
  }

  /** The same for a deploy, after which no password may be in the configuration or the state. */
  public async deploy(wantedCode = 0): Promise<string> {
    const applications = this.sites.map(({ application: { name }, options, folder }) => ({
      name,
      options,
      folder,
    }));
    changeContext(this.project, {
      labApplications: { ...addressesByRole(this.hosts), applications } satisfies Declared,
    });
    const output = await this.run(["deploy", "--auto-approve"], wantedCode);
    await takeAddresses(this.hosts);
    const folder = stackFolder(this.project.project, "mesos");
    for (const file of ["cdk.tf.json", "../../manifest.json"])
      refusePasswords(file, fs.readFileSync(path.join(folder, file), "utf8"));
    const state = JSON.stringify(this.project.state("mesos"));
    for (const task of this.sites.flatMap((site) => site.tasks()))
      requireText("the state", state, new RegExp(task));
    refusePasswords("the state", state);
    return output;
  }

  /** Waits until each server has one task that serves, and nothing else runs. */
  public untilServing(): Promise<void> {
    const wanted = this.sites.flatMap((site) => site.tasks()).sort();
    return within(START_SEC, "all servers", async () => {
      const tasks = (await this.cluster.tasks()).map(
        (task) => task.name + (isServing(task) ? "" : " (not serving)"),
      );
      requireText("the tasks", tasks.sort().join(), wanted.join());
    });
  }

  /** @throws Error with the failures of all applications */
  public async withEach(act: (site: Site) => Promise<unknown>): Promise<void> {
    const failures: string[] = [];
    await Promise.all(
      this.sites.map((site) =>
        act(site).catch(({ message }: Error) => failures.push(`${site.application.name}: ${message}`)),
      ),
    );
    if (failures.length > 0) throw new Error(failures.join("\n"));
  }

  /** @throws Error unless all applications have all their data, and store another entry */
  public async use(): Promise<void> {
    await this.untilServing();
    await this.withEach((site) => site.use());
  }
}

/** `canary-`, as text and at each of the three offsets of Base64. */
const PASSWORD = /canary-|Y2FuYXJ5|NhbmFyeS|jYW5hcnkt/;

/** @throws Error if a text contains a password of an application */
export function refusePasswords(place: string, text: string): void {
  const at = text.search(PASSWORD);
  if (at >= 0)
    throw new Error(`no password may be in ${place}, got ${text.slice(Math.max(0, at - 80), at + 40)}`);
}
