/** Canaries beside other commands and faults, on all masters and in simulated time. */
import type { ApplicationUpdateInput } from "../../../lib/contracts/deploy-provisioners";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { endUpdate, installService } from "../../../client/cluster/provisioners/deploy/tasks";
import { canaryPolicyOf } from "../../../lib/task/properties/task-canary";
import { parseRouting } from "../../../machines/launcher/routes/service-routes";
import type { ClusterEvent } from "../../../machines/protocol/requests/logs";
import { leadAfterMissing } from "./faults";
import { PATHS } from "./host-process";
import { Router } from "./router";
import { Story } from "./story";
import { type ServiceSpec, serviceUpload } from "./workload";

interface Changes extends Partial<Pick<ServiceSpec, "name" | "replicas" | "autoscaling">> {
  readonly port?: number;
  readonly spec?: Partial<TaskSpec>;
  readonly limitSec?: number;
  readonly application?: ApplicationUpdateInput;
}

/** A service with a route and a canary. A version with `flaky` in its name fails one request in five. */
class Site {
  public readonly router: Router;
  /** The part of the requests that fail in any version. */
  public errorRate = 0;
  /** The versions that have got more than a canary's share. */
  public readonly trusted = new Set<string>();

  constructor(
    public readonly story: Story,
    private readonly replicas: number,
  ) {
    const { world, cluster, masters } = story;
    for (const { disk } of masters) {
      disk.put(`${PATHS.router}/lib/router.sh`, "");
      disk.put(`${PATHS.routerSettings}/secret`, "secret");
      disk.put(`${PATHS.routerSettings}/settings.json`, JSON.stringify({ scaledGroups: ["cpus"] }));
    }
    this.router = new Router(cluster, masters, ({ version }) =>
      world.random.chance(this.errorRate + (version.includes("flaky") ? 0.2 : 0)) ? 500 : 200,
    );
    const look = (): void => {
      for (const { version } of this.router.targetsOf("web").regular) this.trusted.add(version);
      world.after(0.2, look);
    };
    look();
  }

  public deploy(version: string, changes: Changes = {}) {
    const service = { ...this.installation(version, changes), application: changes.application };
    return this.story.runProvisioner((launchers) => installService(launchers, service));
  }

  /** A deploy that is killed before its wait. It returns once the canary has served for some seconds. */
  public async begin(version: string, changes: Changes = {}): Promise<void> {
    const generation = Number(this.story.operator.nextGeneration());
    await this.story.askAll("install-service", { ...this.installation(version, changes), generation });
    await this.untilTried(version);
  }

  public async untilTried(version: string): Promise<void> {
    while (this.router.targetsOf("web").canaries[0]?.version !== version) await this.story.world.sleep(0.5);
    await this.story.world.sleep(5);
  }

  /** The versions that run a while later. */
  public async settled(seconds = 200): Promise<string[]> {
    await this.story.world.sleep(seconds);
    return this.story.running.map((task) => task.replace(/.*:/, ""));
  }

  public all(version: string): string[] {
    return Array.from({ length: this.replicas }, () => version);
  }

  public installation(version: string, { port = 8000, spec, limitSec = 100, ...changes }: Changes) {
    const { replicas, story } = this;
    const service: ServiceSpec = {
      name: "web",
      version,
      replicas,
      update: "START_FIRST",
      isChecked: true,
      ...changes,
    };
    const routed = service.name === "web" && {
      routing: { routes: [{ path: "", certificate: "none", isPublic: false, port }] },
      served: { drainSec: 1, http: [port], tcp: [], udp: [] },
      canary: canaryPolicyOf({}),
    };
    story.judge.declare(service);
    const upload = { spec: { ...serviceUpload(service), ...routed, ...spec } };
    return { name: service.name, owner: { id: "1", stack: "shop" }, limitSec, upload };
  }
}

const withSite = (replicas: number, masters: number, steps: (site: Site, story: Story) => Promise<void>) =>
  Story.play(async (story) => {
    const site = new Site(story, replicas);
    const { hasSucceeded, text } = await site.deploy("good-0");
    expect([hasSucceeded, text.includes("canary")]).toEqual([true, false]);
    await story.world.sleep(20);
    await steps(site, story);
    expect([...site.trusted].filter((version) => version.includes("flaky"))).toEqual([]);
  }, masters);

