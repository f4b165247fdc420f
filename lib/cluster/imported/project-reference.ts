import { relative, resolve } from "node:path";
import { TerraformStack, Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateKind } from "../../private/property-kinds";
import { TerraformData } from "../../private/terraform-data";
import { terraformLiteral } from "../../private/terraform-literal";
import { checkedProps } from "../../private/checked-props";
import { originalProject } from "../../task/images/image-plan";
import { referenceTo } from "./cluster-reference";
import { DeployedValues } from "./deployed-values";
import type { ClusterReference } from "./imported-cluster";
import { fileReader, ProjectState, stateReader, workspaceOf } from "./project-state";
import type { ProjectReferenceOptions } from "./reference-options";
import { copyOf, RehearsedStack } from "./rehearsed-stack";
import { declaredCluster, type SynthesizedStack } from "./synthesized-project";
import { invalid } from "../../private/value-checks";

/**
 * Refers to the cluster of another project.
 *
 * @throws ValidationError if that project is not synthesized, or it is not clear which cluster is meant
 */
export function referToProject(
  scope: Construct,
  folder: string,
  options: ProjectReferenceOptions,
): ClusterReference {
  options = checkedProps(scope, "ProjectReferenceOptions", options);
  validateKind(scope, "workspace", options.workspace, { kind: "text" });
  const project = projectFolder(scope, folder);
  const source = copyOf(scope, project) ?? project;
  const { stack, outputName, output } = declaredCluster(scope, source, options.cluster);
  const workspace = workspaceOf(scope, stack, options.workspace);
  const { reader, ...home } = stateLocation(scope, project, stack, workspace);
  const state = new ProjectState(scope, "State", () => reader, outputName);
  const place = relative(originalProject(scope) ?? resolve(), project);
  const title = terraformLiteral(`The cluster ${output.name} of the stack ${stack.name} in ${place}`);
  const values = new DeployedValues(output, state, title);
  const { attributes, launcher } = referenceTo(values.cluster, options);
  const borrowed = {
    ...borrowedLists(output, (name) => values.list(name)),
    home: { ...home, output: outputName, own_ssh: options.ssh !== undefined },
  };
  return {
    attributes,
    launcher: launcher && { ...launcher, borrowed },
    check: checkDeployed(scope, title, state, values, {
      missing:
        originalProject(scope) === undefined
          ? "Run npx cdktf-mesos deploy there first. " +
            "If it is gone for good, give MesosCluster.fromProject the option forget: true, and destroy this stack."
          : "This simulation deploys a copy of it if you name no stacks.",
      differs: (differences) =>
        `differs from that project's last synth in ${differences}. ` +
        "Deploy that project. If it was deployed from elsewhere, update its code, and run npx cdktf-mesos synth there.",
    }),
  };
}

/** The lists in a cluster's output that commands need in the output of a stack that only uses it. */
export function borrowedLists(output: object, listOf: (name: string) => unknown): object {
  const names = ["agents", "node_addresses", "urls", ...("internal_urls" in output ? ["internal_urls"] : [])];
  return Object.fromEntries(names.map((name) => [name, listOf(name)]));
}

function projectFolder(scope: Construct, folder: string): string {
  validateKind(scope, "folder", folder, { kind: "text", isRequired: true });
  if (Token.isUnresolved(folder))
    throw new ValidationError(scope, "'folder' must be known at synth, got a token");
  const own = originalProject(scope) ?? resolve();
  if (resolve(own, folder) !== own) return resolve(own, folder);
  const fix = "for a stack of this one, use MesosCluster.fromCluster";
  throw invalid(scope, "folder", "be another project", folder, fix);
}

/** The place of the cluster's state. A rehearsal never reads the real one: it deploys a copy of the stack. */
function stateLocation(scope: Construct, project: string, stack: SynthesizedStack, workspace: string) {
  if (originalProject(scope) === undefined) {
    const path = terraformLiteral(relative(resolve(), project));
    return { project: path, stack: stack.name, workspace, reader: stateReader(scope, stack, workspace) };
  }
  const copy = RehearsedStack.add(scope, project, stack);
  TerraformStack.of(scope).addDependency(copy);
  return { project: ".", stack: copy.node.id, workspace: "default", reader: fileReader(copy.stateFile) };
}

/** Stops a plan unless the cluster is deployed as it is synthesized. Terraform does not check this when it destroys the stack. */
export function checkDeployed(
  scope: Construct,
  title: string,
  { value }: ProjectState,
  { agreements }: DeployedValues,
  fixes: { readonly missing: string; readonly differs: (differences: string) => string },
): TerraformData {
  const differences = `compact([${agreements.map(([what, same]) => `${same} ? "" : "${what}"`).join(", ")}])`;
  const precondition = [
    {
      condition: `\${${value} != null}`,
      errorMessage: `${title} is not deployed, or was destroyed. ${fixes.missing}`,
    },
    {
      condition: `\${${value} == null || length(${differences}) == 0}`,
      errorMessage: `${title} ${fixes.differs(`\${join(", ", ${differences})}`)}`,
    },
  ];
  return new TerraformData(scope, "Deployed", { lifecycle: { precondition } });
}
