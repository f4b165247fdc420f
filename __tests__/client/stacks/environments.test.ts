import * as fs from "node:fs";
import { join } from "node:path";
import { ofEnvironment } from "../../../cli/commands/volumes";
import { removedStacks } from "../../../cli/deploy/removed-stacks";
import { guestScope, historyInScope, isInScope, scopeOn } from "../../../client/cluster/environment-scope";
import { requireOwnMachines } from "../../../client/cluster/chosen-cluster";
import { withEnvironment } from "../../../client/cluster/command-advice";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { hasOtherManifest } from "../../../client/stacks/current-stacks";
import { inEnvironment, nameStacks } from "../../../client/stacks/environments";
import { setOtherStacksAside } from "../../../client/stacks/known-stacks";
import { readManifest } from "../../../client/stacks/manifest";
import { requireOneEnvironment, stackNamed, stackNames } from "../../../client/stacks/stack-files";
import { ENVIRONMENTS_FILE, NAMED_VARIABLE } from "../../../lib/contracts/environment-format";
import type { History } from "../../../lib/contracts/release-format";
import { writeProject } from "../../compose/projects";

const NAMES = ["staging", "pr-*"];

/** Writes a deployed stack, as the last synth. */
function synth(project: string, name: string, names = NAMES): void {
  const [folder, path] = [
    join(project, "cdktf.out/stacks", name),
    join(project, `terraform.${name}.tfstate`),
  ];
  const write = (file: string, value: object) => fs.writeFileSync(file, JSON.stringify(value));
  fs.mkdirSync(folder, { recursive: true });
  write(join(folder, "cdk.tf.json"), { terraform: { backend: { local: { path } } } });
  const chosen = name === "blog" ? "production" : name;
  write(join(folder, ENVIRONMENTS_FILE), { names, chosen, production: "blog", ownClusters: [] });
  write(join(folder, "../../manifest.json"), {
    stacks: { [name]: { name, constructPath: name, dependencies: [], annotations: [] } },
  });
  const resource = {
    mode: "managed",
    type: "null_resource",
    name: "a",
    instances: [{ attributes: { id: name } }],
  };
  write(path, { version: 4, lineage: name, serial: 1, resources: [resource] });
}

function projectWith(...stacks: string[]): string {
  const project = writeProject({});
  for (const name of stacks) synth(project, name);
  return project;
}

const removedIn = async (project: string) =>
  (await removedStacks(project, readManifest(project), new AbortController().signal)).map(({ name }) => name);

afterEach(() => Reflect.deleteProperty(process.env, NAMED_VARIABLE));

