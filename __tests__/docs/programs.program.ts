import { join } from "node:path";
import { pages, REPOSITORY } from "./pages";
import { typeErrors } from "./type-errors";

/** Every TypeScript block of the pages, by the name it is compiled under, which tells its place. */
function programs(): ReadonlyMap<string, string> {
  const written = pages().filter(({ path }) => path !== "API.md"); // a generated page of signatures
  const all = written.flatMap(({ path, blocks }) =>
    blocks
      .filter(({ language }) => language === "ts" || language === "typescript")
      .map(({ code, line }): [string, string] => [`${path.replace(/\W/g, "_")}_line_${line}.ts`, code]),
  );
  return new Map(all.map(([name, code]) => [join(REPOSITORY, name), `${code}\nexport {};\n`]));
}

it("compile, each on its own", () => {
  const sources = programs();
  expect(sources.size).toBeGreaterThan(5);
  expect(typeErrors(sources)).toEqual([]);
});
