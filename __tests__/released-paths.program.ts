import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

import ts from "typescript";

import {
  extractCommit,
  FIRST_RELEASE,
  FOURTH_RELEASE,
  LAST_RELEASE,
  THIRD_RELEASE,
  SECOND_RELEASE,
} from "../development/package/extract-commit";
import type { ImportRoutes } from "../tools/new-project/released-paths";
import { stageLibrary } from "../tools/new-project/stage";

const REPOSITORY = join(__dirname, "..");
/** The last commit of `main` before `lib/legacy` and `lib/mesos/workloads/placement`. People may have installed it from git. */
const BEFORE_LEGACY_FOLDER = "300c2799";
const RELEASES = [
  FIRST_RELEASE,
  SECOND_RELEASE,
  THIRD_RELEASE,
  BEFORE_LEGACY_FOLDER,
  FOURTH_RELEASE,
  LAST_RELEASE,
];

const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-released-"));
const stage = join(directory, "stage");

beforeAll(() => {
  stageLibrary(REPOSITORY, stage);
  symlinkSync(join(REPOSITORY, "node_modules"), join(directory, "node_modules"));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Names that a file exports: those of values and those of types. */
interface Exported {
  readonly values: string[];
  readonly types: string[];
}

/** By text, because most files are the same in several releases. */
const parsed = new Map<string, ts.SourceFile>();

function exportsOf(file: string): Exported {
  const text = readFileSync(file, "utf8");
  const source = parsed.get(text) ?? ts.createSourceFile(file, text, ts.ScriptTarget.ES2022);
  parsed.set(text, source);
  const found: Exported = { values: [], types: [] };
  for (const statement of source.statements) {
    if (ts.isExportDeclaration(statement) && statement.exportClause === undefined) {
      const path = (statement.moduleSpecifier as ts.StringLiteral).text;
      const { values, types } = exportsOf(join(dirname(file), `${path}.ts`));
      found.values.push(...values);
      found.types.push(...types);
    } else if (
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

function readManifest(folder: string): ImportRoutes {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as ImportRoutes;
}

/** Every path that programs can import, like `lib/mesos/node/ports`: the files, and the aliases in package.json. */
function importable(folder: string): string[] {
  const files = readdirSync(join(folder, "lib"), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts") && !file.startsWith("private/"))
    .map((file) => `lib/${file.replace(/\.ts$/, "")}`);
  const aliases = Object.keys(readManifest(folder).exports ?? {}).filter((path) =>
    /^\.\/lib\/[^*]+$/.test(path),
  );
  return [...files, ...aliases.map((path) => path.slice(2))];
}

/** The source to which `import "cdktf-mesos/…"` resolves in a package. */
function sourceOf(path: string, folder = stage): string {
  const route = readManifest(folder).exports?.[`./${path}`] ?? `./${path.replace(/\.js$/, "")}.js`;
  return join(folder, route.replace(/\.js$/, ".ts"));
}

describe("every path and name that programs could import from a release", () => {
  it("is still there", () => {
    const releases = RELEASES.map((commit) => {
      const folder = mkdtempSync(join(directory, `${commit}-`));
      extractCommit(REPOSITORY, commit, ["lib", "package.json"], folder);
      return { commit, folder, paths: importable(folder) };
    });
    const sources = [...new Set(releases.flatMap(({ paths }) => paths.map((path) => sourceOf(path))))];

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
        const source = sourceOf(path);
        const [then, now] = [exportsOf(sourceOf(path, folder)), exportsOf(source)];
        const values = then.values.filter((name) => !loaded.get(source)?.includes(name));
        const types = then.types.filter((name) => ![...now.values, ...now.types].includes(name));
        return [...values, ...types].map((name) => `${commit}, ${path}: ${name}`);
      }),
    );
    expect(gone).toEqual([]);
  });

  it("has types where TypeScript does not read `exports`, also after a move", () => {
    const manifest = readManifest(stage);
    const moved = Object.entries(manifest.exports).filter(
      ([path, route]) =>
        /^\.\/lib\/[^*.]+$/.test(path) && route !== `${path}.js` && route !== `${path}/index.js`,
    );

    expect(moved.length).toBeGreaterThan(0);
    for (const [path, route] of moved)
      expect(manifest.typesVersions["*"][path.slice(2)]).toEqual([route.slice(2).replace(/\.js$/, ".d.ts")]);
  });
});
