/** An application is updated as a whole, in simulated time. */
import type { ApplicationUpdateInput } from "../../../lib/contracts/deploy-provisioners";
import type { Launchers } from "../../../client/cluster/provisioners/deploy/launchers";
import {
  endUpdate,
  type ServiceStart,
  installService,
} from "../../../client/cluster/provisioners/deploy/tasks";
import { ProvisionerUpdate } from "../../../client/cluster/provisioners/deploy/update";
import { PATHS } from "./host-process";
import { Story } from "./story";
import { type ServiceSpec, serviceUpload, SHARED } from "./workload";

const KINDS: Readonly<Record<string, Partial<ServiceSpec>>> = {
  db: { update: "STOP_FIRST", volume: "volume-db" },
  site: { isCheckImplied: true },
  schema: { mayComplete: true, isChecked: false },
  media: { replicas: 2, volume: SHARED, isConcurrent: true },
};

/** One run of Terraform. It runs the real steps, and keeps what they say. */
class Deploy {
  public readonly said = new Set<string>();
  private readonly application: ApplicationUpdateInput;

  constructor(
    private readonly story: Story,
    private readonly versions: Readonly<Record<string, string>>,
    prefix: "part-" | "" = "",
  ) {
    this.application = {
      name: "shop",
      deploy: `${prefix}${story.world.time}`,
      versions,
      awaited: [],
      started: [],
    };
  }

  public begin(name: string): Promise<boolean> {
    return this.step((launchers) => new ProvisionerUpdate(launchers, name, this.application).begin());
  }

  /** As after a job or an installation that has failed. */
  public fail(name: string): Promise<boolean> {
    return this.step((launchers) =>
      new ProvisionerUpdate(launchers, name, this.application).failOwn(name, { undoesUploads: false }),
    );
  }

  public end(only?: string[]): Promise<boolean> {
    return this.step((launchers) => endUpdate(launchers, this.application, only));
  }

  /** The step of a service, killed before its wait. */
  public install(name: string): Promise<boolean> {
    return this.step(async (launchers) => {
      const [{ generation = 0 } = {}] = await new ProvisionerUpdate(launchers, name, this.application).begin({
        isService: true,
      });
      await launchers.all("install-service", { ...this.service(name), application: "shop", generation });
    });
  }

  public run(
    name: string,
    more: Partial<ApplicationUpdateInput> = {},
    own: Partial<ServiceStart> = {},
  ): Promise<boolean> {
    return this.step((launchers) =>
      installService(launchers, {
        ...this.service(name),
        application: { ...this.application, ...more },
        ...own,
      }),
    );
  }

  /** Runs the resources of these services, one after another. */
  public async start(...names: string[]): Promise<this> {
    for (const name of names) await this.run(name);
    // A pull takes up to 40 seconds, and a shutdown up to 25.
    await this.story.world.sleep(80);
    return this;
  }

  private service(name: string) {
    const version = this.versions[name] ?? "";
    const spec: ServiceSpec = {
      name,
      version,
      replicas: 1,
      update: "START_FIRST",
      isChecked: true,
      ...KINDS[name],
    };
    this.story.judge.declare(spec);
    return { name, upload: { spec: serviceUpload(spec) }, limitSec: 45 };
  }

  private async step(work: (launchers: Launchers) => Promise<unknown>): Promise<boolean> {
    const { hasSucceeded, events } = await this.story.runProvisioner(work);
    for (const { aftermath, text = "" } of events) this.said.add(aftermath ?? text);
    return hasSucceeded;
  }
}

const RETURNS = "worker runs its previous version again, until the next deploy";
const stays = (name: string, why: string): string => `${name} keeps its new version, because ${why}`;

const deployAll = (story: Story, versions: Record<string, string>): Promise<Deploy> =>
  new Deploy(story, versions).start(...Object.keys(versions));

const OLD = { worker: "good-0", web: "good-0" };
const BROKEN = { worker: "good-1", web: "crashing-1" };
const AS_BEFORE = ["web-1:good-0", "worker-1:good-0"];

it.each([1, 3])("the worker returns with web, and the next deploy updates it again (%d masters)", (masters) =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    expect((await deployAll(story, BROKEN)).said).toContain(RETURNS);
    expect(story.running).toEqual(AS_BEFORE);

    await new Deploy(story, BROKEN).start("web");
    expect(story.running).toEqual(AS_BEFORE);

    const fixed = await new Deploy(story, { ...BROKEN, web: "good-2" }).start("web");
    expect(await fixed.end()).toBe(true);
    expect([...fixed.said].join()).toContain("worker was rolled back by the last deploy");
    expect(story.running).toEqual(["web-1:good-2", "worker-1:good-1"]);
  }, masters),
);

