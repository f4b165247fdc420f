import { createRequire } from "node:module";
import type * as Toml from "smol-toml";
import type { Budget } from "../../reading/budget";
import { Fatal } from "../../reading/findings";
import { readYaml } from "../../reading/yaml-file";
import { flattened, type Setting } from "../settings";

/**
 * The settings in a TOML file. The parser does not tell their lines.
 *
 * @throws Fatal if it is no TOML, or grows beyond the budget
 */
export function readToml(file: string, text: string, budget: Budget): Setting[] {
  // JSON is YAML, whose reader limits the size and the depth.
  const [tree] = readYaml(file, asJson(file, text), budget);
  return flattened(tree).map((one) => ({ ...one, tree: { ...one.tree, at: { file, line: 0 } } }));
}

function asJson(file: string, text: string): string {
  const toml = createRequire(__filename)("smol-toml") as typeof Toml;
  try {
    return JSON.stringify(toml.parse(text));
  } catch (error) {
    // The parser's message quotes the line, which may have a password.
    throw new Fatal("this is no valid TOML", {
      file,
      line: error instanceof toml.TomlError ? error.line : 0,
    });
  }
}
