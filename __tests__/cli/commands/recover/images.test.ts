import { type Restored, restoredPins } from "../../../../cli/commands/recover/images";
import { imageTags } from "../../../../machines/protocol/backup-format";
import { parsePin } from "../../../../machines/protocol/pin-format";

const TAG = "postgres:latest";
const digestOf = (digit: string) => `sha256:${digit.repeat(64)}`;

/** A backup of a day, at which `db` and `web` had the digest with this day's digit. */
function backup(volume: string, day: string, users: string[] = []): Restored {
  const pins = ["db", "web"].map((name) => ({ name, tag: TAG, digest: digestOf(day), isPulled: true }));
  return { volume, users, time: `2027-01-0${day}T00:00:00Z`, tags: ["sealed", ...imageTags(pins)] };
}

function digits(chosen: Restored[], pinned: string[] = []): string[] {
  const all = [...restoredPins(chosen, pinned)];
  return all.map(([name, [word = ""]]) => `${name} ${parsePin(word, TAG)?.digest?.at(-1)}`).sort();
}

test("a task gets the digest from the backup of its own volume, or else from the newest", () => {
  expect(digits([backup("files", "3"), backup("data", "2", ["db"])])).toEqual(["db 2", "web 3"]);
});

test("a backup that a later run has replaced does not count", () => {
  expect(digits([backup("data", "3"), backup("data", "1")])).toEqual(["db 1", "web 1"]);
});

test("masters that have survived keep their digests", () => {
  expect(digits([backup("data", "1")], ["web"])).toEqual(["db 1"]);
});

test("an older backup names none", () => {
  expect(digits([{ volume: "data", users: ["db"], time: "2026-01-01T00:00:00Z" }])).toEqual([]);
});
