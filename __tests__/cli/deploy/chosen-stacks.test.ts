import { chosenStacks, dependentsOf } from "../../../cli/deploy/chosen-stacks";

const stack = (name: string, ...dependencies: string[]) => ({ name, dependencies, annotations: [] });
const ALL = [
  stack("net"),
  stack("mesos", "net"),
  stack("app.a", "mesos"),
  stack("app-b", "mesos"),
  stack("other"),
];
const chosen = (...names: string[]) => chosenStacks(ALL, names).map(({ name }) => name);

describe("the stacks of a command", () => {
  it("are all, or those that it names, in the order of their dependencies", () => {
    expect(chosen()).toEqual(chosen("*"));
    expect(chosen("app-b", "net", "net")).toEqual(["net", "app-b"]);
    expect(chosen("app*")).toEqual(["app.a", "app-b"]);
  });

  it.each(["app.b", "(", "", "mes"])("do not include %j", (name) => {
    expect(() => chosen(name)).toThrow(
      `there is no stack ${JSON.stringify(name)}; the project has these stacks: net, mesos, app.a, app-b, other`,
    );
  });

  it("are not all that the error for a mistyped name lists", () => {
    expect(() => chosenStacks(ALL, ["stagin"], [], ["staging", "pr-*"])).toThrow("production, staging, pr-*");
  });

  it("have dependents, also through other stacks", () => {
    expect(dependentsOf(ALL, chosenStacks(ALL, ["net", "app.a"])).map(({ name }) => name)).toEqual([
      "mesos",
      "app-b",
    ]);
  });
});
