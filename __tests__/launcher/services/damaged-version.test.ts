import type { Command } from "../../../machines/launcher/commands/command";
import { readService } from "../../../machines/launcher/model/declared";
import { readUpdate, type ServiceUpdate } from "../../../machines/launcher/updates/records";
import { noteUpdate, repeatable, undoUpdate } from "../../../machines/launcher/updates/service";
import { FIRST, Master, SECOND, THIRD, uploaded } from "./master";

let master: Master;
const service = () => readService(master, "web");
const update = () => readUpdate(master, "web") as ServiceUpdate;

const UNDO: Command = {
  usage: "",
  accepts: () => true,
  run: async (context) => void (await undoUpdate(context, service(), update(), "it has crashed")),
};

/** Updates to another version, tries to undo that, and returns the version that each replica then wants. */
async function updateAndUndo(): Promise<string[]> {
  const before = service();
  noteUpdate(master, before, Number(THIRD), "new", { limitSec: 60 });
  const noted = master.read("web.update");
  await master.deploy(SECOND, uploaded("2"), 2);
  master.put("web.update", noted);
  expect(await master.run("undo", UNDO, [])).toMatchObject({ code: 0 });
  return service().wanted.map(({ hash }) => (hash === before.wanted.at(-1)?.hash ? "old" : "new"));
}

beforeEach(async () => {
  master = new Master();
  await master.deploy(FIRST, uploaded(), 2);
});

it("a master undoes and repeats an update with a whole version", async () => {
  expect(repeatable(master, service(), { application: "shop" } as ServiceUpdate)).toHaveLength(2);
  expect(await updateAndUndo()).toEqual(["old", "old"]);
});

describe.each([1, 2])("with a damaged definition of replica %i", (replica) => {
  beforeEach(() => master.put(`web-${replica}-${FIRST}.json`, ""));

  it("a master does not return to the rest, but keeps it for the guard of the data", async () => {
    expect(await updateAndUndo()).toEqual(["new", "new"]);
    expect(update().before).toHaveLength(1);
  });

  it("a master does not keep the rest to repeat its update", () => {
    expect(repeatable(master, service(), { application: "shop" } as ServiceUpdate)).toBeUndefined();
  });
});
