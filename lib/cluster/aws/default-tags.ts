import { AutoscalingGroup as AwsAutoscalingGroup } from "@cdktf/provider-aws/lib/autoscaling-group";
import { LaunchTemplate as AwsLaunchTemplate } from "@cdktf/provider-aws/lib/launch-template";
import { Aspects, Fn, Token } from "cdktf";
import type { IConstruct } from "constructs";
import { awsProviderOf } from "../../private/aws-provider";

type Tags = Readonly<Record<string, string>>;

/**
 * Adds the provider's `default_tags` to the groups that AWS scales, and to the machines and disks that it starts from now on. The
 * provider, which may be declared later, leaves these out. Their own tags win.
 *
 * @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs#default_tags-configuration-block
 */
export function tagScaledMachines(scope: IConstruct): void {
  Aspects.of(scope).add({
    visit: (one) => {
      if (one instanceof AwsLaunchTemplate) tagMachines(one, defaultTagsOf(one));
      if (one instanceof AwsAutoscalingGroup) tagGroup(one, defaultTagsOf(one));
    },
  });
}

function defaultTagsOf(resource: IConstruct): Tags {
  const blocks = awsProviderOf(resource)?.defaultTags;
  return (Array.isArray(blocks) ? blocks[0]?.tags : undefined) ?? {};
}

function tagMachines(template: AwsLaunchTemplate, tags: Tags): void {
  const parts = template.tagSpecificationsInput;
  if (!Array.isArray(parts) || (!Token.isUnresolved(tags) && Object.keys(tags).length === 0)) return;
  const merged = (own: Tags = {}): Tags =>
    Token.isUnresolved(tags) || Token.isUnresolved(own) ? Fn.merge([tags, own]) : { ...tags, ...own };
  template.putTagSpecifications(parts.map((part) => ({ ...part, tags: merged(part.tags) })));
}

/** A group has a block for each tag, so the synth must know the keys. */
function tagGroup(group: AwsAutoscalingGroup, tags: Tags): void {
  const own = group.tagInput;
  if (!Array.isArray(own) || Token.isUnresolved(tags)) return;
  const added = Object.entries(tags)
    .filter(([key]) => !own.some((tag) => tag.key === key))
    .map(([key, value]) => ({ key, value, propagateAtLaunch: false }));
  group.putTag([...own, ...added]);
}
