/** Which mounts are the same data, when volumes get other names or paths. */
import type { ComposeApplicationProps } from "../../lib";
import { volumeFolders } from "../../lib/compose/planning/volume-folders";
import type { NamedVolume } from "../../lib/compose/reading/model";
import {
  dataLosses,
  lossText,
  mountMoves,
  moveText,
  type ServiceData,
} from "../../lib/contracts/data-losses";
import { refuseVersions, versionChanges } from "../../machines/protocol/database-versions";
import { DataRecord } from "../../lib/workloads/image-volumes/data-record";
import { declare } from "./application";

type Props = Partial<ComposeApplicationProps>;
type Volumes = Record<string, NamedVolume>;

function recorded(services: object, volumes: Volumes, props?: Props): ServiceData[] {
  const all = declare(JSON.stringify({ name: "shop", services, volumes }), {}, props).stack.node.findAll();
  return all.flatMap((one) => (one instanceof DataRecord ? [...one.services.values()] : []));
}

function refusal(before: readonly ServiceData[], after: readonly ServiceData[]): string {
  const losses = dataLosses(before, after);
  return losses.length === 0 ? "" : lossText(losses);
}

function advised(text: string, property: keyof Props): Props {
  return { [property]: JSON.parse(new RegExp(`^  ${property}: (.*)`, "m").exec(text)?.[1] ?? "") as unknown };
}

const foldersOf = (services: readonly ServiceData[]) =>
  services.flatMap(({ mounts }) => mounts.map(({ folder }) => folder));

it.each<[Volumes, string[]]>([
  [
    { a: {}, b: { name: "other" }, c: { external: true }, d: { name: "shop_d" } },
    ["a", "other", "c", "shop_d"],
  ],
  [{ rows: {}, legacy: { name: "rows" } }, ["project_rows", "rows"]],
  [
    { rows: {}, legacy: { name: "rows", external: true }, project_rows: {} },
    ["project_project_rows", "rows", "project_rows"],
  ],
  [{ rows: { external: { name: "old" } }, legacy: { name: "rows" } }, ["project_rows", "rows"]],
  [{ rows: {}, same: { name: "shop_rows" } }, ["rows", "rows"]],
  [{ rows: {}, shop_rows: { external: true } }, ["rows", "rows"]],
  [{ rows: { external: true }, same: { name: "rows" } }, ["rows", "rows"]],
  [{ a: { external: { name: "old" } }, b: { name: "old" } }, ["old", "old"]],
])("the volumes %j have the folders %j, in any order", (volumes, folders) => {
  for (const given of [volumes, Object.fromEntries(Object.entries(volumes).reverse())])
    expect(Object.keys(volumes).map((key) => volumeFolders(given, "shop").get(key)?.folder)).toEqual(folders);
});

describe("the key rows and a volume with that name", () => {
  const before = { image: "app:1", volumes: ["legacy:/d"] };
  const after = { image: "app:1", volumes: ["rows:/d"] };
  const legacy = { name: "rows" };
  const both = (props?: Props) => recorded({ before, after }, { legacy, rows: {} }, props);

  it("have two folders, and the key can join a live volume of that name", () => {
    expect(foldersOf(both())).toEqual(["volumes/rows", "volumes/project_rows"]);
    expect(refusal(recorded({ before }, { legacy }), both())).toBe("");
  });

  it("do not move the live data of the key, unless the user decides", () => {
    const live = recorded({ after }, { rows: {} });

    const kept = both(advised(refusal(live, both()), "dataFolders"));

    expect(refusal(live, kept)).toBe("");
    expect(foldersOf(kept)).toEqual(["volumes/rows-2", "volumes/rows"]);
  });

  it("let the user choose who keeps a folder that both have used", () => {
    const shared = recorded({ before, after }, { legacy, rows: legacy });

    const text = refusal(shared, both());

    expect(text).toMatch(
      /^blog-after would no longer find its data at \/d. Its volume and another one are two/,
    );
    expect(refusal(shared, both(advised(text, "abandonedData")))).toBe("");
    const kept = advised(text, "dataFolders");
    const consent = advised(refusal(shared, both(kept)), "abandonedData");
    expect(refusal(shared, both({ ...kept, ...consent }))).toBe("");
  });

  it("do not give the key the other's data once that has gone", () => {
    const alone = (props?: Props) => recorded({ after }, { rows: {} }, props);

    const kept = alone(advised(refusal(both(), alone()), "dataFolders"));

    expect(refusal(both(), kept)).toBe("");
    expect(foldersOf(kept)).toEqual(["volumes/project_rows"]);
  });
});

it("two live folders that are one volume in Docker are not joined in silence", () => {
  const services = {
    a: { image: "app:1", volumes: ["rows:/d"] },
    b: { image: "app:1", volumes: ["same:/d"] },
  };
  const same = { name: "shop_rows" };

  const text = refusal(
    recorded(services, { rows: { name: "rows" }, same }),
    recorded(services, { rows: {}, same }),
  );

  expect(text).toMatch(/^blog-b would no longer find .* same name in Docker as another one/);
  expect(text).not.toContain("dataFolders");
});

describe("a volume at another path", () => {
  const HOME = "/var/lib/postgresql";
  const at = (image: string, path: string, environment = {}) =>
    recorded({ db: { image, volumes: [`rows:${path}`], environment } }, { rows: {} });

  it.each([
    ["from-postgres:3", `${HOME}/data`, HOME],
    ["unreadable/postgres:18", `${HOME}/data`, HOME],
    ["app:1", "/a", "/b"],
    ["app:1", "/a/b", "/a"],
    ["app:1", "/a", "/a/b"],
  ])("of %s moves from %s to %s, and the plan says so", (image, from, to) => {
    const [before, after] = [at(image, from), at(image, to)];

    expect(refusal(before, after)).toBe("");
    expect(foldersOf(after)).toEqual(["volumes/rows"]);
    expect(mountMoves(before, after).map(moveText)).toEqual([
      expect.stringContaining(`moves from ${from} to ${to} in blog-db, and its data stays`),
    ]);
  });

  it("names the folder of the VOLUME that it hides", () => {
    const [move] = mountMoves(at("from-postgres:3", `${HOME}/data`), at("from-postgres:3", HOME)).map(
      moveText,
    );

    expect(move).toContain(`stay in blog-data/services/db${HOME}`);
  });

  it.each([
    ["from-postgres:2", `${HOME}/data`, HOME, {}],
    ["unreadable/postgres:17", `${HOME}/data`, HOME, {}],
    ["postgres:latest", `${HOME}/data`, HOME, { PGDATA: `${HOME}/data` }],
    ["from-postgres:3", HOME, `${HOME}/data`, {}],
    ["mysql:8", "/var/lib/mysql", "/var/lib", {}],
    ["with-volume:1", "/wrong", "/srv/data", {}],
  ])("stops the plan if %s would start empty: from %s to %s with %j", (image, from, to, environment) => {
    expect(refusal(at(image, from, environment), at(image, to, environment))).toContain(
      `blog-data/volumes/rows moves from ${from} to ${to}, and its data stays in the volume`,
    );
  });

  it("does not let PostgreSQL 18 onto the data of 17", () => {
    const changes = versionChanges(at("postgres:17", `${HOME}/data`), at("postgres:18", HOME));

    expect(() => refuseVersions(changes)).toThrow("has the data of PostgreSQL 17");
  });
});