describe("the stacks of a project with environments", () => {
  it("are production's, unless a command or the shell names another", async () => {
    const project = projectWith("blog", "pr-1", "staging");

    expect([stackNames(project), stackNamed(project, "production")]).toEqual([["blog"], "blog"]);
    expect(await inEnvironment("pr-1", async () => stackNames(project))).toEqual(["pr-1"]);
    nameStacks(["staging/web"]);
    expect(stackNames(project)).toEqual(["staging"]);
  });

  it.each([
    ["staging", "production", "staging in CDKTF_MESOS_ENVIRONMENT, and production"],
    ["staging", "blog", "staging in CDKTF_MESOS_ENVIRONMENT, and production"],
    ["staging", "pr-2", "staging in CDKTF_MESOS_ENVIRONMENT, and pr-2"],
    ["production", "staging/web", "production in CDKTF_MESOS_ENVIRONMENT, and staging"],
  ])(
    "are refused without a synth if the shell has %s, and the command line %s",
    async (shell, named, both) => {
      const project = projectWith("blog", "staging");

      await expect(
        inEnvironment(shell, async () => (nameStacks([named]), requireOneEnvironment(project))),
      ).rejects.toThrow(`a command must work on one environment, got ${both}; run it for each`);
    },
  );

  it.each([
    ["staging", "staging"],
    ["staging", "web"],
    ["production", "blog"],
  ])("are those of the shell's %s if the command line names %s", async (shell, named) => {
    const project = projectWith("blog", "staging");

    const names = await inEnvironment(shell, async () => {
      nameStacks([named]);
      requireOneEnvironment(project);
      return stackNames(project);
    });

    expect(names).toEqual([shell === "production" ? "blog" : shell]);
  });

  it("are named with the commands that a message advises, also if the variable is set", async () => {
    jest.spyOn(process, "cwd").mockReturnValue(projectWith("blog", "staging"));

    const advice = await inEnvironment("staging", async () => withEnvironment("run: npx cdktf-mesos deploy"));

    expect(advice).toContain("put CDKTF_MESOS_ENVIRONMENT=staging before it");
  });

  it("never take staging for production, even if it is the only one", () => {
    const project = projectWith("staging");

    expect([stackNames(project), hasOtherManifest(project)]).toEqual([[], true]);
  });

  it.each(["blog", "staging"])("are left alone by a deploy of %s", async (name) => {
    const project = projectWith("blog", "pr-1", "staging", name);
    nameStacks([name]);

    setOtherStacksAside(project, [name]);

    expect(await removedIn(project)).toEqual([]);
    for (const one of ["blog", "pr-1", "staging"])
      expect(fs.readdirSync(join(project, "cdktf.out/stacks", one))).toContain("cdk.tf.json");
  });

  it("count as removed once the program no longer lists them", async () => {
    const project = projectWith("pr-1", "staging");
    synth(project, "blog", ["pr-*"]);

    expect(await removedIn(project)).toEqual(["staging"]);
  });
});

describe("the scope of a command", () => {
  const record = { names: NAMES, chosen: "production", production: "blog", ownClusters: [] };
  const seen = (scope: DeployedCluster["scope"]) =>
    ["web", "staging-web", "pr-1-web", "pr-12-web"].filter((name) => isInScope({ scope }, name));

  it("has only the services of its environment", () => {
    expect([scopeOn("blog", record), guestScope("staging"), guestScope("pr-1")].map(seen)).toEqual([
      ["web"],
      ["staging-web"],
      ["pr-1-web"],
    ]);
  });

  it("has only its releases, also those that changed no task", () => {
    const releases = [
      { id: "1", stack: "blog", tasks: [{ name: "web" }] },
      { id: "2", tasks: [{ name: "staging-web" }] },
      { id: "3", stack: "staging", tasks: [] },
      { id: "4", stack: "pr-fix-login", tasks: [] },
    ];
    const history = { base: [], releases, ancestries: [] } as unknown as History;
    const ids = (scope: DeployedCluster["scope"]) =>
      historyInScope({ scope }, history).releases.map(({ id }) => id);

    expect([{ ...record, names: ["staging", "pr-*"] }, guestScope("staging")].map(ids)).toEqual([
      ["1"],
      ["2", "3"],
    ]);
    expect(["pr-fix", "pr-fix-login"].map(guestScope).map(ids)).toEqual([[], ["4"]]);
  });

  it("has only its data, while production also sees what others have left", () => {
    const inventory = { data: [{ home: "/blog/data" }, { home: "/blog/staging-data" }], problems: [] };
    const homes = (scope: DeployedCluster["scope"]) =>
      ofEnvironment({ scope }, inventory as unknown as Parameters<typeof ofEnvironment>[1]).data.map(
        ({ home }) => home,
      );

    expect([record, guestScope("staging")].map(homes)).toEqual([
      ["/blog/data", "/blog/staging-data"],
      ["/blog/staging-data"],
    ]);
  });

  it("has all on a cluster of its own, and for a change of machines", () => {
    expect(scopeOn("test", { ...record, chosen: "staging", ownClusters: ["test"] })).toBeUndefined();
    expect(requireOwnMachines({ scope: record } as unknown as DeployedCluster).scope).toBeUndefined();
    expect(() => requireOwnMachines({ scope: guestScope("staging") } as DeployedCluster)).toThrow(
      /for production/,
    );
  });
});
