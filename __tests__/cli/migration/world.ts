/** A model of what the steps of a migration do to a cluster. Each step fails the test if it would lose something at that time. */
import { resourcesOf } from "../../../cli/deploy/summary/changes";
import { type Block, provisionerInput, type Template } from "../../../client/stacks/template";
import { archiveName, MIGRATION_FOLDER, type OldStack } from "../../../cli/migration/facts";
import { planSurveyed } from "../../../cli/migration/plan-surveyed";
import { HALTED } from "../../../cli/migration/journal";
import { readFacts, type Survey } from "../../../cli/migration/read-facts";
import { type Files, launcherRoot } from "../../../cli/migration/read-tasks";
import { withoutRepeats } from "../../../cli/migration/stack-parts";
import { type MachineWork, migrateAll, type StackWork } from "../../../cli/migration/phases";
import { measure, type Upgraded } from "./recorded";

/** The end of a process that was killed. */
export class Killed extends Error {}

const [FACTS, JOURNAL] = [`${MIGRATION_FOLDER}/facts.json`, `${MIGRATION_FOLDER}/journal`];

export class World {
  /** The text in each folder of a volume that was filled, by `VOLUME/FOLDER`. */
  public readonly volumes = new Map<string, string>();
  /** The services that the new launcher has started, and the jobs and steps that it has run. */
  public readonly started = new Set<string>();
  public readonly ran = new Set<string>();
  public readonly scales = new Map<string, number | undefined>();
  /** The stacks whose state has the present format. */
  public readonly recorded = new Set<string>();
  /** The copies on the agents. */
  public readonly archives = new Map<string, string>();
  /** The number of moments so far at which a process could be killed: before and after each piece of work. */
  public moments = 0;
  public survey: Survey;
  private phase: "running" | "halted" | "ended" | "retired" | "set-up" = "running";
  private readonly saved = new Set<string>();
  private readonly forgotten = new Set<string>();
  private readonly deployed = new Set<string>();
  private readonly completed = new Set<string>();

  /** @param killedAt the moment at which the first run ends */
  constructor(
    private readonly cluster: Upgraded,
    private readonly killedAt = Infinity,
  ) {
    this.survey = cluster.survey;
  }

  /** Plans from what the machines have now, and migrates the stacks that are still old. */
  public async deploy(
    { stacks: all, isOwn }: Pick<Upgraded, "stacks" | "isOwn"> = this.cluster,
  ): Promise<void> {
    // A deploy takes the tasks that have left the program out of the state.
    const stateOf = ({ name, state }: OldStack) =>
      this.deployed.has(name)
        ? { ...state, resources: state.resources?.filter((one) => !one.name.includes("Teardown_Services")) }
        : state;
    const stacks = all
      .filter(({ name }) => !this.recorded.has(name))
      .map((one) => ({ ...one, state: stateOf(one) }));
    if (stacks.length === 0) return;
    const surveyed = { name: this.cluster.name, stacks, isOwn: isOwn && stacks[0]?.name === all[0]?.name };
    const plan = await planSurveyed(surveyed, this.survey, measure);
    expect(plan.refusals).toEqual([]);
    const works = stacks.map((stack) => ({ stack, work: this.mortal(this.stackWork(stack)) }));
    await migrateAll([{ plan, machines: this.mortal(this.machineWork()) }], works);
  }

  /** Whether the masters still have a journal. */
  public get hasJournal(): boolean {
    return [...this.survey.masters.values()].some((files) => JOURNAL in files);
  }

