import { namespaceHoldersOf } from "../aws/account/leftovers";
import {
  type DisplayOptions,
  type NarratedRun,
  printFailure,
  runNarrated,
  SKIP_SYNTH,
} from "../project/narrated-run";
import { destroyRuns, stacksToDestroy } from "../project/stacks-to-destroy";
import type { Interrupt } from "../../client/terminal/interrupt";
import { withAgentNames } from "../../client/cluster/nodes";
import { newestDefinitions, replicaTable } from "../../client/cluster/replica-table";
import { nameInCluster } from "../project/machine-names";
import { howToReach } from "./keep-instructions";
import type { MachineSummary } from "./index";
import type { NamedFault } from "./rehearsal-faults";
import type { RehearsalPhase, RehearsedService } from "./rehearsal-report";
import type { RehearsedProject } from "./rehearsed-project";
import { type Launched, queryLaunchers, serviceStatus } from "./service-status";
import { routerAdvice } from "./router/advice";
import { PublishedPorts } from "./router/published-ports";
import { describeFront, openFront } from "./front";

/** Options for the phases of a rehearsal. */
export interface PlayOptions extends DisplayOptions {
  /** The rehearsal's folder. */
  readonly directory: string;
  /** Stacks, in the order they are deployed. */
  readonly stacks: readonly string[];
  /** Called with each line to print for people. */
  readonly print: (line: string) => void;
  readonly fault?: NamedFault;
  readonly keep?: boolean;
  /** Tries the deployed application at its URL, and returns whether it works. */
  readonly visit?: Visit;
}

type Visit = (url: string, print: (line: string) => void) => Promise<boolean>;

/** One rehearsal from its first deployment to its destruction, with its results. */
export class Play {
  public readonly phases: RehearsalPhase[] = [];
  /** The services after the last deployment. */
  public services: readonly RehearsedService[] = [];
  /** The machines after the last deployment. */
  public machines: readonly MachineSummary[] = [];
  /** Resources still in a state after all was destroyed. */
  public stillInState: readonly string[] = [];
  /** Holders of its machines' namespaces, collected at the end of each phase. */
  public readonly namespaceHolders = new Set<string>();
  private readonly secondsToRunning = new Map<string, number>();

  constructor(
    private readonly project: RehearsedProject,
    private readonly options: PlayOptions,
    private readonly interrupt: Interrupt,
  ) {}

  /** Runs the phases. Returns false if an interrupt or a phase with an unexpected result has stopped them early. */
  public async run(): Promise<boolean> {
    const { print } = this.options;
    for (const [phase, play] of this.plot()) {
      if (this.interrupt.happened) return false;
      const asExpected = await this.phase(phase, play);
      if (!asExpected) {
        print(`The phase "${phase}" did not have the expected result.`);
        return false;
      }
    }
    return true;
  }

  /** Prints and returns the running machines that are in no Terraform state. */
  public printOrphans(): readonly MachineSummary[] {
    const orphans = this.project.orphans(this.allStacks());
    for (const { id, name } of orphans) {
      this.options.print(
        `${name} (${id}) runs, but is in no Terraform state: on a real account, find it by the tag cdktf-mesos:cluster and terminate it`,
      );
    }
    return orphans;
  }

  private plot(): (readonly [step: string, play: () => Promise<boolean>])[] {
    const { fault, keep, visit } = this.options;
    const first = fault && ([`deploy with ${fault.name}`, () => this.deployWith(fault)] as const);
    return [
      ...(first ? [first] : []),
      [first ? "deploy again" : "deploy", () => this.deploy()],
      ...(visit ? [["visit", () => this.visit(visit)] as const] : []),
      ...(keep ? [["keep", () => this.keepUp()] as const] : []),
      ["destroy", () => this.destroy()],
    ];
  }

  private async phase(phase: string, play: () => Promise<boolean>): Promise<boolean> {
    const started = Date.now();
    const asExpected = await play();
    for (const holder of namespaceHoldersOf(this.options.directory)) this.namespaceHolders.add(holder);
    this.phases.push({
      step: phase,
      seconds: Number(((Date.now() - started) / 1000).toFixed(1)),
      asTold: asExpected,
    });
    return asExpected;
  }

  private async deploy(): Promise<boolean> {
    const run = await this.change("deploy", this.options.stacks);
    if (run.code !== 0) {
      printFailure(run, this.options.print);
      return false;
    }
    this.printReplicas(await this.look());
    const { account } = this.project;
    const ofRouters = account
      .routers()
      .flatMap((name) => account.machine(name)?.root ?? [])
      .flatMap(routerAdvice);
    for (const advice of [...account.advice(), ...new Set(ofRouters)]) this.options.print(advice);
    if (this.services.length === 0 && this.declaresServices()) {
      this.options.print("no service was started, although the stacks declare some");
      return false;
    }
    return this.services.every((one) => isRunning(one) || hasCompleted(one));
  }

  /** Whether a stack has a service. Its resource has both of these triggers; a job has them in two resources. */
  private declaresServices(): boolean {
    const resources = this.options.stacks.flatMap((stack) => this.project.state(stack).resources);
    return resources
      .flatMap(({ instances }) => instances.map(({ attributes }) => Object.keys(attributes.triggers ?? {})))
      .some((triggers) => triggers.includes("definition") && triggers.includes("repair"));
  }

