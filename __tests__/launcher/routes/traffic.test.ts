import { generationAt } from "../../../machines/protocol/generation";
import type { TrafficRule } from "../../../lib/contracts/traffic-rules";
import { writeClaims } from "../../../machines/launcher/commands/owners";
import { markOutgoing } from "../../../machines/launcher/commands/services/outgoing";
import { offerRoutes } from "../../../machines/launcher/routes/versions";
import { removeTasksCommand } from "../../../machines/launcher/commands/services/remove-services";
import type { Launcher } from "../../../machines/launcher/daemon/controller";
import type { TopicWriter } from "../../../machines/launcher/feed/broadcast";
import { readService } from "../../../machines/launcher/model/declared";
import { changeMarks } from "../../../machines/launcher/routes/marks";
import { installRoutes } from "../../../machines/launcher/routes/service-routes";
import { Sources } from "../../../machines/launcher/routes/sources";
import { TrafficController } from "../../../machines/launcher/traffic/controller";
import type { Rows } from "../../../machines/runtime/feed/table";
import { type Task, viewOf } from "../../../machines/runtime/model/view";
import { deployOf } from "../../support/commits";
import { Master } from "../services/master";
import { specOf } from "../support/mesos-state";
import { RoutedHost } from "./routed-host";

/** A master whose launcher keeps the rules. */
class RuledHost extends RoutedHost {
  /** Undefined while it publishes no table. */
  public fed?: string[];
  public others: readonly RuledHost[] = [];
  private readonly controller: TrafficController;

  constructor() {
    super();
    changeMarks(this, []);
    this.mesos.read = async (endpoint, path) =>
      this.others[this.mesos.masters().indexOf(endpoint) - 1]?.shared(
        path.replace("/assets/cdktf-mesos", "public"),
      );
    const set = (_: string, rows?: Rows<unknown>) => void (this.fed = rows && [...rows.keys()]);
    const launcher = { host: this, view: viewOf(this.state, 0), wake: () => this.step() };
    this.controller = new TrafficController(
      launcher as Partial<Launcher> as Launcher,
      { set } as Partial<TopicWriter> as TopicWriter,
    );
  }

  public step = () => this.controller.reconcile();

  public async run10Seconds(): Promise<this> {
    await this.clock.pass(10);
    this.step();
    await this.clock.pass(1);
    return this;
  }

  public async add(...rules: TrafficRule[]): Promise<this> {
    await this.request("add-traffic-rules", { rules });
    return this.run10Seconds();
  }
}

const CLOSED: TrafficRule = { kind: "maintenance", target: "web", allowed: ["198.51.100.7"], time: 100 };
const blockOn = ({ clock }: RuledHost): TrafficRule => ({
  kind: "block",
  target: "203.0.113.7",
  time: 100,
  until: clock.now() + 60,
});

describe("blocks and maintenance on the masters", () => {
  it("go to the routers, and to the other masters only in encrypted form", async () => {
    const host = new RuledHost();
    await host.add(CLOSED, blockOn(host));

    expect(host.fed).toEqual(["block::203.0.113.7", "maintenance::web"]);
    expect(Buffer.from(host.shared("public/traffic-rules") ?? "", "base64").toString()).toMatch(
      /^Salted__(?![^]*198\.51)/,
    );
  });

  it("reach a master that has missed them, before that publishes anything", async () => {
    const late = new RuledHost();
    late.others = [await new RuledHost().add(CLOSED)];
    late.step();
    expect(late.fed).toBeUndefined();
    await late.clock.pass(1);

    expect(late.fed).toEqual(["maintenance::web"]);
    expect((await late.request("traffic-rules", {})).result.rules).toEqual([CLOSED]);
  });

  it("do not come back from a master that has missed their end", async () => {
    const [stale, current] = [
      await new RuledHost().add(CLOSED),
      await new RuledHost().add({ ...CLOSED, time: 101, isEnded: true }),
    ];
    [stale.others, current.others] = [[current], [stale]];

    expect([(await current.run10Seconds()).fed, (await stale.run10Seconds()).fed]).toEqual([[], []]);
  });

  it("do not come back from a master that was off for days after a maintenance had got an end", async () => {
    const [stale, current] = [await new RuledHost().add(CLOSED), new RuledHost()];
    await current.add({ ...CLOSED, time: 101, until: current.clock.now() + 60 });
    await current.clock.pass(3 * 86_400);
    await current.run10Seconds();
    current.others = [stale];

    expect((await current.run10Seconds()).fed).toEqual([]);
  });

  it("pass to the successor of the only master", async () => {
    const [old, next] = [await new RuledHost().add(CLOSED), new RuledHost()];
    for (const record of (await old.request("hand-over", {})).result)
      next.files.put(`${next.paths.handOver}/${record.name}`, JSON.stringify(record));

    expect((await next.run10Seconds()).fed).toEqual(["maintenance::web"]);
    expect(next.files.list(next.paths.handOver)).toEqual([]);
    expect((await next.request("traffic-rules", {})).result.rules).toEqual([CLOSED]);
  });

  it("are forgotten a day after their time", async () => {
    const host = new RuledHost();
    await host.add(CLOSED, blockOn(host));
    await host.clock.pass(86_500);

    expect((await host.run10Seconds()).fed).toEqual(["maintenance::web"]);
  });

  it.each<Partial<TrafficRule>>([
    { target: "web\nb" },
    { allowed: ["all"] },
    { successors: ["web\nb"] },
    { kind: "block", until: 1 },
    { kind: "block", target: "192.0.2.1" },
  ])("are refused with %j", async (wrong) => {
    await expect(new RuledHost().add({ ...CLOSED, ...wrong })).rejects.toThrow("this is no rule");
  });
});

