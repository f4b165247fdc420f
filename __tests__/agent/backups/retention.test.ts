import { expired } from "../../../machines/agent/backups/retention";
import { SEAL } from "../../../machines/protocol/backup-format";

const WHOLE = 10_240 + SEAL.length;
const NOW = Date.parse("2027-01-10");

const backup = (order: number, bytes?: number, time = "2027-01-01") => ({
  order,
  time,
  bytes,
  tags: ["sealed", `order:${order}`],
});

it.each([
  ["the oldest", [backup(1, WHOLE), backup(3, WHOLE), backup(2, WHOLE)], [1]],
  ["one that is cut off, which does not count", [backup(1, WHOLE), backup(2, WHOLE), backup(3, 10_240)], [3]],
  [
    "an older one that is dated ahead",
    [backup(1, WHOLE, "2028-01-01"), backup(2, WHOLE), backup(3, WHOLE)],
    [1],
  ],
  ["nothing for one of unknown size", [backup(1, WHOLE), backup(2, WHOLE), backup(3)], []],
])("keep: 2 deletes %s", (_, backups, deleted) => {
  expect(expired(backups, 2, NOW).map(({ order }) => order)).toEqual(deleted);
});
