import * as fs from "node:fs";
import * as path from "node:path";
import { isProject, readCdktfJson } from "../../client/stacks/cdktf-json";
import { outputFolder } from "../../client/stacks/stack-files";

/** Files that are not copied: a deployment needs none of them, and must not get the states of a real account. */
const LEFT_OUT = /^(?:\..*|node_modules|cdktf\.out|dist|coverage|.*\.tfstate.*|terraform\.tfvars.*)$/;

/**
 * Copies a cdktf project, so that a rehearsal shares no Terraform state with real deployments of the project.
 *
 * The copy keeps its states in files, whatever backend the original uses.
 *
 * @param context to add to the copy's cdktf.json
 * @throws Error when the folder is no cdktf project or its dependencies are not installed
 */
export function stageProject(
  source: string,
  target: string,
  context: Readonly<Record<string, unknown>> = {},
): void {
  requireProject(source);
  fs.rmSync(target, { recursive: true, force: true });
  fs.mkdirSync(target, { recursive: true });
  const synthesized = path.resolve(outputFolder(source));
  const filter = (from: string, to: string): boolean => {
    const outside = linkOutOfCopy(source, from);
    if (outside !== undefined) fs.symlinkSync(outside, to);
    // The file .git of a submodule names a folder that the copy lacks, so git would fail there.
    const isPointer = path.basename(from) === ".git" && fs.lstatSync(from).isFile();
    return outside === undefined && !isPointer && path.resolve(from) !== synthesized;
  };
  for (const entry of fs.readdirSync(source).filter((name) => !LEFT_OUT.test(name))) {
    const options = { recursive: true, verbatimSymlinks: true, filter };
    fs.cpSync(path.join(source, entry), path.join(target, entry), options);
  }
  fs.symlinkSync(path.join(source, "node_modules"), path.join(target, "node_modules"));
  changeContext(path.join(target, "cdktf.json"), context);
}

/**
 * Checks that a folder contains a cdktf project that can be deployed.
 *
 * @throws Error that names what is missing
 */
export function requireProject(source: string): void {
  const missing = (entry: string, remedy: string) =>
    new Error(`${entry} is missing in ${JSON.stringify(source)}; ${remedy}`);
  if (!isProject(source)) throw missing("cdktf.json", "run it in the folder of a cdktf project");
  if (!fs.existsSync(path.join(source, "node_modules"))) throw missing("node_modules", "run npm ci first");
}

/** The absolute target of a link to something that exists but is not copied. Other links stay as they are: images may contain them. */
function linkOutOfCopy(project: string, file: string): string | undefined {
  const stats = fs.lstatSync(file);
  // A password manager serves it, and no copy could.
  if (stats.isFIFO()) return path.resolve(file);
  if (!stats.isSymbolicLink()) return undefined;
  const target = path.resolve(path.dirname(file), fs.readlinkSync(file));
  const [top = ""] = path.relative(project, target).split(path.sep);
  // This matches ".." too.
  return LEFT_OUT.test(top) && fs.existsSync(target) ? target : undefined;
}

/** Adds context to the cdktf.json of a copy. */
export function changeContext(file: string, context: Readonly<Record<string, unknown>>): void {
  const config = readCdktfJson(path.dirname(file));
  // without this setting, states are kept in files
  delete config.context?.state;
  if (Object.keys(context).length > 0) config.context = { ...config.context, ...context };
  fs.writeFileSync(file, `${JSON.stringify(config, undefined, 2)}\n`);
}
