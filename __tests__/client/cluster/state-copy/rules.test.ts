import {
  compare,
  hasResult,
  type Local,
  newest,
  versionOf,
} from "../../../../client/cluster/state-copy/rules";

const COPY = { revision: 5, lineage: "l", serial: 50, digest: "copy", text: "" };
const MARK = { token: "t", lineage: "l", serial: 50, who: "ann" };

const state = (serial: number, digest = "own", lineage = "l", isStub = false) => ({
  state: { lineage, serial, digest, isStub },
});
const synced = (revision: number, digest: string) => ({ synced: { revision, digest } });

it.each<[string, string, Partial<Local>]>([
  ["none", "behind", {}],
  ["one with the same content", "same", state(51, "copy")],
  ["a changed one", "ahead", { ...state(60), ...synced(5, "copy") }],
  ["an old file that was put back", "behind", { ...state(40), ...synced(5, "copy") }],
  ["an unchanged one, after an override by another clone", "behind", { ...state(60), ...synced(4, "own") }],
  ["one that has advanced further than the copy", "diverged", { ...state(60), ...synced(4, "old") }],
  ["one that has advanced less", "diverged", { ...state(45), ...synced(4, "old") }],
  [
    "one that only a refused apply has changed",
    "behind",
    { ...state(60), ...synced(4, "old"), refusedAt: 40 },
  ],
  [
    "a refused one with earlier changes",
    "diverged",
    { ...state(60), ...synced(4, "old"), refusedAt: 45, tokens: ["t"] },
  ],
  ["one whose masters went back to a snapshot", "ahead", { ...state(60), ...synced(6, "own") }],
  ["an older one from elsewhere", "behind", state(40)],
  ["a newer one from elsewhere", "ahead", state(60)],
  ["another with the same serial", "diverged", state(50)],
  ["one of another lineage", "diverged", state(60, "own", "other")],
  ["that of a refused first deploy", "behind", state(60, "own", "other", true)],
])("takes %s for %s", (_, relation, local) => {
  expect(compare({ tokens: [], ...local }, COPY)).toBe(relation);
});

it.each<[string, boolean, Partial<Local>]>([
  ["has set it", true, { ...state(50), tokens: ["t"] }],
  ["has set it, and lost its state", false, { tokens: ["t"] }],
  ["was given the newer state", true, state(51)],
  ["was given the older state", false, state(50)],
  ["has changed a fetched state", false, { ...state(51), ...synced(5, "copy") }],
])("whether a folder that %s may clear a mark: %s", (_, may, local) => {
  expect(hasResult({ tokens: [], ...local }, MARK)).toBe(may);
});

it("ignores the mark of a master that has missed an upload", () => {
  expect(newest([{ copy: { ...COPY, revision: 4 }, mark: MARK }, { copy: COPY }, {}])).toEqual({
    revision: 5,
    copy: COPY,
    marks: [],
  });
});

it("reads an encrypted state, and no damaged one", () => {
  expect(versionOf('{"serial":3,"lineage":"l","encrypted_data":"x"}')).toMatchObject({
    serial: 3,
    isStub: false,
  });
  expect(["", "{}", '{"serial":3,'].map(versionOf)).toEqual([undefined, undefined, undefined]);
});

it.each([
  ["Backup_Version_FD49126D", true],
  ["Backup_DA3807AC", false],
])("a state with only the resource %s of a job is a stub: %s", (name, isStub) => {
  const resources = [{ type: "null_resource", name, instances: [{}] }];

  expect(versionOf(JSON.stringify({ serial: 3, lineage: "l", resources }))).toMatchObject({ isStub });
});
