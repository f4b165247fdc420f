/** Edits a program again and again, and deploys it with the real launcher to a simulated Mesos. */
import { generationAt } from "../../../../machines/protocol/generation";
import type { Summary } from "../../../../cli/deploy/summary";
import { agreed } from "../../../../cli/deploy/summary/declarations";
import { clustersToQuery } from "../../../../cli/deploy/summary/masters";
import { LauncherMachine } from "../../../launcher/simulation/launcher-machine";
import { Cluster } from "../../../launcher/simulation/mesos/cluster";
import { Random } from "../../../launcher/simulation/world/random";
import { EPOCH, World } from "../../../launcher/simulation/world/world";
import { summaryOf, type TestPlan } from "../summary/plans";
import { DeployedStack } from "./deployed-stack";
import { edit, folderTag, hasFolderImage, isBroken, newProgram } from "./edits";
import { type Events, Observer, type Snapshot } from "./observer";
import { type Program, STACKS, synthesize } from "./program";
import { Provisioners } from "./provisioners";

/** The value of the secret. */
export const PASSWORD = "hunter2";

/** For so long nothing must start or end, before a deploy counts as over. */
const QUIET_SEC = 12;

/** A bound for a deploy that hangs. One that fails takes about 300 seconds. */
const LONGEST_SEC = 400;

/** One deploy of all stacks. */
export interface Step {
  readonly seed: number;
  /** The edits since the last one, and the commands that were run by hand. */
  readonly edits: readonly string[];
  /** The old names of the tasks that were renamed within their constructs, by their new ones. */
  readonly renamed: ReadonlyMap<string, string>;
  /** The services and jobs that had an image from `rollback`. */
  readonly rolledBack: ReadonlySet<string>;
  /**
   * The plans of the stacks. `diff` makes all before any is applied, and `deploy` each in its turn. `unanswered` is the same without the
   * masters; it is left out where only they can know what happens.
   */
  readonly plans: { readonly diff: Summary[]; readonly deploy: Summary[]; readonly unanswered?: Summary[] };
  readonly hasSucceeded: boolean;
  readonly before: Snapshot;
  readonly events: Events;
  readonly after: Snapshot;
}

/**
 * Plays one seed: a first deploy, and then some with edits.
 *
 * @throws Error with the end of the trace, if the launcher crashes, or a deploy of good images fails
 */
export async function play(seed: number, deploys: number): Promise<Step[]> {
  const world = new World(seed);
  const story = new Story(world, seed);
  world.after(deploys * LONGEST_SEC, () =>
    world.fail("a deploy does not end, or the cluster does not come to rest"),
  );
  await world.run(story.tell(deploys));
  if (world.violation === undefined) return story.steps;
  throw new Error([...world.trace.slice(-60), `seed ${seed}: ${world.violation}`].join("\n"));
}

class Story {
  public readonly steps: Step[] = [];
  /** Apart from that of the world, so that a change of the launcher leaves the edits of a seed as they are. */
  private readonly random: Random;
  private readonly program: Program;
  private readonly observer = new Observer();
  private readonly masters: LauncherMachine[];
  private readonly provisioners: Provisioners;
  private readonly stacks;
  /** The images from `rollback`, by the names of their services and jobs. */
  private readonly rollbacks = new Map<string, string>();
  private readonly stopped = new Set<string>();

  constructor(
    private readonly world: World,
    private readonly seed: number,
  ) {
    this.random = new Random(seed);
    this.program = newProgram(this.random);
    const cluster = new Cluster(world, this.program.masters, this.observer);
    for (let left = 2; left > 0; left--) cluster.addAgent({ cpus: 16, mem: 32768, "format-7": 1 });
    this.masters = cluster.machines.map((machine) => new LauncherMachine(cluster, machine));
    this.provisioners = new Provisioners(cluster, this.masters);
    const now = () => generationAt(Math.floor(EPOCH + world.time));
    this.stacks = STACKS.map((name) => ({ name, stack: new DeployedStack(now) }));
  }

