import { type TerraformMetaArguments, TerraformResource } from "cdktf";
import type { Construct } from "constructs";
import { guardFromAspects } from "./aspect-guard";
import { refuseLeftPlaceholders } from "./placeholders";
import { refuseHcl } from "./refuse-hcl";

/** Arguments of `TerraformData`. */
export interface TerraformDataConfig extends TerraformMetaArguments {
  /** Value kept in the state, which provisioners read as `self.output`. */
  readonly input?: Readonly<Record<string, unknown>> | string;
  /** A changed value replaces the resource. */
  readonly triggersReplace?: Record<string, unknown>;
}

/**
 * Terraform's built-in `terraform_data`.
 *
 * cdktf's own class runs `terraform version` once for each resource at every synth. That takes longer than everything else
 * the resource does, and the synth fails if Terraform is not installed.
 *
 * @see https://developer.hashicorp.com/terraform/language/resources/terraform-data
 */
export class TerraformData extends TerraformResource {
  constructor(
    scope: Construct,
    id: string,
    private readonly config: TerraformDataConfig,
  ) {
    super(scope, id, { ...config, terraformResourceType: "terraform_data" });
    // Ours carry conditions or provisioners, and every cluster has some.
    refuseHcl(this);
    refuseLeftPlaceholders(this);
    // Some belong to the stack, and not to one of our constructs.
    guardFromAspects(this);
  }

  protected override synthesizeAttributes(): Record<string, unknown> {
    return { input: this.config.input, triggers_replace: this.config.triggersReplace };
  }
}
