import { CLUSTER_TAG } from "../../contracts/aws-tags";
import { settingEnvName } from "./schema";
import type { TerraformVariableValidationConfig } from "cdktf";

/**
 * A tag as `KEY=VALUE`, with the characters that all services of AWS accept.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/APIReference/API_Tag.html
 */
const TAG = /^(?!aws:)([\p{L}\p{N} _.:/+@-]{1,128})=([\p{L}\p{N} _.:/=+@-]{0,256})$/iu;

/** Tags that each resource of the cluster has already. */
const OWN_TAGS = ["Name", CLUSTER_TAG];

/**
 * Reads the setting `clusterTags`, such as `CostCenter=42,Owner=me`.
 *
 * @throws Error naming the setting, the rule and the part that breaks it
 */
export function readTags(text: string): Record<string, string> {
  const tags: Record<string, string> = {};
  for (const part of text === "" ? [] : text.split(",").map((one) => one.trim())) {
    const [, key = "", value = ""] = TAG.exec(part) ?? [];
    if (key === "" || key in tags || OWN_TAGS.includes(key)) {
      throw new Error(
        `clusterTags must be tags like "CostCenter=42,Owner=me", each key once, without ${OWN_TAGS.join(" and ")}, ` +
          `got ${JSON.stringify(part)}; correct it in "context" of cdktf.json, or in ${settingEnvName("clusterTags")}`,
      );
    }
    tags[key] = value;
  }
  return tags;
}

/**
 * Reads the setting `clusterZones`, such as `eu-west-1b,eu-west-1c`.
 *
 * @returns undefined if it is empty
 * @throws Error naming the setting, the rule and the value
 */
export function readZones(text: string): string[] | undefined {
  if (text === "") return undefined;
  const zones = text.split(",").map((zone) => zone.trim());
  const isPair = zones.length === 2 && new Set(zones).size === 2;
  if (isPair && new Set(zones.map(regionOf)).size === 1 && zones.every((zone) => /^[a-z0-9-]+$/.test(zone))) {
    return zones;
  }
  throw new Error(
    `clusterZones must be two availability zones of one region like "eu-west-1b,eu-west-1c", got ${JSON.stringify(text)}; ` +
      `correct it in "context" of cdktf.json, or in ${settingEnvName("clusterZones")}`,
  );
}

/** Region of a zone: `us-west-2` for `us-west-2b` and the local zone `us-west-2-lax-1a`; undefined if it has no such name. */
function regionOf(zone: string): string | undefined {
  return /^[a-z]+(-[a-z]+)+-\d+/.exec(zone)?.[0];
}

/** Validations for the variable `aws_region`, which must be the region of `clusterZones`. Otherwise AWS refuses the subnets. */
export function regionConditions(clusterZones: string): TerraformVariableValidationConfig[] {
  const region = regionOf(clusterZones);
  if (region === undefined) return [];
  const errorMessage =
    `aws_region must be the region of clusterZones (${region}), got \${var.aws_region}; run: ` +
    `export TF_VAR_aws_region=${region}, or correct clusterZones.`;
  return [{ condition: `\${var.aws_region == "${region}"}`, errorMessage }];
}
