import { basename } from "node:path";
import {
  type Local,
  type Merge,
  merge,
  type Remote,
  type Uploaded,
} from "../../../machines/agent/uploads/three-way";
import { findDatabases } from "../../../lib/contracts/databases";
import { EMPTY_FILE, liesIn, lineage, parentOf } from "../../../lib/contracts/upload-format";
import { seedsOr } from "../../support/seeds";

/** Texts by their paths below the folder `app`. */
type Files = Readonly<Record<string, string>>;

function treeOf(files: Files): Map<string, string> {
  const tree = new Map([["app", "folder"]]);
  for (const [path, text] of Object.entries(files)) write(tree, `app/${path}`, `file:1:${text}`);
  return tree;
}

function write(tree: Map<string, string>, path: string, content?: string): void {
  for (const old of tree.keys()) if (liesIn(old, path)) tree.delete(old);
  if (content !== undefined)
    for (const one of lineage(path)) tree.set(one, one === path ? content : "folder");
}

/** A volume in memory, which refuses the steps that a file system would. */
class Agent implements Remote {
  public readonly tree = treeOf({});
  private record: Uploaded = new Map();

  public look(path: string): string | undefined {
    return this.tree.get(path);
  }

  public names(folder: string): string[] {
    return [...this.tree.keys()].filter((path) => parentOf(path) === folder).map((path) => basename(path));
  }

  public task(files: Partial<Files>): void {
    for (const [path, text] of Object.entries(files))
      write(this.tree, `app/${path}`, text && `file:1:${text}`);
  }

  public upload(tree: ReadonlyMap<string, string>, options: Partial<Local> = {}): Merge {
    const { computer = "laptop" } = options;
    const databaseOf = findDatabases(
      "app",
      new Map([...tree].map(([path, content]) => [path, content === "folder" ? undefined : "text"])),
    );
    const entries = [...tree].map(([path, content]) => ({
      path,
      content,
      database: databaseOf(path),
      isOpaque: path.endsWith(".bin"),
      origin: liesIn(path, "app/ignored") ? computer : undefined,
    }));
    const merged = merge(
      { root: "app", entries, leftOut: [], mounted: [], isWritable: true, computer, ...options },
      this.record,
      this,
    );
    for (const { path, from, to } of merged.edits) {
      const swapsFolder = from !== undefined && to !== undefined && [from, to.content].includes("folder");
      if (
        this.look(path) !== from ||
        this.look(parentOf(path)) !== "folder" ||
        this.names(path).length > 0 ||
        swapsFolder
      )
        throw new Error(`impossible step at ${path}`);
      write(this.tree, path, to?.content);
    }
    this.record = merged.record;
    return merged;
  }
}

const POSTGRES = { "pg/PG_VERSION": "16", "pg/wal/1": "1" };

