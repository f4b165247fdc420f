import {
  defaultBackup,
  type Identity,
  identityAfter,
  tagsOf,
} from "../../../client/cluster/volumes/backup-choice";

/** `a` has started empty, `b<a` continues `a`, and `-` is a volume of an earlier release. */
function identity(text: string): Identity {
  const [id = "", origin = "empty"] = text
    .split("<")
    .map((one) => (one === "-" ? "untagged" : one.repeat(16)));
  return { id, origin };
}

const backupOf = (text: string) => ({ tags: text === "-" ? undefined : tagsOf(identity(text)) });

// Backups are listed from the oldest, and counted from 1. A question mark means that the user must choose.
it.each([
  ["an unharmed volume", "a a", "a", "2"],
  ["a new server", "a a", "e", "2"],
  ["an empty site that was backed up", "a a e e", "e", "2?"],
  ["an empty site beside the original", "a e a e", "e", "3?"],
  ["two empty sites", "a e f", "f", "1?"],
  ["an empty site after an earlier release", "- - e", "e", "2?"],
  ["a restored volume without backups", "a a e", "b<a", "2"],
  ["a second recovery", "a e b<a", "f", "3"],
  ["a third recovery", "- e b<- c<b", "f", "4"],
  ["an empty site after a recovery", "a b<a e", "f", "2?"],
  ["a fresh start that the user has confirmed", "a e e", "e<e", "3"],
  ["the loss of that server", "a e e<e", "f", "3"],
  ["an upgraded volume", "- -", "a<-", "2"],
  ["an upgraded volume with a new backup", "- a<-", "a<-", "2"],
  ["an upgraded volume whose job is not upgraded yet", "- a<- -", "a<-", "3"],
  ["the loss of that server", "- a<- -", "e", "3"],
  ["a copy that runs beside the original", "a b<a a b<a", "e", "4?"],
  ["a volume beside its copy", "a b<a c<b", "b<a", "2"],
  ["a restore that was undone", "a b<c a", "a", "3?"],
])("the default backup for %s", (_, history, current, expected) => {
  const backups = history.split(" ").map((one, index) => ({ ...backupOf(one), number: index + 1 }));

  const choice = defaultBackup(backups.reverse(), identity(current));

  expect(`${choice?.backup.number}${choice?.doubt ? "?" : ""}`).toBe(expected);
});

it.each([
  ["a", "a", "a<a"],
  ["b<a", "b<a", "b<a"],
  ["b<a", "a", "b<a"],
  ["a<-", "-", "a<-"],
  ["e", "a", "f<a"],
  ["e", "-", "f<-"],
  ["b<a", "e", "f<e"],
])("the volume %s with a backup of %s becomes %s", (current, source, expected) => {
  expect(identityAfter(backupOf(source), identity(current), "f".repeat(16))).toEqual(identity(expected));
});
