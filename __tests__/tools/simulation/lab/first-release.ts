import * as fs from "node:fs";
import * as path from "node:path";
import { LabCluster } from "../../../drills/lab-cluster";
import { type Lab, startLab } from "../../../../tools/simulation/lab";
import { prepareCache } from "../../../../tools/simulation/lab/cache";
import { prepareHost } from "../../../../tools/simulation/lab/host";
import { labLeftovers } from "../../../../tools/simulation/lab/leftovers";
import { keepLogs } from "../../../../tools/simulation/lab/machine-logs";
import { standInArtifacts } from "../../../../tools/simulation/lab/stand-in-artifacts";
import type { CommandRun } from "../../../../tools/simulation/project/command-run";
import { SimulatedProject } from "../../../../tools/simulation/project/simulated-project";
import { checkOutRelease } from "../../../../development/package/extract-commit";
import { declareOnly, sockShopCode } from "../../../../development/package/declare-services";
import { updateApp } from "../../../../development/package/update-app";

const RUN = ["--auto-approve", "--skip-provider-lock", "--terraform-parallelism", "40"];
const LOGS = path.join(__dirname, "../../../../.lab/logs/takeover");

/** A unit whose task is gone, failed as updates of the first release left them. */
const LEAVE_FAILED_UNIT = `
unit=mesos-task@payment-1-20260101000000.service
printf '[Service]\\nExecStart=/bin/false\\n' >"/run/systemd/system/$unit"
systemctl daemon-reload
systemctl start "$unit"
until systemctl is-failed --quiet "$unit"; do sleep 0.2; done
rm "/run/systemd/system/$unit"
systemctl daemon-reload`;

function say(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** The app of the first release in a lab, with one master and two agents. */
export class FirstRelease {
  /**
   * Starts a lab, in which nothing is deployed yet.
   *
   * @param services names of the services to run
   * @param settings environment variables of the app
   */
  public static async start(
    directory: string,
    services: readonly string[],
    settings: Readonly<Record<string, string>> = {},
  ): Promise<FirstRelease> {
    prepareHost(say);
    const cached = await prepareCache(say);
    const { artifacts, routes } = await standInArtifacts(path.join(directory, "artifacts"));
    const source = path.join(directory, "release");
    fs.mkdirSync(source);
    checkOutRelease(source);
    declareOnly(source, services, sockShopCode(source));
    const labDirectory = path.join(directory, "lab");
    const lab = await startLab({ directory: labDirectory, artifacts, ...cached });
    const context = { artifacts: routes };
    const project = await SimulatedProject.start(lab, { source, directory: labDirectory, context });
    return new FirstRelease(labDirectory, project, services, settings);
  }

  public readonly cluster: LabCluster;

  private constructor(
    private readonly directory: string,
    public readonly project: SimulatedProject<Lab>,
    private readonly services: readonly string[],
    private readonly settings: Readonly<Record<string, string>>,
  ) {
    this.cluster = new LabCluster(project.account);
  }

  /** The environment of every command. */
  public get env(): Readonly<Record<string, string>> {
    return { CDKTF_MESOS_MASTER_COUNT: "1", CDKTF_MESOS_AGENT_COUNT: "2", ...this.settings };
  }

  /** Replaces the app by the one of this work tree, with the same services. */
  public update(): void {
    updateApp(this.project.project);
    declareOnly(this.project.project, this.services);
  }

  /** Runs `cdktf` for some stacks, or with more arguments; it must succeed. */
  public async mustSucceed(verb: "deploy" | "destroy", ...args: string[]): Promise<void> {
    await this.mustEndWell(this.project.cdktf([verb, ...args, ...RUN], { env: this.env }));
  }

  /** Waits for a command that must succeed; otherwise the machines' logs are kept. */
  public async mustEndWell(run: Promise<CommandRun>): Promise<void> {
    const { code, output } = await run;
    if (code !== 0)
      for (const machine of this.cluster.all) await keepLogs(machine, path.join(LOGS, machine.id));
    expect({ code, tail: code === 0 ? "" : output.slice(-4000) }).toEqual({ code: 0, tail: "" });
  }

  /** Leaves a failed unit on the master, which `cluster.untilHealthy` complains of until it is cleared. */
  public async leaveFailedUnit(): Promise<void> {
    const [master] = this.cluster.masters;
    expect(await master?.run(["timeout", "60", "/bin/bash", "-c", LEAVE_FAILED_UNIT])).toMatchObject({
      code: 0,
    });
  }

  /** Ends the lab, of which nothing may be left. */
  public async close(): Promise<void> {
    await this.project.close();
    const footprint = { directory: this.directory, sshPort: this.project.account.sshPort };
    fs.rmSync(this.directory, { recursive: true, force: true });
    expect(labLeftovers(footprint)).toEqual([]);
  }
}