describe.each([1, 3])("with %d replicas", (replicas) => {
  it("a good version gets its share, and then all requests, even if it must start sooner than that takes", () =>
    withSite(replicas, 1, async (site, { master }) => {
      const deploy = site.deploy("good-1", { limitSec: 55 });
      await site.untilTried("good-1");
      const { regular, percent } = site.router.targetsOf("web");
      expect([regular.map(({ version }) => version), percent]).toEqual([site.all("good-0"), 10]);
      expect((await master.run("status", [])).stdout).toMatch(/"canary": "canary for \d+ s/);
      const { hasSucceeded, text } = await deploy;

      expect(text).toMatch(
        /canary for 2\d s: 0 of \d+ requests failed[^]*has passed after \d+ s \(new version: 1\d\d requests, 0 errors, median/,
      );
      expect([hasSucceeded, await site.settled(30)]).toEqual([true, site.all("good-1")]);
    }));

  it("a version with errors is rolled back, and the old tasks never stop", () =>
    withSite(replicas, 3, async (site, { judge, masters }) => {
      const { hasSucceeded, text } = await site.deploy("flaky-1");

      expect(text).toMatch(
        /web: its canary has failed after \d+ s, with more errors[^]*previous version runs on all/,
      );
      expect([hasSucceeded, await site.settled(), judge.tasks.length]).toEqual([
        false,
        site.all("good-0"),
        replicas + 1,
      ]);
      for (const master of masters)
        expect((await master.run("status", [])).stdout).toContain('"rolled_back": "its canary has failed"');
    }));

  describe.each(["good-1", "flaky-1"])("the canary of %s without its deploy", (version) => {
    it.each<[string, (story: Story, site: Site) => unknown]>([
      ["nothing", () => undefined],
      ["a restart of the launcher", ({ master }) => master.daemon?.kill()],
      ["a change of the leader", (story) => story.reboot(story.master)],
      ["a reboot of all masters", (story) => story.reboot(...story.masters)],
      ["the same deploy again", (_, site) => site.deploy(version)],
      [
        "a stop and a start",
        async (story) => {
          await story.askAll("stop", { name: "web" });
          await story.world.sleep(600);
          await story.askAll("start", { name: "web" });
        },
      ],
      ["a restart", (story) => story.askAll("restart-replica", { replica: "web-1" })],
    ])("is decided after %s, and a later leader keeps that", (event, happen) =>
      withSite(replicas, 3, async (site, story) => {
        await site.begin(version);
        const isByHand = /a stop|a restart$/.test(event);
        if (isByHand) story.judge.allowFewer("web", 0);
        await happen(story, site);
        const expected = site.all(version === "good-1" ? version : "good-0");
        expect(await site.settled(300)).toEqual(expected);
        // While the old version starts too, the new one is better than none.
        if (isByHand) site.trusted.clear();
        story.judge.expectsCalm = true;
        await story.reboot(story.master);

        expect(await site.settled(60)).toEqual(expected);
      }),
    );
  });

  it.each([
    ["good-2", "with a canary", {}],
    ["good-2", "without one", { canary: undefined }],
    ["good-0", "again", {}],
  ])("a deploy of %s %s takes the place of a canary", (version, _, spec) =>
    withSite(replicas, 3, async (site) => {
      site.router.requestsPerSec = 0;
      await site.begin("flaky-1");
      const deploy = site.deploy(version, { spec });
      await site.story.world.sleep(10);
      site.router.requestsPerSec = 20;
      const { hasSucceeded, text } = await deploy;

      expect([hasSucceeded, await site.settled(30)]).toEqual([true, site.all(version)]);
      expect(text.includes("canary has passed")).toBe(version === "good-2" && !("canary" in spec));
    }),
  );
});

describe("a leader that has missed the deploy", () => {
  it("keeps the old version, and the next leader decides about the canary", () =>
    withSite(1, 3, async (site, story) => {
      site.router.requestsPerSec = 0;
      await leadAfterMissing(story, () => site.begin("flaky-1"));
      site.router.requestsPerSec = 20;
      expect((await site.settled()).sort()).toEqual(["flaky-1", "good-0"]);
      story.master.losePower();

      expect(await site.settled()).toEqual(["good-0"]);
    }));

  it("lets a version without a canary replace the old one", () =>
    withSite(1, 3, async (site, story) => {
      site.router.requestsPerSec = 0;
      await leadAfterMissing(story, () => site.begin("good-1"));
      const { master } = story;
      const service = site.installation("good-1", { spec: { canary: undefined } });
      const generation = Number(story.operator.nextGeneration());
      for (const other of story.masters.filter((one) => one !== master))
        await other.request("install-service", { ...service, generation });

      expect(await site.settled(60)).toEqual(["good-1"]);
    }));
});

it("with too few requests, the health check decides at the time limit", () =>
  withSite(2, 1, async (site) => {
    site.router.requestsPerSec = 1;
    const { hasSucceeded, text } = await site.deploy("good-1");

    expect(text).toMatch(/fewer than 100 requests after 30\d s, so the health check decides/);
    expect(hasSucceeded).toBe(true);
    const { master } = site.story;
    const events: ClusterEvent[] = [];
    await master.on(master.machine.address, "events", {}, { onEvent: (some) => events.push(...some) });
    expect(events.filter(({ kind }) => kind === "canary")).toMatchObject([
      { service: "web", reason: expect.stringContaining("the health check decides") },
    ]);
  }));

it("a failure that hits both versions is not the new one's", () =>
  withSite(2, 1, async (site) => {
    site.errorRate = 0.6;

    expect((await site.deploy("good-1")).text).toContain("canary has passed");
  }));

it("a canary that keeps crashing under its requests fails", () =>
  withSite(2, 1, async (site, { cluster }) => {
    const deploy = site.deploy("good-1");
    for (let crashes = 0; crashes < 2; crashes++) {
      await site.untilTried("good-1");
      const [{ framework = "" } = {}] = site.router.targetsOf("web").canaries;
      for (const { executors } of cluster.agents) executors.get(framework)?.crash();
      await site.story.world.sleep(3);
    }

    expect((await deploy).text).toContain("with 2 crashes");
  }));

it("a version that never starts fails as without a canary", () =>
  withSite(2, 1, async (site) => {
    expect((await site.deploy("crashing-1")).text).toContain("previous version runs on all replicas again");
  }));

it("a deploy without the canary ends it, and keeps its task", () =>
  withSite(2, 3, async (site, { judge }) => {
    await site.begin("good-1");
    const { hasSucceeded, text } = await site.deploy("good-1", { spec: { canary: undefined } });

    expect([hasSucceeded, text.includes("canary for"), judge.tasks.length]).toEqual([true, false, 4]);
  }));

it("a stopped service gets its new version without a canary", () =>
  withSite(2, 1, async (site, story) => {
    story.judge.allowFewer("web", 0);
    await story.askAll("stop", { name: "web" });

    expect((await site.deploy("good-1")).text).toContain("no canary, because no old version was serving");
  }));

it("the routes of a version wait for its canary, which gets requests at its own port", () =>
  withSite(2, 1, async (site, { master }) => {
    const port = () => parseRouting(master.disk.read(`${PATHS.tasks}/web.routes`))?.routes?.[0]?.port;
    await site.begin("good-1", { port: 9000 });
    expect([await site.settled(30), port()]).toEqual([["good-0", "good-1", "good-0"], 8000]);

    expect([await site.settled(), port()]).toEqual([site.all("good-1"), 9000]);
  }));

it("replicas that the new version adds share the canary's requests", () =>
  withSite(1, 1, async (site) => {
    const { hasSucceeded } = await site.deploy("flaky-1", { replicas: 3 });

    expect([hasSucceeded, await site.settled(60)]).toEqual([false, ["good-0"]]);
  }));

it("scaling down leaves the canary in place", () =>
  withSite(3, 1, async (site, { operator, judge }) => {
    site.router.requestsPerSec = 0;
    await site.begin("flaky-1");
    judge.allowFewer("web", 1);
    await operator.scale("web", 1);
    expect(await site.settled(60)).toEqual(["flaky-1", "good-0"]);
    site.router.requestsPerSec = 20;

    expect(new Set(await site.settled())).toEqual(new Set(["good-0"]));
  }));

it("a service that scales by load keeps its number during a canary", () =>
  withSite(1, 1, async (site, { cluster }) => {
    const scaled = { replicas: 4, autoscaling: "1,50,0,20,40" };
    await site.deploy("good-0", scaled);
    site.router.requestsPerSec = 0;
    await site.begin("good-1", scaled);
    cluster.load = 0.9;
    expect(await site.settled()).toEqual(["good-0", "good-1"]);

    expect(new Set(await site.settled(400))).toEqual(new Set(["good-1"]));
  }));

describe("in an application", () => {
  const step = (deploy: string, worker: string) => ({
    application: { name: "shop", deploy, versions: { web: "1", worker }, awaited: ["web"], started: [] },
  });

  it("a failed canary takes the other services back", () =>
    withSite(1, 3, async (site, story) => {
      await site.deploy("good-0", { name: "worker" });
      await story.world.sleep(20);
      await site.deploy("good-1", { name: "worker", ...step("1", "1") });

      expect((await site.deploy("flaky-1", step("1", "1"))).text).toContain(
        "worker runs its previous version again",
      );
      expect(await site.settled(60)).toEqual(["good-0", "good-0"]);
    }));

  it("an update that another service has undone gets a canary again when the masters repeat it", () =>
    withSite(1, 3, async (site, story) => {
      await site.deploy("good-0", { name: "worker" });
      await story.world.sleep(20);
      await site.deploy("good-1", step("1", "1"));
      await site.deploy("crashing-1", { name: "worker", ...step("1", "1") });
      expect(await site.settled(60)).toEqual(["good-0", "good-0"]);
      const { text } = await story.runProvisioner((launchers) =>
        endUpdate(launchers, step("2", "2").application),
      );

      expect(text).toContain("its canary has passed");
      expect(await site.settled(60)).toEqual(["good-1", "good-0"]);
    }));
});

it("a canary is refused if the routers keep no log", () =>
  withSite(1, 1, async (site, { master }) => {
    master.disk.put(`${PATHS.routerSettings}/settings.json`, JSON.stringify({ requestLog: false }));

    expect((await site.deploy("good-1")).text).toContain("'router.requestLog' is false");
  }));
