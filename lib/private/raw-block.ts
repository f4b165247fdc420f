import { TerraformElement } from "cdktf";
import type { Construct } from "constructs";

/** A part of a stack's configuration for which cdktf has no class, such as a `check` or a comment. */
export class RawBlock extends TerraformElement {
  /** @param content gives it for the block's name, once everything is declared */
  constructor(
    scope: Construct,
    id: string,
    private readonly content: (name: string) => object,
  ) {
    super(scope, id);
  }

  public override toTerraform(): object {
    return this.content(this.friendlyUniqueId);
  }
}
