import { noteJobVersion } from "../../../machines/launcher/commands/images/versions";
import { derive } from "../../../machines/launcher/model/derivation";
import { sha256 } from "../../../lib/contracts/hash";
import { chooseVersion, readImages } from "../../../client/cluster/image-versions";
import { FIRST, Master, SECOND, uploaded } from "../services/master";
import { jobRecord, specOf } from "../support/mesos-state";

const imageOf = (version: number): string => `cdktf-mesos.local/web:${`${version}`.repeat(16)}`;
const day = (version: number): string => `2026010${version}000000`;

let master: Master;
beforeEach(() => void (master = new Master()));

const known = async () => (await master.request("images", {})).result;
async function list(): Promise<string[]> {
  const { earlier, users } = await known();
  return [
    ...earlier.map(({ image, generation }) => `earlier ${image} ${generation}`),
    ...users.map(
      (one) => `${one.isJob ? "job" : "service"} ${one.image} ${one.generation} ${one.name} ${one.declared}`,
    ),
  ];
}
const setImage = (name: string, version: number, generation: string = SECOND) =>
  master.failure("set-image", { name, image: imageOf(version), generation: Number(generation) });

async function deploy(version: number, serves = true): Promise<void> {
  const line = uploaded("1", { image: imageOf(version) });
  await master.deploy(day(version), line);
  if (serves) master.runs({ id: `web-1-${day(version)}`, hash: sha256(line) });
}

function declareJob(version: number): void {
  master.files.put(
    `${master.paths.jobs}/report.json`,
    JSON.stringify(derive(specOf({ image: imageOf(version) }), "report", "h1")),
  );
  master.files.put(`${master.paths.jobs}/report.job`, jobRecord("h1", Date.UTC(2026, 0, 1) / 1000));
}

it("lists the last three versions that have served, and the wanted one", async () => {
  for (const version of [1, 2, 3, 4, 5, 6]) await deploy(version, version !== 5);

  expect(await list()).toEqual([
    ...[4, 3, 2].map((version) => `earlier ${imageOf(version)} ${day(version)}`),
    `service ${imageOf(6)} ${day(6)} web ${imageOf(6)}`,
  ]);
});

it("lists versions in the order in which they ran, even if a fast clock has dated one", async () => {
  master.files.put(`${master.paths.root}/etc/versions`, `20990101000000 ${imageOf(1)}\n`);
  for (const version of [2, 3]) await deploy(version);

  const [folder] = readImages([await known()]);

  expect(folder?.versions.map(({ image }) => image)).toEqual([3, 2, 1].map(imageOf));
});

it("goes back past a version for which the builder made the same image", async () => {
  for (const [index, manifest] of ["old", "new", "new"].entries()) {
    master.files.put(`${master.paths.root}/images/manifests/${imageOf(index + 1).split("/")[1]}`, manifest);
    await deploy(index + 1);
  }

  expect(readImages([await known()]).map((one) => chooseVersion(one).image)).toEqual([imageOf(1)]);
});

it("sets the image of a stopped service, which stays stopped", async () => {
  await deploy(1);
  await master.request("stop", { name: "web" });

  expect(await setImage("web", 2)).toBeUndefined();
  expect(await list()).toEqual([`service ${imageOf(2)} ${SECOND} web ${imageOf(1)}`]);
  expect(master.names()).toContain("web.paused");
});

it("does not note a version that was set by hand", async () => {
  await deploy(1);
  await setImage("web", 2, day(2));
  master.runs({ id: `web-1-${day(2)}`, hash: master.read("web-1.wanted").split(" ")[1] });
  await deploy(3);

  expect([master.read("web.previous").includes(imageOf(2)), (await list()).length]).toEqual([true, 1]);
});

it.each([
  ["web", "20250101000000", "web was changed after 20250101000000 in UTC; try again"],
  ["db", SECOND, "db: this master has no definition of it; deploy again"],
])("refuses to set the image of %s at %s", async (name, generation, message) => {
  await deploy(1);

  expect(await setImage(name, 2, generation)).toEqual(expect.stringContaining(message));
});

it("lets a master that has missed a change of the image repeat only that one", async () => {
  await deploy(1);
  await setImage("web", 2, day(2));
  const hash = master.read("web-1.wanted").split(" ")[1];
  master = new Master();
  await deploy(1);
  master.runs({ id: `web-1-${day(2)}`, hash });

  expect(await setImage("web", 3, day(3))).toContain("has missed an update of it; repeat the deploy");
  expect(await setImage("web", 2, day(3))).toBeUndefined();
});

it("sets the image of a job, which keeps its hash", async () => {
  declareJob(1);

  expect([await setImage("report", 2), master.reloaded]).toEqual([undefined, ["report"]]);
  expect(await list()).toEqual([`job ${imageOf(2)} ${FIRST} report ${imageOf(1)}`]);
  expect(master.files.read(`${master.paths.jobs}/report.json`)).toContain('definition","value":"h1"');
});

it.each([
  ["notes the version of a job", false, [`earlier ${imageOf(1)} ${FIRST}`]],
  ["does not if a service has that image", true, []],
])("%s", async (_, hasService, earlier) => {
  if (hasService) await deploy(2);
  declareJob(1);
  await noteJobVersion(master, "report");

  expect((await list()).filter((line) => line.startsWith("earlier"))).toEqual(earlier);
});
