import {
  type Belongings,
  type Claims,
  leftoverLines,
  leftoversOf,
  leftoversToDestroy,
} from "../../../cli/deploy/leftovers/rules";

const owner = (id: string, project = "shop", stack = "pr-5") => ({ id, stack, project });
const task = (name: string, of = owner("1"), hasLeft?: boolean) =>
  [name, { ...of, kind: "service", hasLeft }] as const;
const volume = (name: string, of = owner("1"), fate = "delete") => ({
  ...of,
  folder: `/v/${name}`,
  fate,
  resource: name,
  record: "r",
  host: "a",
});
const stack = (more: Partial<Belongings> = {}): Belongings => ({
  owner: owner(""),
  declared: ["web"],
  recorded: [],
  retained: [],
  ...more,
});

function found(own: Belongings, claims: Partial<Claims>, stays = false): string[] {
  const { tasks, volumes } = leftoversOf(own, { tasks: [], volumes: [], ...claims }, stays);
  return [...tasks.map(([name]) => name), ...volumes.map(({ resource, fate }) => `${resource} ${fate}`)];
}

describe("the leftovers of a stack", () => {
  it("are all that its lost state had, also what this clone does not declare", () => {
    const claims = {
      tasks: [task("web"), task("worker")],
      volumes: [volume("cache"), volume("data", owner("1"), "keep")],
    };

    expect(found(stack(), claims)).toEqual(["web", "worker", "cache delete", "data keep"]);
    expect(leftoversOf(stack(), claims).owners).toEqual([owner("1")]);
    expect(leftoverLines({ masters: [], agents: [] }, "pr-5", claims).join("\n")).toMatch(
      /remove +service worker\n +DELETE +volume cache[^]*data stays/,
    );
  });

  it("are only volumes, if the deploy has got no further", () => {
    expect(found(stack(), { volumes: [volume("data"), volume("cache")] })).toHaveLength(2);
  });

  it("keep the data that the program keeps now", () => {
    expect(found(stack({ retained: ["data"] }), { volumes: [volume("data")] })).toEqual(["data keep"]);
  });

  it.each([
    ["another project", owner("2", "blog"), "web"],
    ["a copied project with other tasks", owner("2"), "api"],
    ["another stack", owner("2", "shop", "pr-6"), "web"],
  ])("include nothing of %s", (_, other, name) => {
    const claims = { tasks: [task(name, other), task("worker", other)], volumes: [volume("data", other)] };

    expect(leftoversOf(stack(), claims)).toMatchObject({ owners: [], tasks: [], volumes: [] });
  });

  it("leave out a task that another stack is taking over, and what Terraform removes", () => {
    const tasks = [task("web"), task("api"), task("api", owner("2", "shop", "other")), task("worker")];

    expect(found(stack({ owner: owner("1"), recorded: ["web"] }), { tasks })).toEqual(["worker"]);
  });

  it("are at a deploy only the tasks that it neither declares nor has left to another stack", () => {
    const tasks = [task("web"), task("worker"), task("moved", owner("1"), true)];

    expect(found(stack(), { tasks }, true)).toEqual(["worker"]);
  });
});

describe("a stack of a program that only imports the cluster", () => {
  const importer = (declared: string[], id = "") =>
    stack({ owner: { ...owner(id), isImporter: true }, declared });
  const claims = { tasks: [task("web"), task("worker")], volumes: [volume("data")] };

  it.each([[["web"]], [["web", "worker"]], [["web", "worker", "mail"]]])(
    "needs consent to destroy it with %j",
    (declared) => {
      expect(() => leftoversToDestroy(importer(declared), claims, false)).toThrow(
        /runs web, worker\..*destroy pr-5 --force-state$/,
      );
      expect(leftoversToDestroy(importer(declared), claims, true)).toMatchObject(claims);
    },
  );

  it("leaves the volumes of a copy that has no tasks yet", () => {
    const left = leftoversToDestroy(importer(["web", "worker"], "1"), claims, false);

    expect(left).toMatchObject({ tasks: claims.tasks, volumes: [] });
  });

  it("takes nothing from a copy, which may have taken over all its tasks", () => {
    const nothing = { owners: [], tasks: [], volumes: [] };

    expect(leftoversToDestroy(importer(["web", "worker"], "2"), claims, true)).toMatchObject(nothing);
    expect(leftoversToDestroy(importer(["api"]), claims, true)).toMatchObject(nothing);
    expect(found(importer(["web"]), claims, true)).toEqual([]);
    expect(found(importer(["web"]), { volumes: claims.volumes })).toEqual([]);
  });
});
