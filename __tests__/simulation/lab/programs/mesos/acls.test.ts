import { type Acls, allowed, readAcls } from "../../../../../simulation/lab/programs/mesos/acls";

const ANY = { type: "ANY" } as const;
const NONE = { type: "NONE" } as const;
const some = (...values: string[]) => ({ values });

/** Whether `ann` may run tasks as `root`, where nobody else is allowed what no rule speaks of. */
function mayRun(
  rules: Acls["run_tasks"],
  who: string | undefined = "ann",
  user: string | undefined = "root",
) {
  return allowed({ permissive: false, run_tasks: rules }, who)("run_tasks", user);
}

describe("access control lists", () => {
  it.each([
    ["names her and the user", some("ann"), some("root"), true],
    ["names others too", some("bob", "ann"), some("nobody", "root"), true],
    ["is about anybody", ANY, ANY, true],
    ["names another one", some("bob"), ANY, false],
    ["names another user", some("ann"), some("nobody"), false],
    ["lets nobody", NONE, some("root"), false],
    ["lets her, as no user", some("ann"), NONE, false],
  ])("decide by a rule that %s", (_, principals, users, expected) => {
    expect(mayRun([{ principals, users }])).toBe(expected);
  });

  it("decide by the first rule that matches both subject and object", () => {
    const rules = [
      { principals: some("bob"), users: ANY },
      { principals: some("ann"), users: NONE },
      { principals: ANY, users: ANY },
    ];

    expect(mayRun(rules)).toBe(false);
    expect(mayRun(rules.reverse())).toBe(true);
  });

  it("do not match an anonymous subject, or any object, with a named one", () => {
    const named = [{ principals: some("ann"), users: some("root") }];

    expect(allowed({ permissive: false, run_tasks: named }, undefined)("run_tasks", "root")).toBe(false);
    expect(allowed({ permissive: false, run_tasks: named }, "ann")("run_tasks")).toBe(false);
    expect(
      allowed(
        { permissive: false, run_tasks: [{ principals: some("ann"), users: ANY }] },
        "ann",
      )("run_tasks"),
    ).toBe(true);
  });

  it.each([
    [{ permissive: false }, false],
    [{ permissive: true }, true],
    [{}, true],
    [undefined, true],
  ])("use the default if no rule matches: %j, %s", (acls, expected) => {
    expect(allowed(acls, "ann")("run_tasks", "root")).toBe(expected);
  });

  it("are refused if a rule lacks its subject or object", () => {
    expect(() => readAcls('{"run_tasks": [{"principals": {"type": "ANY"}}]}')).toThrow(
      "Missing required fields: run_tasks.users",
    );
    expect(() => readAcls('{"run_tasks": [{"users": {"type": "ANY"}}]}')).toThrow(
      "Missing required fields: run_tasks.principals",
    );
  });
});
