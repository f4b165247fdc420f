import { CLUSTER_TAG } from "../../contracts/aws-tags";
import { settingEnvName } from "./schema";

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
