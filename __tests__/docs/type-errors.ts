import { join, relative } from "node:path";
import * as ts from "typescript";
import { REPOSITORY } from "./pages";

const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2025,
  module: ts.ModuleKind.NodeNext,
  moduleResolution: ts.ModuleResolutionKind.NodeNext,
  strict: true,
  skipLibCheck: true,
  noEmit: true,
  types: ["node"],
  typeRoots: [join(REPOSITORY, "node_modules/@types")],
  paths: { "cdktf-mesos": [join(REPOSITORY, "lib/index.ts")] },
};

/**
 * Checks the types of programs against the library's sources, all at once: reading the types of the AWS provider takes longest.
 *
 * @param sources the texts by their paths, which need not exist
 * @param root the messages name files from here
 */
export function typeErrors(sources: ReadonlyMap<string, string>, root = REPOSITORY): string[] {
  const host = ts.createCompilerHost(OPTIONS);
  const { fileExists, readFile, getSourceFile } = host;
  host.fileExists = (file) => sources.has(file) || fileExists(file);
  host.readFile = (file) => sources.get(file) ?? readFile(file);
  host.getSourceFile = (file, ...rest) => {
    const text = sources.get(file);
    return text === undefined
      ? getSourceFile(file, ...rest)
      : ts.createSourceFile(file, text, ts.ScriptTarget.ES2025);
  };
  const program = ts.createProgram([...sources.keys()], OPTIONS, host);
  const found = [...sources.keys()].flatMap((file) => {
    const source = program.getSourceFile(file);
    return [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)];
  });
  return [...program.getOptionsDiagnostics(), ...found].map(
    ({ file, messageText }) =>
      `${file ? relative(root, file.fileName) : ""}: ${ts.flattenDiagnosticMessageText(messageText, " ")}`,
  );
}
