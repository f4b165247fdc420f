import { type Sides, testedImage, testedPin, type Wanted } from "../../../cli/deploy/promotion/rules";
import type { ImageVersion } from "../../../client/cluster/image-versions";
import { nameIn } from "../../../lib/contracts/environment-format";
import { tagIn } from "../../../lib/contracts/image-build";
import type { ListedPin } from "../../../machines/protocol/pin-format";

const [OLD, NEW] = ["a".repeat(16), "b".repeat(16)];
const [TESTED, OTHER] = [`sha256:${"1".repeat(64)}`, `sha256:${"2".repeat(64)}`];
const names = ["staging"];

const imageOf = (tag: string) => `cdktf-mesos.local/staging-web:${tag}`;

/** @param users the tag of each service of staging */
function sides(
  users: Record<string, string>,
  version: Partial<ImageVersion> = {},
  pins: Partial<ListedPin>[] = [],
): Sides {
  const versions = [NEW, OLD, tagIn("staging", NEW)].map((tag) => ({
    image: imageOf(tag),
    tag,
    digest: TESTED,
    ...version,
  }));
  const all = Object.entries(users).map(([name, tag]) => ({ name, isJob: false, image: imageOf(tag) }));
  return {
    name: "staging",
    cluster: { scope: { names, chosen: "staging" } },
    target: { scope: { names, chosen: "production" } },
    images: [{ name: "staging-web", versions, users: all }],
    pins: pins as ListedPin[],
  };
}

const WEB: Wanted = { name: "web", tag: NEW, tasks: ["web", "worker"], isNeeded: true };

describe("an image from a folder", () => {
  it.each([undefined, TESTED])("is the one that staging runs, if the target has %s", (stored) => {
    expect(testedImage(sides({ "staging-web": NEW }), { ...WEB, stored })).toEqual({
      image: imageOf(NEW),
      digest: TESTED,
    });
  });

  it("is found on a cluster of staging's own, where names have no prefix", () => {
    expect(() => testedImage({ ...sides({ web: OLD }), cluster: {} }, WEB)).toThrow(`web runs ${OLD}`);
  });

  it("is found for a service whose name staging has shortened", () => {
    const task = "w".repeat(63);
    const given = sides({ [nameIn("staging", task)]: OLD, "staging-other": NEW });

    expect(() => testedImage(given, { ...WEB, tasks: [task] })).toThrow(`runs ${OLD}`);
  });

  it.each<[string, Sides, Partial<Wanted>, RegExp]>([
    ["staging runs another version", sides({ "staging-web": OLD }), {}, /Check out the commit/],
    ["it does, and production is unchanged", sides({ "staging-web": OLD }), { isNeeded: false }, /Check out/],
    [
      "only some services have got it",
      sides({ "staging-web": NEW, "staging-worker": OLD }),
      {},
      /staging-worker runs/,
    ],
    ["staging lacks it", sides({}), {}, /would be built/],
    ["it has failed there", sides({ "staging-web": NEW }, { hasFailed: true }), {}, /has failed in staging/],
    [
      "the masters do not store it",
      sides({ "staging-web": NEW }, { digest: undefined }),
      {},
      /do not have version/,
    ],
    ["the target has built it itself", sides({ "staging-web": NEW }), { stored: OTHER }, /built twice/],
  ])("is refused if %s", (_, given, wanted, error) => {
    expect(() => testedImage(given, { ...WEB, ...wanted })).toThrow(error);
  });

  describe("whose build gets secrets", () => {
    const [wanted, ofStaging] = [{ ...WEB, productionTag: NEW }, tagIn("staging", NEW)];

    it.each([ofStaging, NEW])("is the one that staging runs from the same folder, as %s", (tag) => {
      expect(testedImage(sides({ "staging-web": tag }), wanted)?.image).toBe(imageOf(tag));
    });

    it("is refused if staging runs another folder", () => {
      expect(() => testedImage(sides({ "staging-web": OLD }), wanted)).toThrow(`has version ${ofStaging}`);
    });

    it("may differ from production's own build only while that keeps running", () => {
      const promote = (isNeeded: boolean) => () =>
        testedImage(sides({ "staging-web": ofStaging }), { ...wanted, stored: OTHER, isNeeded });

      expect(promote(false)).not.toThrow();
      expect(promote(true)).toThrow("built twice");
    });
  });

  it("stays if only production has it, and it does not change", () => {
    expect(testedImage(sides({}), { ...WEB, isNeeded: false })).toBeUndefined();
  });
});

describe("a tag", () => {
  const staging = sides({}, {}, [
    { name: "staging-worker", tag: "me/app:2", digest: OTHER },
    { name: "staging-web", tag: "me/app:2", digest: TESTED },
  ]);

  it("gets the digest of the same service, or else of any with that tag", () => {
    expect(["web", "cron"].map((task) => testedPin(staging, task, "me/app:2")?.digest)).toEqual([
      TESTED,
      OTHER,
    ]);
  });

  it("is refused if staging has tested another one", () => {
    expect(() => testedPin(staging, "web", "docker.io/me/app:3")).toThrow(/staging-web runs me\/app:2/);
  });

  it("stays if staging does not run that image", () => {
    expect(testedPin(staging, "metrics", "prom/prometheus:v3")).toBeUndefined();
  });
});
