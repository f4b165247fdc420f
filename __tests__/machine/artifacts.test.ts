import type { ArtifactName, ArtifactRoute } from "../../lib/contracts/artifact-route";
import { routeProblem, trustProblem } from "../../lib/machine/artifact-rules";
import { type Artifact, ARTIFACTS } from "../../lib/machine/artifacts";

const artifacts = Object.entries(ARTIFACTS) as [ArtifactName, Artifact][];
const routes: { name: ArtifactName; route: ArtifactRoute }[] = artifacts.flatMap(([name, artifact]) =>
  artifact.routes.map((route) => ({ name, route })),
);

describe("the table of artifacts", () => {
  it("lists all programs that a node needs", () => {
    expect(artifacts.map(([name]) => name)).toEqual(["mesos", "weaveImages", "zooKeeper", "node"]);
  });

  it.each(artifacts)(
    "pins %s, or leaves its version to the distribution",
    (_, { version, routes, licence }) => {
      expect(["Apache-2.0", "MIT"]).toContain(licence);
      expect(routes.length).toBeGreaterThan(0);
      expect(version !== undefined).toBe(routes.every(({ kind }) => kind !== "distribution"));
      expect(JSON.stringify(routes)).not.toMatch(/latest|master/);
    },
  );

  it("takes any supported version of Mesos from each source, as none is known to have a certain one", () => {
    const versions = ARTIFACTS.mesos.routes.flatMap((route) => (route.kind === "apt" ? route.version : []));

    expect(new Set(versions)).toEqual(new Set(["1.11.0-0.9.0* 1.11.0-0.8.0* 1.11.0-0.7.1*"]));
  });

  it.each(routes)("gets $name from a source that passes the checks for users' sources", ({ name, route }) => {
    const each =
      route.kind === "apt"
        ? (route.version ?? "").split(" ").map((version) => ({ ...route, version }))
        : [route];
    expect(each.flatMap((one) => routeProblem(name, one) ?? trustProblem(one) ?? [])).toEqual([]);
  });

  it.each(routes)("gets $name over HTTPS, or from a repository that is signed", ({ route }) => {
    if (route.kind === "apt")
      expect([route.keyUrl ?? route.url, route.version]).toEqual([/^https:/, /^\d.*\*$/].map(matching));
    if (route.kind === "download") expect(route.url).toMatch(/^https:/);
    if (route.kind === "image") expect(route.image).toMatch(/:\d+\.\d+\.\d+$/);
    expect(route.kind).not.toBe("onImage");
  });
});

function matching(pattern: RegExp): unknown {
  return expect.stringMatching(pattern);
}
