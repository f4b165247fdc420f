import type { PollIntervals, Launcher } from "../../../launcher/daemon/part";
import { Broadcast } from "../../../launcher/feed/broadcast";
import type { Service } from "../../../launcher/model/declared";
import { viewOf } from "../../../launcher/model/view";
import { routesPart } from "../../../launcher/routes/publisher";
import { encrypt, idOf } from "../../../launcher/routes/router";
import { installRoutes, uninstallRoutes } from "../../../launcher/routes/service-routes";
import { agentJson, masterState } from "../support/mesos-state";
import { routed, RoutedHost } from "./routed-host";

const WEB = "web 10.32.0.2 80,81 web-1";
const ROUTES = "web {}";

describe("the publishing of routes", () => {
  let host: RoutedHost;
  /** Lets a second pass, and has the part take a step with a new view, and others if it asks for them. */
  let step: () => Promise<PollIntervals | undefined>;
  /** Makes the launcher want a definition with this hash for the replica `web-1`. */
  let deploy: (hash: string) => void;

  function start(): void {
    let intervals: PollIntervals | undefined;
    const services = new Map<string, Service>();
    const launcher = {
      host,
      services,
      view: viewOf(undefined, 0),
      wake: () => void host.clock.after(0, run),
    };
    const part = routesPart(
      launcher as Partial<Launcher> as Launcher,
      new Broadcast(
        host,
        () => [],
        () => undefined,
      ),
    );
    const run = () => (intervals = part.step());
    deploy = (hash) => {
      services.set("web", { wanted: [{ replica: "web-1", hash }] } as unknown as Service);
      part.reload?.("web");
    };
    step = async () => {
      await host.clock.pass(1);
      launcher.view = viewOf(host.state, host.clock.now());
      run();
      await host.clock.pass(0);
      return intervals;
    };
  }

  const index = (replicas: string, { secret = "secret", period = 1, routes = ROUTES } = {}) =>
    `${host.clock.now()} ${period} ${idOf(secret, replicas)} ${idOf(secret, routes)} -\n`;
  const replicasAre = (text: string) => expect(host.shared("copies.id")).toBe(`${idOf("secret", text)}\n`);

  beforeEach(() => {
    host = new RoutedHost();
    host.state = masterState([routed("F-1", "web-1")]);
    host.files.put(`${host.paths.tasks}/web.routes`, `${ROUTES}\n`);
    start();
  });

  it("sends new replicas with the index for two periods", async () => {
    expect(await step()).toEqual({ stepSec: 1, viewSec: 1 });

    expect(host.shared("public/index")).toBe(`${index(WEB)}${encrypt("secret", WEB).toString("base64")}\n`);
    expect([host.shared("lag"), host.shared("leads")]).toEqual(["4\n", "yes"]);
    for (let count = 0; count < 3; count++) await step();
    expect(host.shared("public/index")).toBe(index(WEB));
  });

  describe("while an update is about to bring a replica", () => {
    const pauseAfter = async (seconds: number) => {
      await host.clock.pass(seconds - 1);
      await step();
      return host.shared("public/index")?.split("\n")[2] || undefined;
    };

    beforeEach(async () => {
      await step();
      deploy("new");
    });

    it("has agents ask more often, for a minute at most", async () => {
      expect([await pauseAfter(1), await pauseAfter(55)]).toEqual(["0.2", "0.2"]);
      expect(host.shared("public/index")).toBe(`${index(WEB)}\n0.2\n`);
      expect(await pauseAfter(5)).toBeUndefined();
    });

    it("ends that when the wanted definition serves", async () => {
      deploy(viewOf(host.state, 0).tasks[0]?.hash ?? "");

      expect(await pauseAfter(1)).toBeUndefined();
    });

    it.each([
      [10, "0.5"],
      [20, undefined],
    ])("keeps the requests of %d agents within the limit", async (count, pause) => {
      const slaves = Array.from({ length: count }, (_, at) => agentJson(at + 1));
      host.state = masterState([routed("F-1", "web-1")], { slaves });

      expect(await pauseAfter(1)).toBe(pause);
    });
  });

  it("does nothing on a cluster that never had routes, until a service gets some", async () => {
    host.files.remove(`${host.paths.tasks}/web.routes`);
    const read = jest.spyOn(host.mesos, "read");

    expect(await step()).toBeUndefined();
    expect([host.files.exists(host.paths.routes), read.mock.calls]).toEqual([false, []]);
    await installRoutes(host, "web", ROUTES);
    await step();
    expect(host.shared("public/index")).toContain(index(WEB));
  });

  it("continues at a slower rate after the last route is gone, even after a reboot", async () => {
    await installRoutes(host, "web");
    host.files.remove(host.paths.routes);
    host.state = masterState();

    expect(await step()).toBeUndefined();
    expect(host.shared("public/index")).toContain(index("", { routes: "" }));
  });

  it.each([undefined, ""])("serves no empty file if an earlier release left the marks %j", async (left) => {
    if (left !== undefined) host.putShared("public/leaving", left);
    host.state = masterState();

    await step();

    const folder = `${host.paths.routes}/public`;
    const served = host.files
      .list(folder)
      .map((name) => [name, host.shared(`public/${name}`) !== "", host.files.modes.get(`${folder}/${name}`)]);
    expect(served).toEqual(["copies", "index", "leaving", "routes"].map((name) => [name, true, 0o644]));
  });

  it("keeps the marks of an earlier release, until they expire", async () => {
    host.putShared("public/leaving", `F-1 ${host.clock.now()}\n`);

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

  it("leaves the index as it is while no master leads", async () => {
    await step();
    const before = host.shared("public/index");
    host.state = undefined;

    await step();

    expect([host.shared("public/index"), host.shared("leads")]).toEqual([before, ""]);
  });

  it("keeps the replicas while a new leader lacks agents, and publishes nothing if it knows none", async () => {
    await step();
    const lacking = {
      elected_time: host.clock.now(),
      recovered_slaves: [{ id: "A-2", hostname: "10.0.1.2" }],
    };
    host.state = masterState([], lacking);
    await step();
    expect(host.shared("public/index")).toContain(index(WEB));

    const before = host.shared("public/index");
    start();
    await step();
    expect(host.shared("public/index")).toBe(before);

    await host.clock.pass(host.periods.SETTLE_SEC);
    await step();
    replicasAre("");
  });

  it("slows down on a large cluster", async () => {
    const numbers = Array.from({ length: 51 }, (_, at) => at + 1);
    const frameworks = numbers.map((number) => routed(`F-${number}`, `web-${number}`));
    host.state = masterState(frameworks, { slaves: numbers.map((number) => agentJson(number)) });

    expect(await step()).toEqual({ stepSec: 3, viewSec: 3 });
    expect([host.shared("public/index")?.split(" ")[1], host.shared("lag")]).toEqual(["3", "10\n"]);
  });

  it("shares everything again when the router gets another secret", async () => {
    await step();
    host.setUpRouter("other");

    await step();

    expect(host.shared("public/index")).toContain(index(WEB, { secret: "other" }));
    expect(host.shared("public/routes")).toBe(encrypt("other", ROUTES).toString("latin1"));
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

    expect(host.shared("public/index")).toContain(index(WEB));
  });

  it("logs a failure once, and tries again", async () => {
    const run = jest.spyOn(host.processes, "run").mockResolvedValue({ code: 5, stdout: "", stderr: "" });
    for (let count = 0; count < 6; count++) await step();
    expect([host.logged.length, host.shared("public/index")]).toEqual([1, undefined]);

    run.mockRestore();
    for (let count = 0; count < 2; count++) await step();
    replicasAre(WEB);
  });

  it("ends with an index without routes when the launcher is removed", async () => {
    await step();

    await uninstallRoutes(host);

    expect(host.shared("public/index")).toBe(`${host.clock.now() + 1} 3 - - -\n`);
    expect(["lag", "names", "leads"].map((name) => host.shared(name))).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });
});
