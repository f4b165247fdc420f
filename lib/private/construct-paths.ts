import { createHash } from "node:crypto";
import { TerraformElement, TerraformResource, TerraformStack } from "cdktf";
import type { IConstruct, Node } from "constructs";
import { isWithin } from "./file-kind";
import { validateKnownText } from "./property-kinds";
import { invalid } from "./value-checks";

/** cdktf leaves this id out of the names in Terraform. */
const HIDDEN_ID = "Default";

/** For each stack, the deployed paths by the present ones. */
const deployedPaths = new WeakMap<TerraformStack, Map<string, string>>();

/** Lets you rename a deployed construct, or move it to another scope in its stack, without a change to its resources. */
// eslint-disable-next-line @typescript-eslint/no-extraneous-class -- jsii exports no functions
export class ConstructPaths {
  /**
   * Gives a construct, and everything in it, the names in Terraform that it had at another path. Call it before you declare the
   * construct, and leave the call in your program. A plan that needs such a call prints it.
   *
   * One call covers everything in a new wrapper: `keep(stack, "Platform", "")`. To replace a construct on purpose, remove it in one
   * deploy and add its successor in the next.
   *
   * @param scope the stack, or any construct in it
   * @param path the construct's path below the stack, such as `Platform/Mesos`
   * @param deployedPath its path at its first deploy, such as `Mesos`
   * @throws ValidationError if the construct already has resources, or an earlier call had the same `path`
   */
  public static keep(scope: IConstruct, path: string, deployedPath: string): void {
    const stack = TerraformStack.of(scope);
    validateKnownText(stack, "path", path, true);
    validateKnownText(stack, "deployedPath", deployedPath, true);
    if (path.split("/").includes(""))
      throw invalid(stack, "path", 'be a path below the stack, such as "Platform/Mesos"', path);
    if (elementsOf(stack).some(({ node }) => isWithin(idsOf(node, stack).join("/"), path)))
      throw invalid(stack, "path", "name a construct that is declared later", path, "move this call up");
    const paths = deployedPaths.get(stack) ?? redirectNames(stack);
    if (paths.has(path))
      throw invalid(
        stack,
        "path",
        "be kept only once",
        path,
        "remove the call that the plan has not printed",
      );
    paths.set(path, deployedPath);
  }

  private constructor() {}
}

/** The path of a construct below its stack. */
export function pathInStack(scope: IConstruct): string {
  return idsOf(scope.node, TerraformStack.of(scope)).join("/");
}

/** The path below its stack from which the names of its resources come. */
export function deployedPathOf(scope: IConstruct): string {
  return deployedIds(scope.node, TerraformStack.of(scope))
    .filter((id) => id !== HIDDEN_ID)
    .join("/");
}

/** The id with which a construct was deployed. */
export function deployedIdOf(scope: IConstruct): string {
  return deployedIds(scope.node, TerraformStack.of(scope)).pop() ?? scope.node.id;
}

/** The last eight digits of the `node.addr` with which a construct was deployed. */
export function deployedHashOf(scope: IConstruct): string {
  const stack = TerraformStack.of(scope);
  const ids = [...stack.node.scopes.map(({ node }) => node.id), ...deployedIds(scope.node, stack)];
  const lines = ids.filter((id) => id !== HIDDEN_ID).map((id) => `${id}\n`);
  return createHash("sha1").update(lines.join("")).digest("hex").slice(-8);
}

/** Constructs read the names of their resources while they declare them, so an override afterwards would come too late. */
function redirectNames(stack: TerraformStack): Map<string, string> {
  const paths = new Map<string, string>();
  deployedPaths.set(stack, paths);
  const original = stack.getLogicalId.bind(stack);
  stack.getLogicalId = (element) => {
    const node = TerraformElement.isTerraformElement(element) ? element.node : element;
    const ids = deployedIds(node, stack);
    if (ids.join("/") === idsOf(node, stack).join("/")) return original(element);
    // cdktf reads only the ids of the scopes.
    return original({ scopes: [stack, ...ids.map((id) => ({ node: { id } }))] } as Node);
  };
  stack.node.addValidation({ validate: () => clashes(stack) });
  return paths;
}

/** cdktf would merge two resources with the same address. */
function clashes(stack: TerraformStack): string[] {
  const seen = new Map<string, string>();
  const resources = elementsOf(stack).filter((one) => TerraformResource.isTerraformResource(one));
  return resources.flatMap(({ terraformResourceType: type, friendlyUniqueId: name, node }) => {
    const other = seen.get(`${type}.${name}`);
    seen.set(`${type}.${name}`, node.path);
    return other === undefined
      ? []
      : `ConstructPaths.keep gives ${node.path} the same name as ${other}; give the newer construct another id`;
  });
}

/** The innermost kept construct decides. */
function deployedIds(node: Node, stack: TerraformStack): string[] {
  const ids = idsOf(node, stack);
  for (let length = ids.length; length > 0; length--) {
    const deployed = deployedPaths.get(stack)?.get(ids.slice(0, length).join("/"));
    if (deployed !== undefined) return [...deployed.split("/").filter(Boolean), ...ids.slice(length)];
  }
  return ids;
}

function idsOf({ scopes }: Node, stack: TerraformStack): string[] {
  return scopes.slice(scopes.indexOf(stack) + 1).map(({ node }) => node.id);
}

function elementsOf({ node }: TerraformStack): TerraformElement[] {
  return node.findAll().filter((one) => TerraformElement.isTerraformElement(one));
}