it("a deploy of the old code starts no task after that", () =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    await deployAll(story, BROKEN);
    const { length } = story.judge.tasks;
    await new Deploy(story, OLD).start("web", "worker");

    expect(story.judge.tasks).toHaveLength(length);
  }));

it("a deploy cannot succeed while an update is undone, and waits for no stopped service", () =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    const broken = await deployAll(story, BROKEN);
    expect(await broken.end()).toBe(false);
    expect([...broken.said].join()).toContain("worker was rolled back");

    story.judge.allowFewer("worker", 0);
    await story.master.request("stop", { name: "worker" });
    const fixed = await new Deploy(story, { ...BROKEN, web: "good-2" }).start("web");
    expect(await fixed.end()).toBe(true);
  }));

it("a service or a job whose turn comes after the failure is not updated", () =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    await story.operator.installJob({ name: "migrate", tries: 1, isScheduled: false });
    const deploy = await new Deploy(story, BROKEN).start("web", "worker");
    await deploy.begin("migrate");

    expect(story.running).toEqual(AS_BEFORE);
    expect([...deploy.said].join()).toContain("migrate: not updated, because web has failed");
  }));

it("the wait for a service that is still starting ends with the failure", () =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    const deploy = new Deploy(story, { ...BROKEN, worker: "unhealthy-1" });
    await Promise.all([deploy.run("worker", {}, { limitSec: 600 }), deploy.start("web")]);

    expect(deploy.said).toContain("worker: it returns to its previous version, because web has failed");
  }));

it("all masters undo it if the deploy is interrupted", () =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    await (await new Deploy(story, BROKEN).start("worker")).install("web");
    await story.world.sleep(140);
    expect(story.running).toEqual(AS_BEFORE);
    for (const master of story.masters)
      expect(JSON.stringify((await master.request("declarations", {})).result)).toContain("worker:good-0");

    await new Deploy(story, { ...BROKEN, web: "good-2" }).start("web");
    expect(story.running).toEqual(["web-1:good-2", "worker-1:good-1"]);
  }, 3));

it.each([[["web"]], [["worker", "web"]]])(
  "a deploy that continues an interrupted one with %j undoes both",
  (names) =>
    Story.play(async (story) => {
      await deployAll(story, OLD);
      await (await new Deploy(story, BROKEN).start("worker")).install("web");

      expect((await new Deploy(story, BROKEN).start(...names)).said).toContain(RETURNS);
      expect(story.running).toEqual(AS_BEFORE);

      await new Deploy(story, { ...BROKEN, web: "good-2" }).start("web");
      expect(story.running).toEqual(["web-1:good-2", "worker-1:good-1"]);
    }, 3),
);

it("a deploy that begins during a rollback can roll back again", () =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    const interrupted = await new Deploy(story, BROKEN).start("worker");
    await interrupted.install("web");
    await interrupted.fail("web");

    expect((await deployAll(story, BROKEN)).said).toContain(RETURNS);
    expect(story.running).toEqual(AS_BEFORE);
  }));

it("a script that has outlived its deploy does not undo the next one", () =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    const interrupted = await new Deploy(story, BROKEN).start("worker");
    const next = await new Deploy(story, { worker: "good-2", web: "good-2" }).start("worker");
    await interrupted.fail("web");
    await next.start("web");

    expect(story.running).toEqual(["web-1:good-2", "worker-1:good-2"]);
  }));

it.each([
  ["is new and has completed", undefined, "ending-1", "good-1"],
  ["had completed and is running again", "ending-0", "good-1", "good-1"],
  ["is new and keeps running", undefined, "good-1", "good-0"],
  ["has completed in the last successful deploy", "ending-0", "ending-0", "good-0"],
])("beside a service that %s (%s to %s), the worker is left with %s", (_, before, schema, worker) =>
  Story.play(async (story) => {
    const first = await deployAll(story, before === undefined ? OLD : { schema: before, ...OLD });
    await first.end();
    const deploy = new Deploy(story, { schema, ...BROKEN });
    if (schema !== before) await deploy.start("schema");
    await deploy.start("worker", "web");

    const outcome = worker === OLD.worker ? RETURNS : stays("worker", "schema may have migrated the data");
    expect(deploy.said).toContain(outcome);
  }),
);

it("the job that has failed prevents no rollback", () =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    await story.operator.installJob({ name: "migrate", tries: 1, isScheduled: false });
    const deploy = await new Deploy(story, BROKEN).start("worker");
    await deploy.begin("migrate");
    await deploy.fail("migrate");

    expect(deploy.said).toContain(RETURNS);
  }));

