import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";

const LIB = join(__dirname, "../lib");
const TABLE = join(LIB, "private/property-names.ts");

const HEAD = `/**
 * The properties of each public struct. \`name:Type\` has a type other than a string. \`[]\` marks a list, and \`{}\` a map.
 *
 * \`npm run test:update\` writes this file.
 */
// prettier-ignore
export const PROPERTY_NAMES = {
`;

function statementsOf(module: string): readonly ts.Statement[] {
  const file = join(LIB, `${module}.ts`);
  return ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.Latest, true).statements;
}

/** The interfaces that the library exports, except those that add members to a class, and those like `IVolume`. */
function publicStructs(): Map<string, ts.InterfaceDeclaration> {
  const declarations = statementsOf("index")
    .filter(ts.isExportDeclaration)
    .flatMap(({ moduleSpecifier, exportClause }) => {
      const names = (exportClause as ts.NamedExports).elements.map(({ name }) => name.text);
      const statements = statementsOf((moduleSpecifier as ts.StringLiteral).text);
      const classes = statements.filter(ts.isClassDeclaration).map(({ name }) => name?.text);
      return statements
        .filter(ts.isInterfaceDeclaration)
        .filter(
          ({ name }) =>
            names.includes(name.text) && !classes.includes(name.text) && !/^I[A-Z]/.test(name.text),
        );
    });
  return new Map(declarations.map((one) => [one.name.text, one]));
}

it("the table of property names has those of the public types; if not, run npm run test:update", () => {
  const structs = publicStructs();
  const propertiesOf = (struct: string): string[] => {
    const { heritageClauses = [], members } = structs.get(struct) as ts.InterfaceDeclaration;
    const own = members.filter(ts.isPropertySignature).map(({ name, type }) => {
      const text = (type?.getText() ?? "")
        // A task or a job stands for its name.
        .replace(/^\(?string(?: \| IMesos(?:Task|Job))+\)?/, "string")
        .replace(/^Record<string, (\w+(?:\[\])?)>$/, "$1{}");
      const short = /^[\w[\]{}]+$/.test(text) ? text.replace(/^string(?=\W\W$|$)/, "") : "any";
      return `${name.getText()}${short && `:${short}`}`;
    });
    const bases = heritageClauses.flatMap(({ types }) => types.map((type) => type.getText()));
    return [...new Set([...own, ...bases.flatMap(propertiesOf)])];
  };
  const rows = [...structs.keys()].sort().map((name) => `  ${name}: "${propertiesOf(name).join(" ")}",\n`);
  const table = `${HEAD}${rows.join("")}};\n`;
  if (process.env.UPDATE_GOLDEN === "1") writeFileSync(TABLE, table);

  expect(readFileSync(TABLE, "utf8")).toBe(table);
});
