import { dataBefore, isUnfinished, namesOfSwitch } from "../../../client/cluster/volumes/old-data";

const OLD = "data.before-20270105000000";
const MARK = `unfinished-restore-${OLD}`;
const at = (seconds: number, ...names: string[]) => ({
  now: Date.parse("2027-01-05T00:00:00Z") / 1000 + seconds,
  names,
});

it("keeps the target of an undo when an unfinished restore is repeated", () => {
  const { old } = namesOfSwitch(at(60, OLD, MARK), "restore");

  expect(dataBefore(at(61, OLD, old))?.name).toBe(OLD);
});

it.each([
  ["has finished", at(60, OLD)],
  ["was interrupted before its switch", at(60, "data.before-20270104230000", MARK)],
  ["was left unfinished days ago", at(200_000, OLD, MARK)],
])("begins a new restore if the last one %s", (_, listing) => {
  const { old } = namesOfSwitch(listing, "restore");

  expect(isUnfinished("restore", listing)).toBe(false);
  expect(dataBefore({ ...listing, names: [...listing.names, old] })?.name).toBe(old);
});

it("gives later data a later name, although the clock was set back", () => {
  expect(namesOfSwitch(at(-3600, "data", "data.before-aBc123", OLD)).old).toBe("data.before-20270105000001");
});