describe("the three-way rule", () => {
  // prettier-ignore
  it.each<[string, first: Files, task: Partial<Files>, second: Files, result: Files, conflicts: object, Partial<Local>?]>([
    ["updates, adds and removes", { a: "1", "d/b": "1" }, {}, { a: "2", c: "1" }, { a: "2", c: "1" }, {}],
    ["keeps a task's changes", { a: "1", b: "1" }, { a: "t", b: undefined, c: "t" }, { a: "1", b: "1" }, { a: "t", c: "t" }, {}],
    ["names each conflict", { a: "1", b: "1", d: "1" }, { a: "t", b: undefined, c: "t", d: "t" }, { a: "2", b: "2", c: "2" }, { a: "t", c: "t", d: "t" },
      { "app/a": "changed", "app/b": "deleted", "app/c": "created", "app/d": "removed" }],
    ["accepts the same change on both sides", { a: "1" }, { a: "2" }, { a: "2" }, { a: "2" }, {}],
    ["overwrites only the named files", { a: "1", b: "1" }, { a: "t", b: "t" }, { a: "2", b: "2" }, { a: "2", b: "t" }, { "app/b": "changed" }, { overwrite: ["app/a"] }],
    ["removes nothing for an empty source", { a: "1" }, {}, {}, { a: "1" }, { "app/a": "missing" }],
    ["removes nothing that is left out", { a: "1", "d/b": "1" }, {}, { a: "1" }, { a: "1", "d/b": "1" }, {}, { leftOut: ["app/d"] }],
    ["lets another computer remove only files that git tracks", { a: "1", b: "1", "ignored/c": "1" }, {}, { a: "1" }, { a: "1", "ignored/c": "1" },
      { "app/ignored/c": "missing" }, { computer: "ci" }],
    ["uploads a database once", POSTGRES, {}, { ...POSTGRES, "pg/wal/2": "1" }, POSTGRES, { "app/pg": "database" }, { overwrite: ["app/pg"] }],
    ["never removes a database", POSTGRES, {}, { a: "1" }, { ...POSTGRES, a: "1" }, {}],
    ["adds no database to one without a record", {}, POSTGRES, { ...POSTGRES, "pg/wal/2": "1" }, POSTGRES, { "app/pg": "database" }],
    ["adds no stray file to it either", {}, POSTGRES, { "pg/wal/2": "1" }, POSTGRES, { "app/pg/wal/2": "database" }],
    ["adds no journal to SQLite", { "x.sqlite": "1" }, {}, { "x.sqlite": "1", "x.sqlite-wal": "1", a: "1" }, { "x.sqlite": "1", a: "1" }, { "app/x.sqlite": "database" }],
    ["adds no database beside another", {}, { "a.sqlite": "t" }, { "b.sqlite": "1" }, { "a.sqlite": "t" }, { "app/b.sqlite": "database" }],
    ["adds no segment beside those of a task", {}, { "1.bin": "t" }, { "2.bin": "1", a: "1" }, { "1.bin": "t", a: "1" }, { "app/2.bin": "related" }],
    ["does not mix an unknown database", { "d/head.bin": "1" }, { "d/head.bin": "t" }, { "d/head.bin": "2", "d/2.bin": "1", "d/conf": "1" },
      { "d/head.bin": "t", "d/conf": "1" }, { "app/d/head.bin": "changed", "app/d/2.bin": "related" }],
  ])("%s", (...[, first, task, second, result, conflicts, options]) => {
    const agent = new Agent();
    agent.upload(treeOf(first));
    agent.task(task);

    expect(Object.fromEntries(agent.upload(treeOf(second), options).conflicts)).toEqual(conflicts);
    expect(agent.tree).toEqual(treeOf(result));
  });

  describe("with a local copy of a task's file", () => {
    const [without, withCopy] = [treeOf({ a: "1" }), treeOf({ a: "1", "media/b": "t" })];
    let agent: Agent;
    beforeEach(() => {
      agent = new Agent();
      agent.upload(without);
      agent.task({ "media/b": "t" });
      agent.upload(withCopy);
      agent.upload(withCopy);
    });

    it("keeps the original when the copy is removed, and reports that once", () => {
      expect([...agent.upload(without).conflicts]).toEqual([["app/media/b", "adopted"]]);
      expect([...agent.upload(without, { overwrite: ["app"] }).conflicts]).toEqual([]);
      expect(agent.tree).toEqual(withCopy);
    });

    it("uploads an edit of the copy, which is then a file like any other", () => {
      const edited = treeOf({ a: "1", "media/b": "2" });
      for (const tree of [edited, without]) {
        agent.upload(tree);
        expect(agent.tree).toEqual(tree);
      }
    });
  });

  it.each(seedsOr([1, 2, 3]))(
    "loses no write of a task, and drops no change in silence, with seed %i",
    (seed) => {
      let state = seed;
      const below = (limit: number) => (state = (state * 48271) % 2147483647) % limit;
      const edit = (tree: Map<string, string>, text: string) => {
        const path = ["app", ...Array.from({ length: 1 + below(3) }, () => "abc"[below(3)])].join("/");
        write(
          tree,
          path,
          [undefined, "folder", `link:${text}`, `file:1:${text}`, `file:1:${text}`][below(5)],
        );
      };
      for (let history = 0; history < 15; history++) {
        const [local, busy, idle] = [treeOf({ stays: "1" }), new Agent(), new Agent()];
        for (let round = 0; round < 12; round++) {
          for (let count = below(4); count > 0; count--) edit(local, `local ${round}.`);
          if (below(2) === 0) edit(busy.tree, "task");
          const written = [...busy.tree].filter(([, content]) => content.endsWith("task"));

          const { conflicts } = busy.upload(local);
          idle.upload(local);

          const dropped = [...local].filter(
            ([path, content]) => content.endsWith(` ${round}.`) && busy.look(path) !== content,
          );
          expect({
            lost: written.filter(([path, content]) => busy.look(path) !== content),
            silent: dropped.filter(([path]) => !lineage(path).some((one) => conflicts.has(one))),
            repeated: busy.upload(local).edits,
            idle: [...idle.tree].sort(),
          }).toEqual({ lost: [], silent: [], repeated: [], idle: [...local].sort() });
        }
      }
    },
  );
});

describe("a file with secrets that an earlier upload has brought", () => {
  const WITHDRAWN = { leftOut: ["app/ignored/.env"], withdrawn: ["app/ignored/.env"] };
  const [before, after] = [
    treeOf({ a: "1", "ignored/.env": "1", "ignored/b": "1" }),
    treeOf({ a: "1", "ignored/b": "1" }),
  ];

  it.each([
    ["copy", {}],
    ["changed", { "ignored/.env": "2" }],
  ])("is removed as a %s, also by another computer", (withdraws, written) => {
    const agent = new Agent();
    agent.upload(before);
    agent.task(written);
    const { edits: steps, conflicts } = agent.upload(after, { ...WITHDRAWN, computer: "ci" });

    expect([steps, conflicts.size]).toMatchObject([[{ path: "app/ignored/.env", withdraws }], 0]);
    expect(agent.tree).toEqual(after);
  });

  it("gives way to a mount point, which then stays", () => {
    const [agent, emptied] = [new Agent(), new Map(before).set("app/ignored/.env", EMPTY_FILE)];
    const { withdrawn } = WITHDRAWN;
    agent.upload(before);
    agent.task({ "ignored/.env": "2" });
    agent.upload(emptied, { withdrawn });

    expect([agent.tree, agent.upload(emptied, { withdrawn }).edits]).toEqual([emptied, []]);
  });

  it("is not confused with a file that a task has created", () => {
    const agent = new Agent();
    agent.upload(after);
    agent.task({ "ignored/.env": "2" });

    expect(agent.upload(after, WITHDRAWN).edits).toEqual([]);
  });
});