  private async deployWith(fault: NamedFault): Promise<boolean> {
    const { account } = this.project;
    const must = fault.outcome === "fails" ? "fail" : "succeed by itself";
    this.options.print(`The fault ${fault.name}: ${fault.description}. The deployment must ${must}.`);
    account.plan(fault.tasks ?? {});
    account.hang(fault.hang === true);
    const run = await this.change("deploy", this.options.stacks, [], fault);
    const asExpected = await this.evaluate(fault, run);
    await this.look();
    this.options.print(`running tasks: ${this.services.filter(isRunning).length}`);
    if (this.printOrphans().length === 0) this.options.print("machines in no Terraform state: none");
    account.plan({});
    account.hang(false);
    if (asExpected) this.options.print("The fault is removed.");
    return asExpected;
  }

  private async evaluate(
    { outcome, texts }: NamedFault,
    { code, output, command }: NarratedRun,
  ): Promise<boolean> {
    const { print } = this.options;
    const ended = code === 0 ? "succeeded" : `failed with exit code ${code}`;
    const asExpected = (code === 0) === (outcome === "recovers");
    print(`${command} ${ended}${asExpected ? ", as expected" : ", which was not expected"}`);
    const said = singleLine(`${output}\n${await this.journals()}`);
    for (const text of texts) print(`${said.includes(text) ? "it printed" : "it did not print"}: ${text}`);
    const printedAll = texts.every((text) => said.includes(text));
    return asExpected && printedAll;
  }

  private async visit(visit: Visit): Promise<boolean> {
    const front = await openFront(this.project.account);
    return visit(front.url, this.options.print).finally(() => front.close());
  }

  private async keepUp(): Promise<boolean> {
    const { print, stacks, directory } = this.options;
    print("");
    const front = await openFront(this.project.account);
    howToReach(this.project, stacks, { directory, url: front.url }).forEach(print);
    describeFront(this.project.account, front.url).forEach(print);
    const ports = new PublishedPorts(this.project.account);
    const follow = async () => (await ports.follow()).forEach((line) => print(line));
    await follow();
    // a later deploy may publish others
    const following = setInterval(() => void follow(), 2000);
    print("");
    print(`To destroy everything and remove its files, press Ctrl-C here, or run: kill ${process.pid}`);
    await this.interrupt.wait();
    clearInterval(following);
    ports.close();
    front.close();
    return true;
  }

  private async destroy(): Promise<boolean> {
    const { print } = this.options;
    const { project } = this.project;
    let hasFailed = false;
    for (const { stacks, needsSynth } of destroyRuns(
      project,
      stacksToDestroy(project, this.options.stacks),
    )) {
      // what was deployed is what must go; in Python, another synth takes half a minute
      const run = await this.change("destroy", stacks, needsSynth ? [] : [SKIP_SYNTH]);
      if (run.code !== 0) printFailure(run, print);
      hasFailed ||= run.code !== 0;
    }
    this.stillInState = this.allStacks().flatMap((stack) =>
      this.project.state(stack).resources.map(({ type, name }) => `${type}.${name}`),
    );
    const isEmpty = this.stillInState.length === 0;
    print(isEmpty ? "every state is empty" : `still in a state: ${this.stillInState.join(", ")}`);
    return !hasFailed && isEmpty;
  }

  /** The stacks of the first deploy, and those that the user has deployed since. */
  private allStacks(): string[] {
    const { stacks } = this.options;
    return [...new Set([...stacks, ...stacksToDestroy(this.project.project, stacks)])];
  }

  private async change(
    verb: "deploy" | "destroy",
    stacks: readonly string[],
    args: readonly string[] = [],
    fault?: NamedFault,
  ): Promise<NarratedRun> {
    const { print, directory, verbose, live } = this.options;
    const run = await runNarrated(this.project, {
      verb,
      stacks,
      args,
      verbose,
      print,
      interrupt: this.interrupt,
      // the output of a fault is searched for its texts
      live: live && fault === undefined,
      env: fault?.env?.(directory),
      onLine: (started, child) => {
        if (started !== fault?.interruptAfter || child.killed) return;
        print(`Ctrl-C, while ${started} tasks run`);
        child.kill("SIGINT");
      },
    });
    for (const [task, seconds] of run.secondsToRunning) this.secondsToRunning.set(task, seconds);
    return run;
  }

  private async look(): Promise<Launched[]> {
    const { account } = this.project;
    this.machines = account.machines();
    const launched = await queryLaunchers(account);
    this.services = (await serviceStatus(account, launched)).map((service) => ({
      ...service,
      secondsToRunning: this.secondsToRunning.get(service.service),
    }));
    return launched;
  }

  /** Prints the table of `status`. */
  private printReplicas(launched: readonly Launched[]): void {
    const named = launched.flatMap(({ master, replicas }) => {
      const { cluster } = nameInCluster(this.project.project, master);
      return cluster ? withAgentNames(cluster, replicas) : replicas;
    });
    for (const line of ["", ...replicaTable(newestDefinitions(named))]) this.options.print(line);
  }

  /** Output of the units on all machines. */
  private async journals(): Promise<string> {
    const { account } = this.project;
    const texts = account
      .machines()
      .map(({ id }) => account.machine(id)?.run(["journalctl", "--no-pager", "--output=cat"]));
    return (await Promise.all(texts)).map((result) => result?.stdout ?? "").join("\n");
  }
}

function hasCompleted({ state, unit }: RehearsedService): boolean {
  return state === "TASK_FINISHED" && unit === "inactive";
}

function isRunning({ state, unit }: RehearsedService): boolean {
  return state === "TASK_RUNNING" && unit === "active";
}

/** Joins the lines of a text, because Terraform wraps its errors at 78 characters. */
function singleLine(text: string): string {
  return text.replace(/\s+/g, " ");
}
