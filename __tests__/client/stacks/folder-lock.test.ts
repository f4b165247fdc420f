import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { lockFolder, useFolderFor } from "../../../client/stacks/folder-lock";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

it("commands may use a folder together, and a later process with the id of a holder does not block a synth", () => {
  useFolderFor(directory, process.ppid);
  lockFolder(directory, "use")();
  const file = join(directory, `.held-${process.ppid}-use`);
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), started: "earlier" }));

  lockFolder(directory, "synth")();

  expect(readdirSync(directory)).toEqual([]);
});
