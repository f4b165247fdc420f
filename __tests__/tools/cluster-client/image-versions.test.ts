import { chooseVersion, readImages } from "../../../tools/cluster-client/image-versions";
import { chooseImages } from "../../../tools/cluster-client/tag-versions";
import { imageLines } from "../../../tools/commands/images";

const [A, B, C] = ["a", "b", "c"].map((digit) => `cdktf-mesos.local/site:${digit.repeat(16)}`) as [
  string,
  string,
  string,
];
const EARLIER = `earlier ${B} 20260102000000\nearlier ${A} 20260101000000\n`;
const DEPLOYED = `${EARLIER}service ${C} 20260103000000 web ${C}\njob ${C} 20260103000000 nightly ${C}\n`;
const RETURNED = `${EARLIER}service ${B} 20260104000000 web ${C}\njob ${B} 20260103000000 nightly ${C}\n`;

const target = (text: string, name?: string, tag?: string) =>
  chooseImages(readImages(text), [], name)
    .map((one) => chooseVersion(one, tag).image)
    .join();

it("goes back one version at a time, and forward by a tag, also if a master has missed a rollback", () => {
  expect([
    target(DEPLOYED),
    target(RETURNED, "web"),
    target(RETURNED + DEPLOYED, "nightly"),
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
  expect(() => target(`service ${A} 20260101000000 web ${A}\n`)).toThrow(
    "site has no version before the one that runs",
  );
  expect(() => target(EARLIER)).toThrow("no service or job has an image from TaskImage.fromFolder");
});

it.each([
  ["was not updated", "20260102000000", ""],
  ["has failed and restarted", "20260103000001", `failed:${C}\n`],
])("returns a worker to the version of a service that %s", (_, generation, failed) => {
  const users = `service ${B} ${generation} web ${B}\nservice ${C} 20260103000000 worker ${C}\n`;

  expect(target(EARLIER + users + failed)).toBe(B);
});
