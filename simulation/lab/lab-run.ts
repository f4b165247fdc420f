import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type DisplayOptions, printFailure, runNarrated } from "../project/narrated-run";
import { stacksToDestroy } from "../project/stacks-to-destroy";
import type { SimulatedProject } from "../project/simulated-project";
import { readCdktfJson } from "../../client/stacks/cdktf-json";
import type { Interrupt } from "../../client/terminal/interrupt";
import { timedLine } from "../../client/terminal/text";
import { bootResult, isHealthy, NamedBootResult, bootResultLines } from "./boot-result";
import { howToReach } from "./keep-instructions";
import type { Lab } from "./index";
import { storeAllLogs } from "./machine-logs";
import { openRoutes } from "./open-routes";
import { stretched } from "./within";

export interface LabRunOptions extends DisplayOptions {
  /** Folder of the cdktf project. */
  readonly source: string;
  /** The lab's folder. */
  readonly directory: string;
  /** Stacks, in the order they are deployed. */
  readonly stacks: readonly string[];
  readonly masters: number;
  readonly agents: number;
  /** Whether the machines stay up until an interrupt. */
  readonly keep: boolean;
  /** Prints a line for people to read. */
  readonly print: (line: string) => void;
}

/** How long a node may take to boot. */
const BOOT_TIMEOUT_MS = 15 * 60_000;

const LOOK_AGAIN_MS = 200;

/** One run of the lab, from the first deployment to the destruction. */
export class LabRun {
  private readonly started = Date.now();
  /** Environment variables with which it deploys. */
  private readonly settings: Readonly<Record<string, string>>;

  constructor(
    private readonly project: SimulatedProject<Lab>,
    private readonly options: LabRunOptions,
    private readonly interrupt: Interrupt,
  ) {
    const counts = {
      CDKTF_MESOS_MASTER_COUNT: String(options.masters),
      CDKTF_MESOS_AGENT_COUNT: String(options.agents),
    };
    // the demo shop refuses them beside a list of hosts
    this.settings = readCdktfJson(project.project).context?.hosts === undefined ? counts : {};
  }

  /** Runs all phases, and returns whether they succeeded. */
  public async play(): Promise<boolean> {
    const { keep, print } = this.options;
    print(
      "A boot lab: the real Terraform, cloud-init, systemd, sshd and apt on machines of this host, no cloud and no cost.",
    );
    const deployed = await this.change("deploy");
    // after a failure, the boot results show how far each machine got
    const results = await this.results(deployed ? stretched(BOOT_TIMEOUT_MS) : 0);
    bootResultLines(results).forEach(print);
    const healthy = deployed && results.every(({ result }) => result !== undefined && isHealthy(result));
    if (!healthy) await this.storeLogs();
    if (keep && !this.interrupt.happened) await this.stayUp();
    return (await this.change("destroy")) && healthy;
  }

  private async storeLogs(): Promise<void> {
    const logs = join(this.options.source, ".lab/logs");
    await storeAllLogs(this.project.account, logs);
    if (existsSync(logs)) this.options.print(`the logs of all machines are in ${logs}`);
  }

  private async change(verb: "deploy" | "destroy"): Promise<boolean> {
    const { stacks: first, verbose, live, print } = this.options;
    if (this.interrupt.happened) return false;
    const stacks = verb === "destroy" ? stacksToDestroy(this.project.project, first) : first;
    const options = { verb, stacks, verbose, live, print, interrupt: this.interrupt, env: this.settings };
    const run = await runNarrated(this.project, options);
    if (run.code !== 0) printFailure(run, print);
    return run.code === 0;
  }

  /** Waits for the boots of all machines at the same time. */
  private results(timeoutMs: number): Promise<NamedBootResult[]> {
    this.options.print("");
    const deadline = Date.now() + timeoutMs;
    const machines = this.project.account.machines().sort((a, b) => (a.name < b.name ? -1 : 1));
    return Promise.all(machines.map(({ id, name }) => this.result(id, name, deadline)));
  }

  private async result(id: string, name: string, deadline: number): Promise<NamedBootResult> {
    const machine = this.project.account.machine(id);
    const address = machine?.address ?? "";
    while (machine?.running) {
      const result = await bootResult(machine);
      if (result !== undefined) {
        this.printTimed(`${name} has booted${isHealthy(result) ? "" : ", with errors"}`);
        return { name, address, result };
      }
      if (this.interrupt.happened || Date.now() >= deadline) break;
      await sleep(stretched(LOOK_AGAIN_MS));
    }
    return { name, address, result: undefined };
  }

  private async stayUp(): Promise<void> {
    const { print, directory, stacks } = this.options;
    print("");
    const routes = await openRoutes(this.project.account);
    howToReach({
      project: this.project,
      directory,
      stacks,
      settings: this.settings,
      url: routes.url,
    }).forEach(print);
    await this.interrupt.wait();
    routes.close();
  }

  private printTimed(text: string): void {
    this.options.print(timedLine((Date.now() - this.started) / 1000, text));
  }
}
