import type { Launcher, PollIntervals } from "../../../machines/launcher/daemon/controller";
import type { TopicWriter } from "../../../machines/launcher/feed/broadcast";
import { RoutesPublisher } from "../../../machines/launcher/routes/publisher";
import { installRoutes, uninstallRoutes } from "../../../machines/launcher/routes/service-routes";
import type { Rows } from "../../../machines/runtime/feed/table";
import { viewOf } from "../../../machines/runtime/model/view";
import { idOf } from "../../../machines/runtime/router/encryption";
import { masterState } from "../support/mesos-state";
import { routed, RoutedHost } from "./routed-host";

const WEB = "web 10.32.0.2 80,81 web-1";
const ROUTES = "web {}";

describe("the publishing of routes", () => {
  let host: RoutedHost;
  /** Lets a second pass, and has the part take a step with a new view, and others if it asks for them. */
  let step: () => Promise<PollIntervals | undefined>;
  /** The tables of the feed. */
  let fed: Map<string, Rows<unknown> | undefined>;

  function start(): void {
    let intervals: PollIntervals | undefined;
    const launcher = {
      host,
      services: new Map(),
      view: viewOf(undefined, 0),
      wake: () => void host.clock.after(0, run),
    };
    fed = new Map();
    const writer: Partial<TopicWriter> = {
      isWanted: true,
      leaving: new Set(),
      set: (table, rows) => void fed.set(table, rows),
      setServed: () => undefined,
    };
    const controller = new RoutesPublisher(launcher as Partial<Launcher> as Launcher, writer as TopicWriter);
    const run = () => (intervals = controller.reconcile());
    step = async () => {
      await host.clock.pass(1);
      launcher.view = viewOf(host.state, host.clock.now());
      run();
      await host.clock.pass(0);
      return intervals;
    };
  }

  const linesOf = (table: string) => fed.get(table) && [...(fed.get(table)?.values() ?? [])].join("\n");
  const replicasAre = (text?: string) => expect(linesOf("replicas")).toBe(text);

  beforeEach(() => {
    host = new RoutedHost();
    host.state = masterState([routed("F-1", "web-1")]);
    host.files.put(`${host.paths.tasks}/web.routes`, `${ROUTES}\n`);
    start();
  });

  it("feeds routes and replicas, and notes that this master leads", async () => {
    expect(await step()).toEqual({ reconcileSec: 1, viewSec: 1 });

    expect([linesOf("routes"), linesOf("replicas")]).toEqual([ROUTES, WEB]);
    expect([host.shared("lag"), host.shared("leads")]).toEqual(["4\n", "yes"]);
  });

  it("feeds empty tables at a slower rate while no service has routes, so that a router drops those that it has", async () => {
    await installRoutes(host, "web");
    host.files.remove(host.paths.routes);
    host.state = masterState();

    expect(await step()).toBeUndefined();
    expect([linesOf("routes"), linesOf("replicas")]).toEqual(["", ""]);

    await installRoutes(host, "web", ROUTES);
    await step();
    expect(linesOf("routes")).toBe(ROUTES);
  });

  it("has Mesos serve only the marks, in a file that is never empty", async () => {
    await step();

    const folder = `${host.paths.routes}/public`;
    expect(host.files.list(folder)).toEqual(["leaving"]);
    expect([host.shared("public/leaving"), host.files.modes.get(`${folder}/leaving`)]).toEqual(["\n", 0o644]);
  });

  it("keeps the marks of an earlier process, until they expire", async () => {
    host.putShared(`marks/F-1 ${host.clock.now()}`, "");

    await step();
    replicasAre("web");
    await host.clock.pass(host.periods.LEAVING_SEC);
    await step();
    replicasAre(WEB);
  });

  it("follows the marks of another master at once, though a third one does not answer", async () => {
    let marks = "\n";
    host.mesos.read = async (endpoint) =>
      endpoint === "10.0.0.2:5050" ? marks : host.clock.sleep(2).then(() => undefined);
    for (let count = 0; count < 4; count++) await step();
    replicasAre(WEB);

    marks = `F-1 ${host.clock.now()}\n`;
    await step();

    replicasAre("web");
  });

  it("leaves the replicas as they are while no master leads", async () => {
    await step();
    host.state = undefined;

    await step();

    expect([linesOf("replicas"), host.shared("leads")]).toEqual([WEB, ""]);
  });

  it("keeps the replicas while a new leader lacks agents, and publishes nothing if it knows none", async () => {
    await step();
    const lacking = {
      elected_time: host.clock.now(),
      recovered_slaves: [{ id: "A-2", hostname: "10.0.1.2" }],
    };
    host.state = masterState([], lacking);
    await step();
    replicasAre(WEB);

    start();
    await step();
    replicasAre(undefined);

    await host.clock.pass(host.periods.SETTLE_SEC);
    await step();
    replicasAre("");
  });

  it("slows down on a large cluster", async () => {
    const numbers = Array.from({ length: 51 }, (_, at) => at + 1);
    const frameworks = numbers.map((number) => routed(`F-${number}`, `web-${number}`));
    host.state = masterState(frameworks);

    expect(await step()).toEqual({ reconcileSec: 3, viewSec: 3 });
    expect(host.shared("lag")).toBe("8\n");
  });

  it("shares everything again when the router gets another secret", async () => {
    await step();
    host.setUpRouter("other");

    await step();

    replicasAre(WEB);
    expect(host.shared("routes.id")).toBe(`${idOf("other", ROUTES)}\n`);
  });

  it("stops as soon as the router's removal begins", async () => {
    await step();
    host.files.remove(`${host.paths.units}/mesos-certificates.service`);
    host.files.remove(host.paths.routes);

    expect(await step()).toBeUndefined();
    expect(host.files.exists(host.paths.routes)).toBe(false);
  });

  it.each([0, 1])("begins again when the router is back after %d steps", async (steps) => {
    await step();
    host.removeRouter();
    if (steps > 0) await step();
    host.setUpRouter();

    await step();

    replicasAre(WEB);
  });

  it("logs a failure once, and tries again", async () => {
    const lock = jest.spyOn(host.files, "lock").mockResolvedValue(undefined);
    for (let count = 0; count < 6; count++) await step();
    expect([host.logged.length, linesOf("replicas")]).toEqual([1, undefined]);

    lock.mockRestore();
    for (let count = 0; count < 2; count++) await step();
    replicasAre(WEB);
  });

  it("leaves no names to certify when the launcher is removed", async () => {
    await step();

    uninstallRoutes(host);

    expect(["lag", "names", "leads"].map((name) => host.shared(name))).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });
});
