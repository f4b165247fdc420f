import * as path from "node:path";
import type { Block, Template } from "../../stacks/template";

/** The synthesized stacks of a project by their names. */
export type Stacks = ReadonlyMap<string, Template>;

/**
 * Makes stacks keep their states in files of the rehearsal and read each other's there, so that the state of a real
 * deployment is neither read nor written.
 *
 * @param project folder of the rehearsed project
 * @returns by stack, a problem for each state of another project that it reads from a backend other than a file
 */
export function keepStatesIn(project: string, stacks: Stacks): Map<string, string[]> {
  const states = [...stacks].map(([stack, configuration]) => ({ stack, ...stateOf(configuration) }));
  const problems = [...stacks].map(([stack, configuration]): [string, string[]] => [
    stack,
    Object.entries(configuration.data?.terraform_remote_state ?? {}).flatMap(([name, block]) =>
      readHere(block, project, states)
        ? []
        : [foreignState(`${stack}: data.terraform_remote_state.${name}`, block)],
    ),
  ]);
  for (const { stack, ...state } of states) {
    const configuration = stacks.get(stack) as Template;
    if (isHere(state, project)) continue;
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
function readHere(reader: Block, project: string, states: readonly (State & { stack: string })[]): boolean {
  const options = (reader.config ?? {}) as Block;
  const owner = states.find(
    ({ backend, ...state }) => backend === reader.backend && isSame(state.options, options),
  );
  if (owner === undefined) return reader.backend === "local";
  if (isHere(owner, project)) return true;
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

/** Whether options refer to the same state. A reader may leave some out, such as the table for locks. */
function isSame(state: Block, options: Block): boolean {
  const common = Object.keys(options).filter((name) => name in state);
  const isEqual = (name: string) => JSON.stringify(state[name]) === JSON.stringify(options[name]);
  return common.length > 0 && common.every(isEqual);
}
