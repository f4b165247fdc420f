import type { KnownImages } from "../../../machines/protocol/requests/reports";
import { chooseVersion, readImages } from "../../../client/cluster/image-versions";
import { chooseImages } from "../../../client/cluster/tag-versions";
import { imageLines } from "../../../cli/commands/images";

const [A, B, C] = ["a", "b", "c"].map((digit) => `cdktf-mesos.local/site:${digit.repeat(16)}`) as [
  string,
  string,
  string,
];
const NONE: KnownImages = { earlier: [], users: [], failed: [], same: [] };
const earlier = [
  { image: B, generation: "20260102000000" },
  { image: A, generation: "20260101000000" },
];
const user = (name: string, image: string, generation: string, declared = image) => ({
  name,
  isJob: name === "nightly",
  image,
  generation,
  declared,
});
const DEPLOYED = [
  { ...NONE, earlier, users: [user("web", C, "20260103000000"), user("nightly", C, "20260103000000")] },
];
const RETURNED = [
  { ...NONE, earlier, users: [user("web", B, "20260104000000", C), user("nightly", B, "20260103000000", C)] },
];

const target = (answers: KnownImages[], name?: string, tag?: string) =>
  chooseImages(readImages(answers), [], name)
    .map((one) => chooseVersion(one, tag).image)
    .join();

it("goes back one version at a time, and forward by a tag, also if a master has missed a rollback", () => {
  expect([
    target(DEPLOYED),
    target(RETURNED, "web"),
    target([...RETURNED, ...DEPLOYED], "nightly"),
    target(RETURNED, "site", "cc"),
  ]).toEqual([B, A, A, C]);
  expect(imageLines(readImages(RETURNED)).slice(0, 4)).toEqual([
    "image  version           deployed              used by",
    "site   cccccccccccccccc  last                  -",
    "site   bbbbbbbbbbbbbbbb  2026-01-02 00:00 UTC  nightly, web",
    "site   aaaaaaaaaaaaaaaa  2026-01-01 00:00 UTC  -",
  ]);
});

it("lists the choices for an unknown name", () => {
  expect(() => target(DEPLOYED, "db")).toThrow('IMAGE must be one of site, got "db"');
  expect(() => target(DEPLOYED, "web", "")).toThrow(`got ""; the cluster keeps ${"c".repeat(16)}, `);
  expect(() => target([{ ...NONE, users: [user("web", A, "20260101000000")] }])).toThrow(
    "site has no version before the one that runs",
  );
  expect(() => target([{ ...NONE, earlier }])).toThrow(
    "no service or job has an image from TaskImage.fromFolder",
  );
});

it.each([
  ["was not updated", "20260102000000", []],
  ["has failed and restarted", "20260103000001", [C]],
])("returns a worker to the version of a service that %s", (_, generation, failed) => {
  const users = [user("web", B, generation), user("worker", C, "20260103000000")];

  expect(target([{ ...NONE, earlier, users, failed }])).toBe(B);
});
