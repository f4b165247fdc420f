import { parseRequest, withFullNames } from "../../../cli/commands/scale/index";

const numbers = (...words: string[]) =>
  Object.fromEntries(
    withFullNames(words.map(parseRequest), [{ service: "blog-web" }, { service: "worker" }]),
  );

test("scale accepts short names, and 0", () => {
  expect(numbers("web=3", "worker=0")).toEqual({ "blog-web": 3, worker: 0 });
});

test.each(["web", "web=", "=3", "web=-1", "web=1.5", "web=1001", "web=1=2"])("%j is refused", (word) => {
  expect(() => numbers(word)).toThrow("each argument must be like web=3");
});

test("a service must exist, and be named once", () => {
  expect(() => numbers("db=1")).toThrow("deployed: blog-web, worker");
  expect(() => numbers("web=1", "blog-web=2")).toThrow("got blog-web twice");
});
