import { join } from "node:path";
import * as ts from "typescript";
import { pages, REPOSITORY } from "./pages";

const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2022,
  module: ts.ModuleKind.Node16,
  moduleResolution: ts.ModuleResolutionKind.Node16,
  strict: true,
  skipLibCheck: true,
  noEmit: true,
  types: ["node"],
  paths: { "cdktf-mesos": [join(REPOSITORY, "lib/index.ts")] },
};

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

  const host = ts.createCompilerHost(OPTIONS);
  const { fileExists, readFile, getSourceFile } = host;
  host.fileExists = (file) => sources.has(file) || fileExists(file);
  host.readFile = (file) => sources.get(file) ?? readFile(file);
  host.getSourceFile = (file, ...rest) => {
    const text = sources.get(file);
    return text === undefined
      ? getSourceFile(file, ...rest)
      : ts.createSourceFile(file, text, ts.ScriptTarget.ES2022);
  };
  const program = ts.createProgram([...sources.keys()], OPTIONS, host);
  const found = [...sources.keys()].flatMap((file) => {
    const source = program.getSourceFile(file);
    return [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)];
  });

  const name = ({ file }: ts.Diagnostic) => file?.fileName.replace(`${REPOSITORY}/`, "") ?? "";
  expect(
    [...program.getOptionsDiagnostics(), ...found].map(
      (one) => `${name(one)}: ${ts.flattenDiagnosticMessageText(one.messageText, " ")}`,
    ),
  ).toEqual([]);
});
