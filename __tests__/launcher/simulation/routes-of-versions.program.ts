/** Routes go in and roll back with their version, on all masters and in simulated time. */
import type { ApplicationUpdateInput } from "../../../lib/contracts/deploy-provisioners";
import type { RouteSpec } from "../../../lib/contracts/task-spec";
import { endUpdate, installService } from "../../../client/cluster/provisioners/deploy/tasks";
import { parseRouting } from "../../../machines/launcher/routes/service-routes";
import { PATHS } from "./host-process";
import { Story } from "./story";
import { type ServiceSpec, serviceUpload } from "./workload";

const OFFICE = ["192.0.2.0/24"];
const owner = { id: "1", stack: "shop" };
const [OPEN, CLOSED] = [{ port: 9000 }, { port: 8000, cidrs: OFFICE }];
type Route = Pick<RouteSpec, "port" | "cidrs">;

function installation(story: Story, name: string, version: string, route?: Route) {
  const service: ServiceSpec = { name, version, replicas: 2, update: "START_FIRST", isChecked: true };
  const routing = route && { routes: [{ path: "", certificate: "none", isPublic: false, ...route }] };
  story.judge.declare(service);
  return { name, owner, limitSec: 100, upload: { spec: { ...serviceUpload(service), routing } } };
}

async function deploy(
  story: Story,
  name: string,
  version: string,
  route?: Route,
  application?: ApplicationUpdateInput,
): Promise<boolean> {
  const service = { ...installation(story, name, version, route), application };
  return (await story.runProvisioner((launchers) => installService(launchers, service))).hasSucceeded;
}

/** A deploy that is killed before its wait. */
async function install(story: Story, version: string, route: Route): Promise<void> {
  const generation = Number(story.operator.nextGeneration());
  await story.askAll("install-service", { ...installation(story, "web", version, route), generation });
}

/** The route of a service, if all masters agree on it. */
function routeOf({ masters }: Story, name = "web"): Route | undefined {
  const [first, ...others] = masters.map(({ disk }) => {
    const [route] = parseRouting(disk.read(`${PATHS.tasks}/${name}.routes`))?.routes ?? [];
    return route && { port: route.port, cidrs: route.cidrs };
  });
  expect(others).toEqual([first, first]);
  return first;
}

const withWeb = (route: Route, steps: (story: Story) => Promise<void>) =>
  Story.play(async (story) => {
    for (const { disk } of story.masters) {
      disk.put(`${PATHS.router}/lib/router.sh`, "");
      disk.put(`${PATHS.routerSettings}/secret`, "secret");
      // These agents have no routers that could confirm a change.
      disk.put(`${PATHS.routerSettings}/settings.json`, JSON.stringify({ scaledGroups: ["cpus"] }));
    }
    expect(await deploy(story, "web", "good-0", route)).toBe(true);
    await story.world.sleep(20);
    await steps(story);
  }, 3);

it("a version that crashes takes neither the guard nor the port of the old one", () =>
  withWeb(CLOSED, async (story) => {
    expect(await deploy(story, "web", "crashing-1", OPEN)).toBe(false);
    await story.world.sleep(60);

    expect([story.running, routeOf(story)]).toEqual([["web-1:good-0", "web-2:good-0"], CLOSED]);
  }));

it.each([
  [CLOSED, true],
  [OPEN, false],
])("whether a failed deploy of %j says which routes serve: %s", (route, says) =>
  withWeb(OPEN, async (story) => {
    const service = installation(story, "web", "crashing-1", route);

    const { text } = await story.runProvisioner((launchers) => installService(launchers, service));

    expect(text.includes("the previous routes and ports serve")).toBe(says);
  }),
);

it("a stricter guard applies at once, and stays after a rollback until a deploy drops it", () =>
  withWeb(OPEN, async (story) => {
    await install(story, "crashing-1", CLOSED);
    expect(routeOf(story)).toEqual({ ...OPEN, cidrs: OFFICE });

    await story.world.sleep(200);
    expect(routeOf(story)).toEqual({ ...OPEN, cidrs: OFFICE });

    expect(await deploy(story, "web", "good-0", OPEN)).toBe(true);
    expect(routeOf(story)).toEqual(OPEN);
  }));

it("a looser guard applies once the version is proven, also without a deploy that waits", () =>
  withWeb(CLOSED, async (story) => {
    await install(story, "good-1", OPEN);
    while (story.running.some((task) => task.endsWith("good-0"))) {
      expect(routeOf(story)).toEqual(CLOSED);
      await story.world.sleep(1);
    }
    await story.world.sleep(30);

    expect(routeOf(story)).toEqual(OPEN);
  }));

it("a deploy ends only when the leader has the new routes", () =>
  withWeb(CLOSED, async (story) => {
    expect(await deploy(story, "web", "good-1", OPEN)).toBe(true);

    expect(story.master.disk.read(`${PATHS.tasks}/web.routes`)).not.toContain("cidrs");
  }));

it("the old routes stay if the leader dies during a bad update", () =>
  withWeb(CLOSED, async (story) => {
    await install(story, "crashing-1", OPEN);
    await story.reboot(story.master);
    await story.world.sleep(300);

    expect([story.running, routeOf(story)]).toEqual([["web-1:good-0", "web-2:good-0"], CLOSED]);
  }));

it("a service without routes keeps the old ones until it is proven", () =>
  withWeb(CLOSED, async (story) => {
    expect([await deploy(story, "web", "crashing-1"), routeOf(story)]).toEqual([false, CLOSED]);

    await deploy(story, "web", "good-2");
    await story.world.sleep(30);
    expect(routeOf(story)).toBeUndefined();
  }));

it("routes return with their application, and come again with its next deploy", () =>
  withWeb(CLOSED, async (story) => {
    const step = (id: string, worker: string) => ({
      name: "shop",
      deploy: id,
      versions: { web: "1", worker },
      awaited: [],
      started: [],
    });
    await deploy(story, "worker", "good-0");
    await story.world.sleep(20);

    await deploy(story, "web", "good-1", OPEN, step("1", "1"));
    expect(await deploy(story, "worker", "crashing-1", undefined, step("1", "1"))).toBe(false);
    await story.world.sleep(60);
    expect([story.running[0], routeOf(story)]).toEqual(["web-1:good-0", CLOSED]);

    // Terraform counts web as deployed.
    await deploy(story, "worker", "good-2", undefined, step("2", "2"));
    await story.runProvisioner((launchers) => endUpdate(launchers, step("2", "2")));
    await story.world.sleep(30);
    expect([story.running[0], routeOf(story)]).toEqual(["web-1:good-1", OPEN]);
  }));

it.each([
  ["good-1", { front: CLOSED }],
  ["crashing-1", { web: { ...OPEN, cidrs: OFFICE } }],
])("after a renaming to %s, the route is %j", (version, expected) =>
  withWeb(OPEN, async (story) => {
    story.judge.allowFewer("web", 0);
    await story.askAll("remove-task", { name: "web", owner, declared: ["front"] });
    await deploy(story, "front", version, CLOSED);
    await story.world.sleep(30);

    expect({ web: routeOf(story), front: routeOf(story, "front") }).toEqual(expected);
  }),
);
