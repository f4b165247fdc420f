import { MesosTask, type MesosTaskProps, type TaskLinkOptions } from "../../lib";
import { type LinkedTask, linkProblems } from "../../lib/task/properties/task-link";
import { importedCluster, testCluster, testStack } from "../support/stacks";

/** Tasks by name: the ports each listens on, and its links as `name:port`, with `!` for start order, `!!` also for restarts. */
function tasks(said: Record<string, [listens: number[], ...links: string[]]>): LinkedTask[] {
  return Object.entries(said).map(([taskName, [listens, ...links]]) => ({
    path: `shop/${taskName}`,
    taskName,
    listens,
    links: links.map((link) => {
      const [, name = "", port, order] = /^(.*):(\d+)(!*)$/.exec(link) ?? [];
      return { taskName: name, port: Number(port), startAfter: order === "!", restartAfter: order === "!!" };
    }),
  }));
}

describe("linkProblems", () => {
  it("are empty if every link points to a declared port, in any order of declaration", () => {
    expect(
      linkProblems(tasks({ web: [[80], "db:3306!", "api:81"], db: [[3306, 33060]], api: [[81], "web:80"] })),
    ).toEqual([]);
  });

  it("name a task that is missing", () => {
    expect(linkProblems(tasks({ web: [[80], "db:3306"] }))).toEqual([
      "shop/web: 'links' must name tasks of the same cluster, got \"db\"; declare that task, or remove the link; if another stack declares it, give the link 'inOtherStack'",
    ]);
  });

  test.each([
    [[3306, 33060], "3306, 33060"],
    [[], "no ports"],
  ])("name a port that is not among %j", (listens, told) => {
    expect(linkProblems(tasks({ web: [[80], "db:80"], db: [listens] }))).toEqual([
      `shop/web: 'links' must name a port of the other task, got 80 of "db", which has ${told}; ` +
        "correct the link or that task's 'ports' ('expose' in a Compose file)",
    ]);
  });

  test.each<[string, Parameters<typeof tasks>[0], string]>([
    ["itself", { a: [[1], "a:1!"] }, "shop/a: 'links' must not make tasks wait for each other, got a → a;"],
    [
      "one that waits for it, behind another",
      { c: [[1], "a:1!"], a: [[1], "b:1!!"], b: [[1], "a:1!"] },
      "shop/a: 'links' must not make tasks wait for each other, got a → b → a;",
    ],
    [
      "one that waits for it in the end",
      { a: [[1], "b:1!"], b: [[1], "c:1!"], c: [[1], "a:1!"] },
      "shop/a: 'links' must not make tasks wait for each other, got a → b → c → a;",
    ],
  ])("report a task that waits for %s", (_, said, message) => {
    expect(linkProblems(tasks(said))).toEqual([
      `${message} remove 'startAfter' or 'restartAfter' from one of them`,
    ]);
  });

  it("are empty for cycles in which a link has no start order, and for two paths to one task", () => {
    expect(linkProblems(tasks({ a: [[1], "b:1!"], b: [[1], "a:1"] }))).toEqual([]);
    expect(
      linkProblems(tasks({ a: [[1], "b:1!", "c:1!"], b: [[1], "d:1!"], c: [[1], "d:1!"], d: [[1]] })),
    ).toEqual([]);
  });

  it("are found in time among many tasks", () => {
    const names = Array.from({ length: 1000 }, (_, index) => `t${index}`);
    const chain = names.map((name, index) => [name, [[1], ...(index > 0 ? [`t${index - 1}:1!`] : [])]]);

    expect(linkProblems(tasks(Object.fromEntries(chain)))).toEqual([]);
  });
});

describe("MesosTask", () => {
  const task = (props: Partial<MesosTaskProps>) => {
    const stack = testStack();
    const cluster = props.routes
      ? testCluster(stack, { router: { cidrs: ["0.0.0.0/0"] } })
      : importedCluster(stack);
    return new MesosTask(stack, "Db", { cluster, taskName: "db", image: "nginx", ...props });
  };

  it("has its name in DNS", () => {
    expect(task({}).hostName).toBe("db.mesos-executeinstance.weave.local");
  });

  it.each([{ ports: [80] }, { hostPorts: [80] }, { routes: [{ port: 80 }] }])(
    "links to the only port of %j",
    (props) => {
      expect(task(props).link()).toEqual({ taskName: "db", port: 80 });
    },
  );

  it("links with options", () => {
    const options = { port: 81, startAfter: true, restartAfter: true };

    expect(task({ ports: [80, 81] }).link(options)).toEqual({ taskName: "db", ...options });
  });

  it.each<[number[], unknown, string]>([
    [[], {}, "'port' of a link must be a port of this task, got none; give the task 'ports'"],
    [[80, 81], {}, "'port' of a link must be a port of this task, got none; choose one of 80, 81"],
    [[80], { port: 81 }, "'port' of a link must be a port of this task, got 81; choose one of 80"],
    [[80], { port: "80" }, `'port' must be a number, got "80"`],
    [[80], 80, "'options' must be an object, got 80"],
    [
      [80],
      { after: true },
      `'options' must have only the properties port, protocol, startAfter, restartAfter, got "after"`,
    ],
  ])("with the ports %j refuses the link %j", (ports, options, message) => {
    expect(() => task({ ports }).link(options as TaskLinkOptions)).toThrow(`test/Db: ${message}`);
  });
});
