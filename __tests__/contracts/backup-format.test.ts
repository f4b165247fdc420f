import {
  isCutOff,
  newestFirst,
  newestOfAll,
  SEAL,
  type StoredBackup,
  tagsOfNext,
} from "../../machines/protocol/backup-format";

const NOW = Date.parse("2027-01-05T00:00:00Z");
const DAY = 86_400_000;

it.each([
  [["sealed"], 20_480 + SEAL.length, false],
  [["sealed"], 20_480, true],
  [["sealed"], 20_480 + SEAL.length - 1, true],
  [["sealed"], SEAL.length, true],
  [[], 20_480, false],
  [[], 1_536, false],
  [[], 20_480 + SEAL.length, false],
  [[], 20_000, true],
  [[], 0, true],
  [[], undefined, false],
])("a backup with the tags %j and %s bytes is provably cut off: %s", (tags, bytes, expected) => {
  expect(isCutOff({ tags, bytes })).toBe(expected);
});

it("orders backups as they were made, whatever the clocks said, also a year later", () => {
  const made: StoredBackup[] = [{ time: new Date(NOW + 365 * DAY).toISOString() }];
  for (const clock of [0, 200, -4000, 1].map((days) => NOW + days * DAY))
    made.unshift({ time: new Date(clock).toISOString(), tags: tagsOfNext(made, clock) });

  for (const now of [NOW, NOW + 366 * DAY]) {
    expect(newestFirst([...made].reverse(), now)).toEqual(made);
    expect(newestOfAll([[...made].reverse()], now)).toEqual(made);
  }
});
