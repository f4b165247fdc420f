import { TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import { TerraformData } from "../private/terraform-data";
import { type AlertOptions, channelVariable } from "./alert-options";
import { channelSecrets } from "./alertmanager-config";

/**
 * Creates a resource whose plan fails if a secret from Terraform is missing. Alertmanager reads a URL only when it sends a message, so
 * you would otherwise find out by the first alert that does not arrive. A destroy needs none of them.
 */
export function checkSecrets(scope: Construct, options: AlertOptions): TerraformData {
  const precondition = channelSecrets(options).flatMap(([channel, { _value: value }]) => {
    if (value === undefined) return [];
    const text = `local.${new TerraformLocal(scope, `Secret-${channel}`, value).friendlyUniqueId}`;
    const [property, form, rule] =
      channel === "mail"
        ? ["mail.password", ".", "must not be empty"]
        : [channel, "^https?://[^ ]+$", "must be a URL that begins with https:// or http://"];
    return {
      condition: `\${can(regex("${form}", ${text}))}`,
      errorMessage: `${scope.node.path}: 'alerts.${property}' ${rule}; set its variable (in the demo shop: TF_VAR_${channelVariable(channel)}).`,
    };
  });
  return new TerraformData(scope, "Secrets", {
    lifecycle: precondition.length > 0 ? { precondition } : undefined,
  });
}
