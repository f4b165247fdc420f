import { generationAt } from "../../../lib/contracts/generation";
import type { TrafficRule } from "../../../lib/contracts/traffic-rules";
import type { Launcher } from "../../../machines/launcher/daemon/part";
import type { TopicWriter } from "../../../machines/launcher/feed/broadcast";
import { readService } from "../../../machines/launcher/model/declared";
import { changeMarks } from "../../../machines/launcher/routes/marks";
import { Sources } from "../../../machines/launcher/routes/sources";
import { TrafficRules } from "../../../machines/launcher/traffic/keeper";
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
  private readonly part: TrafficRules;

  constructor() {
    super();
    changeMarks(this, []);
    this.mesos.read = async (endpoint, path) =>
      this.others[this.mesos.masters().indexOf(endpoint) - 1]?.shared(
        path.replace("/assets/cdktf-mesos", "public"),
      );
    const set = (_: string, rows?: Rows<unknown>) => void (this.fed = rows && [...rows.keys()]);
    const launcher = { host: this, view: viewOf(this.state, 0), wake: () => this.step() };
    this.part = new TrafficRules(
      launcher as Partial<Launcher> as Launcher,
      { set } as Partial<TopicWriter> as TopicWriter,
    );
  }

  public step = () => this.part.step();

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
    { kind: "block", until: 1 },
    { kind: "block", target: "192.0.2.1" },
  ])("are refused with %j", async (wrong) => {
    await expect(new RuledHost().add({ ...CLOSED, ...wrong })).rejects.toThrow("this is no rule");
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

    await master.request("record-deploy", {
      by: deployOf(3),
      declared: [{ commit: deployOf(3).commit, names: ["web"] }],
    });
    expect((await rows())[1]).toBe(`web-1 ${deployOf(3).id} 3333333`);
  });
});
