import { ImageCatalog } from "../../lib/task/images/lookup/image-catalog";
import {
  configurationOf,
  type ImageConfiguration,
  unread,
} from "../../lib/contracts/lookup/image-configuration";

/** The answers of a made-up registry. It does not answer for names that begin with `unreadable`. All other images have neither `VOLUME` nor `EXPOSE`. */
const IMAGES = new Map<string, ImageConfiguration>([
  ["postgis/postgis:17-3.5", configurationOf(["/var/lib/postgresql/data"], [5432])],
  ["postgres:latest", { ...configurationOf(["/var/lib/postgresql"], [5432]), postgresMajor: "18" }],
  ["from-postgres:1", { ...configurationOf(["/var/lib/postgresql/data"], [5432]), postgresMajor: "15" }],
  ["from-postgres:2", { ...configurationOf(["/var/lib/postgresql/data"], [5432]), postgresMajor: "17" }],
  ["from-postgres:3", { ...configurationOf(["/var/lib/postgresql"], [5432]), postgresMajor: "18" }],
  ["rabbitmq:4", configurationOf(["/var/lib/rabbitmq"], [4369, 5672])],
  ["ghost:5", configurationOf(["/var/lib/ghost/content"], [2368])],
  ["with-volume:1", configurationOf(["/srv/data", "/sys/fs/cgroup"], [8080])],
  ["with-trigger:1", { ...configurationOf([], []), addsVolumes: true }],
  ["missing:1", { ...unread("the registry has no such image or tag"), isMissing: true }],
  ["only-here:1", { ...configurationOf([], []), isLocal: true }],
]);

function answerFor(name: string): ImageConfiguration {
  return name.startsWith("unreadable")
    ? unread("the registry does not answer")
    : (IMAGES.get(name) ?? configurationOf([], []));
}

/** Runs a step in which that registry answers all lookups. */
export function withKnownImages<Result>(step: () => Result): Result {
  const read = jest
    .spyOn(ImageCatalog.prototype, "read")
    .mockImplementation((names) => new Map(names.map((name) => [name, answerFor(name)])));
  try {
    return step();
  } finally {
    read.mockRestore();
  }
}
