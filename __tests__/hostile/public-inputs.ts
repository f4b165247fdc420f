import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import ts from "typescript";

const LIB = join(__dirname, "../../lib");

const INDEX = readFileSync(join(LIB, "index.ts"), "utf8");

/** Types of which a text or a number is a part; all others a compiler checks. */
const OPEN = /\b(?:string|number)\b/;

/**
 * Every way a text or a number enters the library, as `Type.property` or `Class.method.parameter`: read from its sources,
 * so that a new one is in it.
 */
export function publicInputs(): string[] {
  return readdirSync(LIB, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts"))
    .map((path) =>
      ts.createSourceFile(path, readFileSync(join(LIB, path), "utf8"), ts.ScriptTarget.ES2025, true),
    )
    .flatMap(({ statements }) => [...statements])
    .flatMap((statement) => {
      if (ts.isInterfaceDeclaration(statement) && isPublic(statement)) return propertiesOf(statement);
      return ts.isClassDeclaration(statement) && isPublic(statement) ? parametersOf(statement) : [];
    })
    .sort();
}

function isPublic({ name }: { readonly name?: ts.Identifier }): boolean {
  return name !== undefined && new RegExp(`\\b${name.text}\\b`).test(INDEX);
}

/** An `I…`, `AgentGroup`, and an interface with the name of a class, list the outputs of a construct. */
function propertiesOf({ name, members, parent }: ts.InterfaceDeclaration): string[] {
  if (/^I[A-Z]|^AgentGroup$/.test(name.text) || new RegExp(`\\bclass ${name.text}\\b`).test(parent.getText()))
    return [];
  return members
    .filter(ts.isPropertySignature)
    .filter(({ type }) => OPEN.test(type?.getText() ?? ""))
    .map((member) => `${name.text}.${member.name.getText()}`);
}

function parametersOf({ name, members }: ts.ClassDeclaration): string[] {
  return members
    .filter(ts.isMethodDeclaration)
    .filter((method) => isCallable(method))
    .flatMap((method) =>
      method.parameters
        // cdktf checks the id of a construct.
        .filter((parameter) => `${method.name.getText()}.${parameter.name.getText()}` !== "fromRoleArn.id")
        .filter(({ type }) => OPEN.test(type?.getText() ?? ""))
        .map((parameter) => `${name?.text}.${method.name.getText()}.${parameter.name.getText()}`),
    );
}

/** Not what is for the library only, nor what makes a construct, whose id cdktf checks. */
function isCallable(method: ts.MethodDeclaration): boolean {
  const hidden =
    ts.getCombinedModifierFlags(method) & (ts.ModifierFlags.Private | ts.ModifierFlags.Protected);
  return !hidden && !/^(?:[_#[]|from(?:Attributes|Cluster|Project)$)/.test(method.name.getText());
}