  private machineWork(): MachineWork {
    const note = (...steps: string[]) =>
      this.onMasters((files) => ({ ...files, [JOURNAL]: `${files[JOURNAL] ?? ""}\n${steps.join("\n")}\n` }));
    return {
      note: async (...steps) => note(...steps),
      storeFacts: async (facts) => {
        expect(this.phase).toBe("running");
        this.onMasters((files) => ({ ...files, [FACTS]: JSON.stringify(facts), [JOURNAL]: "" }));
      },
      stopLaunchers: async ({ stacks }) => {
        expect([...this.saved]).toEqual(expect.arrayContaining(stacks.map(({ name }) => name)));
        expect(this.started.size).toBe(0);
        note(HALTED);
        this.phase = "halted";
      },
      endTasks: async ({ facts }) => {
        expect(["halted", "ended"]).toContain(this.phase);
        const live = readFacts(this.survey).containers.map(({ id }) => id);
        for (const container of facts.containers.filter(({ id }) => live.includes(id)))
          for (const path of Object.keys(container.folders))
            this.archives.set(archiveName(container, path), `${path} of ${container.name}`);
        const ended = (files: Files) => without(files, (path) => /^(?:container|mesos)\//.test(path));
        this.survey = {
          masters: changed(this.survey.masters, ended),
          agents: changed(this.survey.agents, ended),
        };
        this.phase = "ended";
      },
      retire: async () => {
        expect(["ended", "retired"]).toContain(this.phase);
        this.onMasters((files) => ({
          ...without(files, (path) => /\/(?:tasks|jobs|pins)\//.test(path)),
          [`${launcherRoot(files)}/etc/format`]: "7\n",
        }));
        this.phase = "retired";
        this.forgotten.clear();
      },
      markServers: async () => expect(this.phase).not.toBe("running"),
      fill: async ({ container, path, to }) => {
        expect([this.phase, this.started.has(container.name)]).toEqual(["set-up", false]);
        this.volumes.set(
          `${to?.volume}/${to?.folder}`,
          this.archives.get(archiveName(container, path)) ?? "lost",
        );
      },
      complete: async (_, { now }) => void this.completed.add(now.name),
      scale: async ({ old }) => void this.scales.set(old.name, old.scale),
      cleanUp: async (_, filled) =>
        filled.forEach(({ container, path }) => this.archives.delete(archiveName(container, path))),
      dropJournal: async () =>
        this.onMasters((files) => without(files, (path) => path.startsWith(MIGRATION_FOLDER))),
    };
  }

  private stackWork({ name, template }: OldStack): StackWork {
    return {
      saveState: async () => void this.saved.add(name),
      forget: async () => void this.forgotten.add(name),
      setUp: async () => {
        expect([this.forgotten.has(name), this.phase]).toEqual([
          true,
          expect.stringMatching(/retired|set-up/),
        ]);
        this.phase = "set-up";
      },
      install: async () => expect(this.phase).toBe("set-up"),
      deploy: async (plans) => {
        expect(this.phase).toBe("set-up");
        this.deployed.add(name);
        for (const resource of resourcesOf(
          withoutRepeats({ resource: { null_resource: tasksIn(template) } }, plans),
        )) {
          const job = provisionerInput(resource.block, "run-job")?.name;
          const { name: service, staysStopped } = provisionerInput(resource.block, "install-service") ?? {};
          if (job !== undefined) this.ran.add(job);
          if (service === undefined || this.completed.has(service)) continue;
          // An installation returns to the declared number.
          this.scales.delete(service);
          if (!staysStopped) this.started.add(service);
        }
      },
      recordFormat: async () => void this.recorded.add(name),
    };
  }

  private mortal<Work extends object>(work: Work): Work {
    const pass = () => {
      if (this.moments++ === this.killedAt) throw new Killed();
    };
    const entries = Object.entries(work as Record<string, (...args: unknown[]) => Promise<void>>);
    const guarded = entries.map(([name, step]) => [
      name,
      async (...args: unknown[]) => {
        pass();
        await step(...args);
        pass();
      },
    ]);
    return Object.fromEntries(guarded) as Work;
  }

  private onMasters(change: (files: Files) => Files): void {
    this.survey = { ...this.survey, masters: changed(this.survey.masters, change) };
  }
}

/** The rest of a stack takes long to copy. */
function tasksIn({ resource }: Template): Record<string, Block> {
  const all = Object.entries(resource?.null_resource ?? {});
  return Object.fromEntries(all.filter(([id]) => /_Run_|^(?!Cluster_|Mesos_)/.test(id)));
}

function changed(machines: ReadonlyMap<string, Files>, change: (files: Files) => Files): Map<string, Files> {
  return new Map([...machines].map(([host, files]) => [host, change(files)]));
}

function without(files: Files, goes: (path: string) => boolean): Files {
  return Object.fromEntries(Object.entries(files).filter(([path]) => !goes(path)));
}
