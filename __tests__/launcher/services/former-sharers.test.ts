import { readDefinition, readService } from "../../../machines/launcher/model/declared";
import type { TaskInfo } from "../../../machines/runtime/model/definition";
import { sharersOf } from "../../../machines/launcher/model/sharers";
import { viewOf } from "../../../machines/runtime/model/view";
import { readVolumeUse } from "../../../machines/launcher/model/volume-use";
import { volumesBlocker } from "../../../machines/launcher/services/volumes";
import { agentJson, masterState, taskJson, jobSettings, volumeOf } from "../support/mesos-state";
import { VOLUME } from "../support/scripted-launcher";
import { FIRST, Master, SECOND, SILENT, THIRD, uploaded, UPLOADS } from "./master";

const LOGS = "volume-logs@a";
const MOUNTING = { volumes: [volumeOf(VOLUME)] };

let master: Master;
beforeEach(() => {
  master = new Master();
  master.state = masterState([], { slaves: [agentJson(1, { resources: { [VOLUME]: 1 } })] });
});

/** Deploys the amendments of a stack in which some services mount a volume together, and others do not. */
async function declare(sharing: string[], others: string[] = [], volume = VOLUME): Promise<void> {
  const lineOf = (name: string): string => {
    const sharers = sharing.includes(name) ? sharing.filter((one) => one !== name) : [];
    return `${name} ${JSON.stringify(sharers.length > 0 ? { sharers: { [volume]: sharers } } : {})}\n`;
  };
  master.serveSharedFile();
  master.files.put(`${UPLOADS}/amendments`, [...sharing, ...others].map(lineOf).join(""));
  expect(await master.command("amend-services", [`${UPLOADS}/amendments`])).toEqual(SILENT);
}

const sharers = (...names: string[]): string[][] => names.map((name) => sharersOf(master, name, VOLUME));

/** Why the wanted version of web cannot start while another service has the volume. */
function obstacleBeside(other: string): Promise<string | undefined> {
  const id = `${other}-1-${FIRST}`;
  const executors = [{ id, tasks: [taskJson(id, { resources: { [VOLUME]: 1 } })] }];
  master.mesos.agentState = async () => ({ id: "A-1", frameworks: [{ id: "F", executors }] });
  const [task] = readService(master, "web").wanted;
  if (task === undefined) throw new Error("web is not installed");
  const use = readVolumeUse(master, "web", readDefinition(master, task.id) as TaskInfo);
  expect([...use.keys()]).toEqual([VOLUME]);
  return volumesBlocker(master, viewOf(master.state, 0), task, use).then((found) => found?.why);
}

describe("an update takes the volume from web, which shared it with db", () => {
  beforeEach(async () => {
    await declare(["db", "web"]);
    await master.deploy(FIRST, uploaded("1", MOUNTING));
    master.runs({ id: `web-1-${FIRST}`, hash: readService(master, "web").wanted[0]?.hash });
  });

  async function updateAndGoBack(): Promise<void> {
    await master.deploy(SECOND, uploaded("2"));
    const { stdout } = await master.command("previous-version", ["web", SECOND]);
    expect(await master.command("roll-back", ["web", SECOND], stdout)).toEqual(SILENT);
  }

  it("and is undone: the old version starts beside db, and db restarts beside it", async () => {
    await declare(["db"], ["web"]);
    await updateAndGoBack();

    expect([await obstacleBeside("db"), sharers("db")]).toEqual([undefined, [["web"]]]);
  });

  it("and is undone after two tries, of which the first has ended the old version", async () => {
    await declare(["db"], ["web"]);
    await master.deploy(SECOND, uploaded("2"));
    master.files.remove(`${master.paths.tasks}/web-1-${FIRST}.json`);
    master.runs();
    await master.deploy(THIRD, uploaded("3"));

    expect(sharers("db", "web")).toEqual([["web"], ["db"]]);
  });

  it("and is undone: a rollback to an earlier image starts beside db too", async () => {
    await declare(["db"], ["web"]);
    await updateAndGoBack();

    await master.request("set-image", {
      name: "web",
      image: "web:0123456789abcdef",
      generation: Number(THIRD),
    });
    expect(await obstacleBeside("db")).toBeUndefined();
  });

  it("and gives it to cache: the old version never runs beside that", async () => {
    await declare(["db", "cache"], ["web"]);
    await updateAndGoBack();

    expect(await obstacleBeside("cache")).toMatch("has not ended");
    expect(sharers("db", "cache", "web")).toEqual([["cache", "web"], ["db"], ["db"]]);
  });

  it("for good: they no longer share it when web mounts it from another stack", async () => {
    await declare(["db"], ["web"]);
    await master.deploy(SECOND, uploaded("2"));
    for (const file of [`web-1-${FIRST}.json`, "web.previous"])
      master.files.remove(`${master.paths.tasks}/${file}`);
    await master.deploy(THIRD, uploaded("3", MOUNTING));

    expect(sharers("db", "web")).toEqual([[], []]);
    expect(master.names()).not.toContain("web.sharers");
  });

  it("by removing web: db restarts beside it until it is gone", async () => {
    await declare(["db"]);
    expect(sharers("db", "web")).toEqual([["web"], ["db"]]);

    await master.command("stop-service", ["web"]);
    expect(sharers("db")).toEqual([[]]);
  });

  it("and then removes web, which leaves no file", async () => {
    await declare(["db"], ["web"]);
    await master.command("stop-service", ["web"]);

    expect([sharers("db"), master.names().filter((file) => file.startsWith("web"))]).toEqual([[[]], []]);
  });

  it.each([
    ["db", "web"],
    ["web", "db"],
  ])(
    "by moving it to another stack: they no longer share it (%s is deployed first)",
    async (first, second) => {
      await declare([first]);
      await declare([second]);

      expect(sharers("db", "web")).toEqual([[], []]);
    },
  );
});

it("a job that loses a volume shares it while its old version may run, and no longer", async () => {
  const install = async (generation: string, more: object = {}): Promise<void> => {
    master.files.put(
      `${UPLOADS}/job.json`,
      uploaded(generation, { name: "job", job: jobSettings(), ...more }),
    );
    await master.short("install-job", ["job", `${UPLOADS}/job.json`, generation]);
  };
  await declare(["db", "job"]);
  await install(FIRST, MOUNTING);
  await declare(["db"], ["job"]);
  await install(SECOND);
  expect(sharers("db", "job")).toEqual([["job"], ["db"]]);

  await install(THIRD, MOUNTING);
  expect(sharers("db", "job")).toEqual([[], []]);
});

it("keeps the sharers that several deploys take away, each for its own volume", async () => {
  await declare(["db", "web", "job"]);
  await declare(["db", "web"], ["job"]);
  expect(JSON.parse(master.read("db.sharers"))).toEqual({ [VOLUME]: ["job"] });
  await declare(["db", "web"], ["job"], LOGS);

  expect([sharers("db"), sharersOf(master, "db", LOGS)]).toEqual([[["job", "web"]], ["web"]]);
});

it("keeps no file while no sharer is lost", async () => {
  await declare(["db", "web"]);
  await declare(["db", "web", "job"]);

  expect(master.names().filter((file) => file.endsWith(".sharers"))).toEqual([]);
});
