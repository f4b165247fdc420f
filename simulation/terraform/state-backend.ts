import * as path from "node:path";
import type { Block, Template } from "../../client/stacks/template";

/** The synthesized stacks of a project by their names. */
export type Stacks = ReadonlyMap<string, Template>;

/**
 * Makes stacks store their states in files of the rehearsal and read each other's there, so that the state of a real
 * deployment is neither read nor written.
 *
 * @param project folder of the rehearsed project
 * @param s3Port port of the rehearsal's own S3, whose states stay there
 * @returns by stack, a problem for each state of another project that it reads from a backend other than a file
 */
export function storeStatesIn(project: string, stacks: Stacks, s3Port?: number): Map<string, string[]> {
  const states = [...stacks].map(([stack, configuration]) => {
    const state = stateOf(configuration);
    return { stack, ...state, stays: isHere(state, project) || isInS3(state, s3Port) };
  });
  const problems = [...stacks].map(([stack, configuration]): [string, string[]] => [
    stack,
    Object.entries(configuration.data?.terraform_remote_state ?? {}).flatMap(([name, block]) =>
      readHere(block, project, states)
        ? []
        : [foreignState(`${stack}: data.terraform_remote_state.${name}`, block)],
    ),
  ]);
  for (const { stack, stays } of states) {
    const configuration = stacks.get(stack) as Template;
    if (stays) continue;
    const backend = { local: { path: stateFile(project, stack) } };
    configuration.terraform = { ...configuration.terraform, backend };
    delete configuration.terraform.cloud;
  }
  return new Map(problems);
}

/** Where a stack keeps its state: a backend and its options. */
interface State {
  readonly backend: string;
  readonly options: Block;
}

function stateOf({ terraform = {} }: Template): State {
  const [backend, options] = Object.entries(terraform.backend ?? {})[0] ?? [];
  if (backend !== undefined) return { backend, options: options ?? {} };
  return terraform.cloud
    ? { backend: "remote", options: terraform.cloud }
    : { backend: "local", options: {} };
}

/** Whether a stack can read a state in a rehearsal. Makes it read states of this project from their files. */
function readHere(
  reader: Block,
  project: string,
  states: readonly (State & { stack: string; stays: boolean })[],
): boolean {
  const options = (reader.config ?? {}) as Block;
  const owner = states.find(
    ({ backend, ...state }) => backend === reader.backend && isSame(state.options, options),
  );
  if (owner === undefined) return reader.backend === "local";
  if (owner.stays) return true;
  // both stacks may be in workspaces, whose states are in the folder of their stack
  const config = {
    path: stateFile(project, owner.stack),
    workspace_dir: `../${owner.stack}/terraform.tfstate.d`,
  };
  Object.assign(reader, { backend: "local", config });
  return true;
}

function foreignState(reader: string, { backend }: Block): string {
  return (
    `${reader}: 'backend' must be the state of a stack in this project, got ${JSON.stringify(backend)}; ` +
    "a rehearsal does not read the state of a real deployment"
  );
}

function stateFile(project: string, stack: string): string {
  return path.join(project, `terraform.${stack}.tfstate`);
}

function isHere({ backend, options }: State, project: string): boolean {
  if (backend !== "local" || options.workspace_dir !== undefined) return false;
  return typeof options.path === "string" && path.resolve(project, options.path).startsWith(`${project}/`);
}

function isInS3({ backend, options }: State, port?: number): boolean {
  const endpoint = (options.endpoints as Block | undefined)?.s3;
  return port !== undefined && backend === "s3" && endpoint === `http://127.0.0.1:${port}`;
}

/** Whether options refer to the same state. A reader may leave some out, such as the table for locks. */
function isSame(state: Block, options: Block): boolean {
  const common = Object.keys(options).filter((name) => name in state);
  const isEqual = (name: string) => JSON.stringify(state[name]) === JSON.stringify(options[name]);
  return common.length > 0 && common.every(isEqual);
}
