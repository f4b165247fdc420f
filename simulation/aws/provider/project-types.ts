import { readStack, stackFolder, stackNames } from "../../../client/stacks/stack-files";

/** Resource and data source types that a project uses. */
export interface ProjectTypes {
  /** Types of its resources. */
  readonly resources: ReadonlySet<string>;
  /** Types of its data sources. */
  readonly data: ReadonlySet<string>;
}

/**
 * Types that the synthesized stacks of a project use.
 *
 * Only these need a schema, and deriving all 1,600 would take seconds.
 *
 * @param project the folder of its `cdktf.json`
 */
export function projectTypes(project: string): ProjectTypes {
  const stacks = stackNames(project).map((name) => readStack(stackFolder(project, name)));
  return {
    resources: new Set(stacks.flatMap(({ resource = {} }) => Object.keys(resource))),
    data: new Set(stacks.flatMap(({ data = {} }) => Object.keys(data))),
  };
}