describe("maintenance during a deploy", () => {
  const lineOf = (name: string, paths: string[], ports: object[] = []): string =>
    `${name} ${JSON.stringify({ routes: paths.map((path) => ({ host: "shop.lan", path })), ports })}`;
  const ruleOn = async (host: RuledHost) => (await host.request("traffic-rules", {})).result.rules[0];
  let host: RuledHost;

  beforeEach(async () => {
    host = new RuledHost();
    await installRoutes(host, "web", lineOf("web", ["", "/api"]));
    // As the release before has stored it.
    host.files.put(`${host.paths.root}/traffic-rules.json`, JSON.stringify([CLOSED]));
  });

  it("passes to a renamed service, with all that it gains, before the routers get its routes", async () => {
    markOutgoing(host, "web");
    writeClaims(host, "web", [{ id: "1", stack: "shop", kind: "service", hasLeft: true }]);
    await offerRoutes(host, "front", lineOf("front", ["", "/new"], [{ protocol: "tcp", port: 8000 }]));

    expect(await ruleOn(host)).toEqual({
      ...CLOSED,
      entrances: ["shop.lan", "shop.lan/api", "shop.lan/new", "tcp 8000"],
      successors: ["front"],
    });
  });

  it("passes on also if the old service is removed first, and again at the next rename", async () => {
    for (const [old, next] of [
      ["web", "front"],
      ["front", "shop"],
    ] as const) {
      await host.run("stop-service", removeTasksCommand, [old]);
      await offerRoutes(host, next, lineOf(next, [""]));
    }

    expect((await ruleOn(host))?.successors).toEqual(["front", "shop"]);
  });

  it("keeps only the moved route closed at a service that has others", async () => {
    await offerRoutes(host, "api", lineOf("api", ["/v2"]));
    await offerRoutes(host, "web", lineOf("web", [""]));
    await offerRoutes(host, "api", lineOf("api", ["/v2", "/api"]));

    expect(await ruleOn(host)).toEqual({ ...CLOSED, entrances: ["shop.lan", "shop.lan/api"] });
  });

  it("tells a master that has missed the rename, and ends there too", async () => {
    const late = await new RuledHost().add({ ...CLOSED, entrances: ["a.lan"] });
    await offerRoutes(host, "web", undefined);
    await offerRoutes(host, "front", lineOf("front", [""]));
    late.others = [await host.run10Seconds()];

    expect(await ruleOn(await late.run10Seconds())).toMatchObject({
      entrances: ["a.lan", "shop.lan", "shop.lan/api"],
      successors: ["front"],
    });
    await host.add({ kind: "maintenance", target: "web", time: 101, isEnded: true });
    expect((await late.run10Seconds()).fed).toEqual([]);
  });
});

describe("the release of a replica", () => {
  it("is the last one with its definition, so that two versions differ during an update", async () => {
    const master = new Master();
    const sources = new Sources(master);
    const tasks: Task[] = [];
    const rows = async () => {
      await master.clock.pass(10);
      return [...sources.rows([], tasks).values()];
    };
    for (const digit of [1, 2]) {
      const upload = { spec: { ...specOf({ name: "web", image: `app:${digit}` }), replicas: 1 } };
      await master.request("install-service", {
        name: "web",
        upload,
        generation: generationAt(master.clock.now()),
        by: deployOf(digit),
      });
      tasks.push({
        ...readService(master, "web").wanted[0],
        address: `10.32.0.${digit}`,
        route: { rank: 2 },
      } as Task);
      await rows();
    }
    expect(await rows()).toEqual([`web-1 ${deployOf(1).id} 1111111`, `web-1 ${deployOf(2).id} 2222222`]);

    await master.request("record-release", {
      by: deployOf(3),
      declared: [{ commit: deployOf(3).commit, names: ["web"] }],
    });
    expect((await rows())[1]).toBe(`web-1 ${deployOf(3).id} 3333333`);
  });
});