  public async tell(deploys: number): Promise<void> {
    const { program, world } = this;
    await world.sleep(20);
    await this.deploy(["first deploy"], new Map());
    while (this.steps.length < deploys) {
      const hasFailed = !this.steps.at(-1)?.hasSucceeded;
      const byHand = hasFailed ? [] : await this.byHand();
      const old = structuredClone(program.tasks);
      const edits = edit(program, this.random, hasFailed);
      const renamed = program.tasks.flatMap(({ id, name }) => {
        const former = old.find((one) => one.id === id)?.name ?? name;
        return former === name ? [] : [[name, former] as const];
      });
      await this.deploy([...byHand, ...edits], new Map(renamed));
    }
  }

  /** Sometimes runs `rollback` or `stop`. */
  private async byHand(): Promise<string[]> {
    const { program, provisioners } = this;
    const task = this.random.pick(program.tasks);
    const { name } = task;
    const rollsBack = hasFolderImage(task) && this.random.chance(0.7);
    if (!rollsBack && (task.isJob || this.random.chance(0.9))) return [];
    if (rollsBack) {
      this.rollbacks.set(name, `site:${folderTag(++program.count)}`);
      const generation = Number(await provisioners.nextGeneration(name));
      await this.provisioners.askAll("set-image", { name, image: `${this.rollbacks.get(name)}`, generation });
    } else {
      this.stopped.add(name);
      await this.provisioners.askAll("stop", { name });
    }
    await this.quiet();
    return [`${rollsBack ? "rollback" : "stop"} by hand`];
  }

  private async deploy(edits: string[], renamed: Step["renamed"]): Promise<void> {
    const { program, world, observer, provisioners } = this;
    world.note("user", `deploys after: ${edits.join(", ")}`);
    const templates = synthesize(program);
    const options = { variables: { covert: ["", program.covert], password: ["", PASSWORD] } } as const;
    const before = this.snapshot();
    const plans = { diff: [] as Summary[], deploy: [] as Summary[], unanswered: [] as Summary[] };
    const planned = this.stacks.map(({ name, stack }) => ({
      stack,
      plan: stack.plan(templates[name], options),
    }));
    for (const { plan } of planned) plans.diff.push(await this.summary(plan));
    let hasSucceeded = true;
    for (const { stack, plan } of planned) {
      plans.deploy.push(await this.summary(plan));
      plans.unanswered.push(summaryOf(plan));
      hasSucceeded = await stack.apply(plan, options, provisioners.run);
      if (!hasSucceeded) break;
    }
    if (!hasSucceeded && !program.tasks.some(isBroken)) world.fail("a deploy of good images has failed");
    await this.quiet();
    const { events } = observer;
    const after = this.snapshot();
    const rolledBack = new Set(
      [...this.rollbacks].filter(([name, image]) => has(before, name, image)).map(([name]) => name),
    );
    const isStopped = [...this.stopped].some(
      (name) => before.protections.has(name) && !before.tasks.some(({ id }) => id.service === name),
    );
    const movedLately = [edits, ...this.steps.filter((step) => !step.hasSucceeded).map((step) => step.edits)]
      .flat()
      .includes("move");
    this.steps.push({
      seed: this.seed,
      edits,
      renamed,
      rolledBack,
      hasSucceeded,
      before,
      events,
      after,
      plans: { ...plans, unanswered: isStopped || movedLately ? undefined : plans.unanswered },
    });
  }

  private async summary(plan: TestPlan): Promise<Summary> {
    if (clustersToQuery({ name: "", folder: "", lines: [], ...plan }).length === 0) return summaryOf(plan);
    const lists = (await this.provisioners.askAll("declarations", {})).map(({ result }) => result);
    if (JSON.stringify(lists).includes(btoa(PASSWORD))) this.world.fail("the masters have printed a secret");
    return summaryOf({ ...plan, answers: new Map([["demo", agreed(lists)]]) });
  }

  private snapshot(): Snapshot {
    return this.observer.snapshot(this.masters[0] as LauncherMachine, this.provisioners.folders);
  }

  private async quiet(): Promise<void> {
    const { world, observer, masters } = this;
    for (let quietSec = 0; quietSec < QUIET_SEC;) {
      await world.sleep(1);
      quietSec = observer.isBusy(masters[0] as LauncherMachine) ? 0 : quietSec + 1;
    }
  }
}

function has({ tasks, jobs }: Snapshot, name: string, image: string): boolean {
  return (
    jobs.get(name) === image ||
    tasks.some(({ id, version }) => id.service === name && image.endsWith(version))
  );
}
