import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import ts from "typescript";

import {
  extractCommit,
  FIRST_RELEASE,
  LAST_RELEASE,
  SECOND_RELEASE,
} from "../development/package/extract-commit";

const REPOSITORY = join(__dirname, "..");
const RELEASES = [FIRST_RELEASE, SECOND_RELEASE, LAST_RELEASE];

const { exports: routes, typesVersions } = JSON.parse(
  readFileSync(join(REPOSITORY, "package.json"), "utf8"),
) as {
  exports: Record<string, string>;
  typesVersions: Record<"*", Record<string, [string]>>;
};

/** Names that a file exports: those of values and those of types. */
interface Exported {
  readonly values: string[];
  readonly types: string[];
}

function exportsOf(file: string): Exported {
  const source = ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.ES2022, true);
  const found: Exported = { values: [], types: [] };
  for (const statement of source.statements) {
    if (
      ts.isExportDeclaration(statement) &&
      statement.exportClause &&
      ts.isNamedExports(statement.exportClause)
    ) {
      // the names do not tell whether they are values, so they count as types, which only need to be there
      found.types.push(...statement.exportClause.elements.map(({ name }) => name.text));
    } else if (ts.canHaveModifiers(statement) && isExported(statement)) {
      if (ts.isVariableStatement(statement))
        found.values.push(...statement.declarationList.declarations.flatMap(({ name }) => boundNames(name)));
      else if (
        ts.isFunctionDeclaration(statement) ||
        ts.isClassDeclaration(statement) ||
        ts.isEnumDeclaration(statement)
      )
        found.values.push(statement.name?.text ?? "default");
      else if (ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement))
        found.types.push(statement.name.text);
    }
  }
  return found;
}

/** The names in a declaration: more than one for `const [A, B] = …`. */
function boundNames(name: ts.BindingName): string[] {
  if (ts.isIdentifier(name)) return [name.text];
  return name.elements.flatMap((element) => (ts.isBindingElement(element) ? boundNames(element.name) : []));
}

function isExported(statement: ts.HasModifiers): boolean {
  return ts.getModifiers(statement)?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) === true;
}

/** Every file that programs can import, without its extension: `lib/mesos/node/ports`. */
function importable(folder: string): string[] {
  return readdirSync(join(folder, "lib"), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts") && !file.startsWith("private/"))
    .map((file) => `lib/${file.replace(/\.ts$/, "")}`);
}

/** The source to which `import "cdktf-mesos/…"` leads today. */
function sourceOf(path: string): string {
  const route = routes[`./${path}`] ?? `./${path}.js`;
  return join(REPOSITORY, route.replace(/\.js$/, ".ts"));
}

describe("every path and name that programs could import from a release", () => {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-released-"));
  afterAll(() => rmSync(directory, { recursive: true }));

  it("is still there", () => {
    const releases = RELEASES.map((commit) => {
      const folder = mkdtempSync(join(directory, `${commit}-`));
      extractCommit(REPOSITORY, commit, ["lib"], folder);
      return { commit, folder, paths: importable(folder) };
    });
    const sources = [...new Set(releases.flatMap(({ paths }) => paths.map(sourceOf)))];

    expect(sources.filter((source) => !existsSync(source))).toEqual([]);
    const load = `console.log(JSON.stringify(process.argv.slice(1).map((file) => Object.keys(require(file)))))`;
    const { stdout, stderr } = spawnSync(
      process.execPath,
      ["--require", "tsx/cjs", "--eval", load, ...sources],
      { cwd: REPOSITORY, encoding: "utf8" },
    );
    expect(stderr).toBe("");
    const loaded = new Map((JSON.parse(stdout) as string[][]).map((names, index) => [sources[index], names]));

    const gone = releases.flatMap(({ commit, folder, paths }) =>
      paths.flatMap((path) => {
        const [then, now] = [exportsOf(join(folder, `${path}.ts`)), exportsOf(sourceOf(path))];
        const values = then.values.filter((name) => !loaded.get(sourceOf(path))?.includes(name));
        const types = then.types.filter((name) => ![...now.values, ...now.types].includes(name));
        return [...values, ...types].map((name) => `${commit}, ${path}: ${name}`);
      }),
    );
    expect(gone).toEqual([]);
  });

  it("has types where TypeScript does not read `exports`, also after a move", () => {
    const moved = Object.entries(routes).filter(
      ([path, route]) =>
        /^\.\/lib\/[^*.]+$/.test(path) && route !== `${path}.js` && route !== `${path}/index.js`,
    );

    expect(moved.length).toBeGreaterThan(0);
    for (const [path, route] of moved)
      expect(typesVersions["*"][path.slice(2)]).toEqual([route.slice(2).replace(/\.js$/, ".d.ts")]);
  });
});