describe("a service keeps its new version", () => {
  it("if an earlier deploy of that service has brought it", () =>
    Story.play(async (story) => {
      await deployAll(story, OLD);
      await new Deploy(story, BROKEN, "part-").start("worker");
      await new Deploy(story, BROKEN).start("web");

      expect(story.running).toEqual(["web-1:good-0", "worker-1:good-1"]);
    }));

  it("after a migration, also that of an interrupted deploy", () =>
    Story.play(async (story) => {
      await deployAll(story, OLD);
      await story.operator.installJob({ name: "migrate", tries: 1, isScheduled: false });
      await new Deploy(story, BROKEN).begin("migrate");
      const deploy = await deployAll(story, BROKEN);

      expect(deploy.said).toContain(stays("worker", "migrate may have migrated the data"));
      expect(story.running).toEqual(["web-1:good-0", "worker-1:good-1"]);
    }));

  it("if the old one may need a service that is gone", () =>
    Story.play(async (story) => {
      await deployAll(story, { ...OLD, cache: "good-0" });
      await story.operator.remove("cache");
      await deployAll(story, BROKEN);

      expect(story.running).toEqual(["web-1:good-0", "worker-1:good-1"]);
    }));

  it("if it writes to a volume", () =>
    Story.play(async (story) => {
      await deployAll(story, { db: "good-0", ...OLD });
      const { said } = await deployAll(story, { db: "good-1", ...BROKEN });

      expect(said).toContain(stays("db", "that version may have written to its volume"));
      expect(story.running).toEqual(["db-1:good-1", ...AS_BEFORE]);
    }));

  it("if it fails after one replica was healthy on a volume", () =>
    Story.play(async (story) => {
      await deployAll(story, { worker: "good-0", media: "good-0" });
      const deploy = await new Deploy(story, { worker: "good-1", media: "good-1" }).start("worker");
      await deploy.install("media");
      while (story.running.includes("media-1:good-0")) await story.world.sleep(0.2);
      expect(story.master.disk.exists(`${PATHS.tasks}/media.previous`)).toBe(false);
      await deploy.fail("media");

      expect(deploy.said).toContain(stays("media", "that version was healthy on a writable volume"));
      expect(deploy.said).toContain(stays("worker", "media cannot roll back"));
    }));
});

it("the failure of a worker does not end a service that may be migrating the data", () =>
  Story.play(async (story) => {
    await deployAll(story, { site: "good-0", worker: "good-0" });
    const deploy = new Deploy(story, { site: "slow-1", worker: "crashing-1" });
    await deploy.install("site");
    await deploy.start("worker");

    expect(deploy.said).toContain(stays("site", "site does not listen yet, and may be migrating the data"));
    expect(story.running).toContain("site-1:slow-1");
  }));

it("a later step waits for a service that has only started, rolls it back, and the next deploy repeats it", () =>
  Story.play(async (story) => {
    await deployAll(story, { db: "good-0" });
    const deploy = new Deploy(story, { db: "slow-1" });
    expect(await deploy.run("db", { started: ["db"] })).toBe(true);
    expect(await deploy.end(["db"])).toBe(false);
    expect(deploy.said).toContain("waiting until db is healthy");
    await story.world.sleep(40);
    expect(story.running).toEqual(["db-1:good-0"]);

    const next = new Deploy(story, { db: "slow-1" });
    await next.begin("other");
    // The shutdown, the offers and the pulls take random times.
    for (let waited = 0; waited < 120 && !story.running.includes("db-1:slow-1"); waited++)
      await story.world.sleep(1);
    expect(story.running).toEqual(["db-1:slow-1"]);
  }));

it.each([
  ["starts if that start is enough", ["db"], true],
  ["fails in its name if it needs its health", [], false],
])("the step of a service that waits for one that has only started %s", (_, started, succeeds) =>
  Story.play(async (story) => {
    const deploy = new Deploy(story, { db: "slow-1", web: "good-1" });
    await deploy.run("db", { started: ["db"] });

    expect(await deploy.run("web", { awaited: ["db"], started })).toBe(succeeds);
    expect(story.running.includes("web-1:good-1")).toBe(succeeds);
  }),
);

it("the last step of a deploy of named services reports a rollback by the masters", () =>
  Story.play(async (story) => {
    await deployAll(story, { db: "good-0" });
    const deploy = new Deploy(story, { db: "slow-1" }, "part-");
    expect(await deploy.run("db", { started: ["db"] })).toBe(true);
    await story.world.sleep(120);

    expect(await deploy.end(["db"])).toBe(false);
    expect([...deploy.said].join()).toContain("db was rolled back");
  }));

it("a new service that completes may be a migration, also after --no-start", () =>
  Story.play(async (story) => {
    await deployAll(story, OLD);
    const deploy = new Deploy(story, { ...BROKEN, schema: "ending-0" });
    await deploy.run("schema", {}, { staysStopped: true });
    await deploy.start("schema", "worker", "web");

    expect(deploy.said).toContain(stays("worker", "schema may have migrated the data"));
  }));
