import { type IAspect, TerraformResource } from "cdktf";
import type { IConstruct } from "constructs";

type Tags = Record<string, string>;

/** The aspect from cdktf's manual, which tags all that has tags. @see https://developer.hashicorp.com/terraform/cdktf/concepts/aspects */
export function taggingAspect(added: Tags): IAspect {
  return {
    visit(node: IConstruct & { tags?: Tags; tagsInput?: Tags }) {
      if ("tags" in node && "tagsInput" in node) node.tags = { ...added, ...node.tagsInput };
    },
  };
}

/** An aspect that changes every resource. */
export function resourceAspect(change: (resource: TerraformResource) => unknown): IAspect {
  return { visit: (node) => TerraformResource.isTerraformResource(node) && change(node) };
}
