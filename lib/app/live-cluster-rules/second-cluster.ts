import type { TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { CLUSTER_TAG } from "../../contracts/aws-tags";
import { namesakes } from "../../cluster/live-cluster-rules/same-name";
import { waitFor } from "../../ssh/private-key";
import { TerraformData } from "../../private/terraform-data";
import { SETTINGS_RECORD } from "./settings-check";
import type { Settings } from "../settings/settings";
import { settingEnvName } from "../settings/schema";

/**
 * Stops the first deploy of a cluster if one of the same name already runs in the region: its state is probably missing, for
 * example on a CI server with a fresh clone. Terraform checks this before it creates anything, but not when it destroys the stack.
 *
 * Terraform cannot ask whether its state is empty. But it keeps the old value of an ignored argument in a resource that exists, so
 * only a new resource contains what AWS reports today. `preflight` is in the state of every cluster, where its input may be
 * null. It becomes a new resource when it fails, so what it contained first is recorded in a resource that cannot fail.
 *
 * @param preflight resource that Terraform creates first in every stack of the demo shop
 */
export function refuseSecondCluster(
  stack: TerraformStack,
  { clusterName }: Settings,
  preflight: TerraformData,
): void {
  const scope = new Construct(stack, "SameName");
  const found = namesakes(scope, "Masters", clusterName);
  preflight.addOverride("input", `\${join(", ", ${found})}`);
  preflight.lifecycle = { ignoreChanges: ["input"] };
  const first = `terraform_data.${preflight.friendlyUniqueId}.input`;
  const record = new TerraformData(scope, "Record", {
    input: `\${var.allow_same_name || ${first} == null ? "" : ${first}}`,
    dependsOn: [preflight],
    lifecycle: {
      ignoreChanges: ["input"],
      postcondition: [
        {
          condition: '${self.input == ""}',
          errorMessage:
            `A cluster named ${clusterName} already runs in \${var.aws_region} (its first master has \${self.input}), but it is not in ` +
            "this Terraform state, so a deploy would create a second one. If it is yours, deploy where its state is: copy " +
            "terraform.mesos.tfstate from there, or keep the state in S3 (context.state). If its state is lost, for example because " +
            `the first deploy was interrupted, delete what has the tag ${CLUSTER_TAG} = ${clusterName} in AWS, and deploy again. ` +
            'For another cluster, set "clusterName" in ' +
            `cdktf.json; if it must have the same name, set "allowSameName": true or ${settingEnvName("allowSameName")}=true.`,
        },
      ],
    },
  });
  // without a long plan before it, the error is not lost in the output of cdktf
  const earlier = [scope, preflight, stack.node.tryFindChild(SETTINGS_RECORD)];
  waitFor(
    record,
    stack.node.children.filter((child) => !earlier.includes(child)),
  );
}
