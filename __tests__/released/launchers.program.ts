/** Until the next deploy, new commands meet the launcher of `DOCUMENTED_RELEASE`. A colleague's commands of that release meet a new one. */
import { join } from "node:path";
import { restore } from "../../cli/commands/restore";
import type { DeployedCluster, DeployedProject } from "../../client/cluster/deployed-cluster";
import { Session } from "../../client/cluster/launcher/session";
import { declaredReplicas, isStopped } from "../../client/cluster/replicas";
import { chooseBackup, repositoriesOf } from "../../client/cluster/volumes/backups";
import { startLockSession, switchData } from "../../client/cluster/volumes/volume-data";
import { checkOutRelease, DOCUMENTED_RELEASE } from "../../development/package/extract-commit";
import type { RequestName } from "../../machines/protocol/requests";
import { FORMER_NAMES } from "../../machines/protocol/requests/former-names";
import { HANDLERS } from "../../machines/launcher/api/handlers";
import { withoutLauncher } from "../../machines/launcher/system/control-socket";
import { channelTo } from "../launcher/support/in-process";
import { definitionOf } from "../launcher/support/mesos-state";
import { TestHost } from "../launcher/support/test-host";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { answerRequests } from "../support/fake-launcher";

jest.mock("../../client/cluster/launcher/sessions");
jest.mock("../../client/cluster/service-control");
jest.mock("../../client/cluster/ssh/stream", () => ({
  Interrupted: class extends Error {},
  firstLine: async () => '{"isHeld":true}',
}));
jest.mock("../../client/cluster/volumes/backup-lines");
jest.mock("../../client/cluster/volumes/backups");
jest.mock("../../client/cluster/volumes/missing-folders", () => ({ missingFolders: async () => [] }));
jest.mock("../../client/cluster/volumes/uploads");
jest.mock("../../client/cluster/volumes/volume-data");
jest.mock("../../client/terminal/interrupt", () => ({
  ...jest.createMockFromModule<object>("../../client/terminal/interrupt"),
  onEndSignals: () => () => undefined,
}));
jest.mock("../../client/terminal/print");

const TODAY = { Session, HANDLERS, withoutLauncher, channelTo, TestHost };
type Code = typeof TODAY;

const { directory, remove } = temporaryDirectory();
afterAll(remove);

let released: Code;
beforeAll(() => {
  checkOutRelease(directory, DOCUMENTED_RELEASE, ["__tests__/launcher/support", "__tests__/support"]);
  const modules = [
    "client/cluster/launcher/session",
    "machines/launcher/api/handlers",
    "machines/launcher/system/control-socket",
    "__tests__/launcher/support/in-process",
    "__tests__/launcher/support/test-host",
  ].map((path) => jest.requireActual<object>(join(directory, path)));
  released = Object.assign({}, ...modules) as Code;
  // That release calls this method `ask`.
  const { prototype } = released.Session;
  prototype.request = Reflect.get(prototype, "ask") as Session["request"];
}, 120_000);

/** A master that has the service `web` with the volume `data`, and a function that sends it a request. */
function connect(client: Code, launcher: Code) {
  const host = new launcher.TestHost();
  const volumes = [{ host_path: "/volumes/data/data", container_path: "/data", mode: "RW" }];
  const container = { ...definitionOf("x").container, volumes } as never;
  host.install(definitionOf("web-1-20260101000000", {}, { container }));
  const session = new client.Session("master", (_, to) =>
    launcher.channelTo(host, launcher.withoutLauncher(host), to),
  );
  return (request: string, params = {}): Promise<unknown> =>
    host.clock.until(session.request(request as RequestName, params as never));
}

const OWNER = { id: "1", stack: "shop" };

it.each([
  ["today's commands with the released launcher", true, ["stop", "start", "remove-task"], "isStopped"],
  ["the released commands with today's launcher", false, ["pause", "resume", "release-service"], "isPaused"],
] as const)("%s stop, start and remove a service", async (_, isNew, [stop, start, removal], field) => {
  const send = isNew ? connect(TODAY, released) : connect(released, TODAY);

  await send(stop, { name: "web" });
  expect(await send("declarations")).toMatchObject([{ name: "web", [field]: true }]);
  expect(await send("status")).toMatchObject([{ service: "web", unit: "inactive" }]);

  await send(start, { name: "web" });
  expect(await send("declarations")).toMatchObject([{ name: "web", [field]: false }]);
  expect(await send("status")).toMatchObject([{ service: "web", unit: "active" }]);

  await send(removal, { name: "web", owner: OWNER });
  expect(await send("declarations")).toEqual([]);
});

it("`restore` stops a service on the released launcher while it switches the data", async () => {
  const cluster = { masters: ["master"], volumes: [{ name: "data" }] } as unknown as DeployedCluster;
  const send = connect(TODAY, released);
  answerRequests((request, params) => send(request, params));
  const seen: boolean[] = [];
  const look = async () => seen.push(...(await declaredReplicas(cluster)).map(isStopped));
  const input = { write: () => undefined, end: () => undefined };
  jest.mocked(repositoriesOf).mockResolvedValue([{}] as never);
  jest.mocked(chooseBackup).mockResolvedValue({ short_id: "4f2a9c1e" } as never);
  jest.mocked(startLockSession).mockReturnValue({ input, ended: Promise.resolve() } as never);
  jest.mocked(switchData).mockImplementation(() => look().then(() => false));

  await restore({ cluster: async () => cluster } as DeployedProject, "data", undefined, { from: "backups" });
  await look();

  expect(seen).toEqual([true, false]);
});

it("each released request has its name still, or is a former name", () => {
  // Only a response with `awaitsRoutes` leads to this one, and today's launcher sends none.
  const names = Object.keys(released.HANDLERS).filter((name) => name !== "take-routes");

  expect(names.filter((name) => !(name in HANDLERS)).sort()).toEqual(Object.values(FORMER_NAMES).sort());
  expect(names.filter((name) => name in FORMER_NAMES)).toEqual([]);
});
