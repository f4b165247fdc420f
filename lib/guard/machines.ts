import { type Block, blocksOf, type Resource } from "./configuration";

/** Finds volumes that are not encrypted. */
export function plainVolumes({ type, block }: Resource): string[] {
  if (type === "aws_ebs_volume") return unencrypted("encrypted", [block]);
  if (type === "aws_launch_template") {
    const disks = blocksOf(block.block_device_mappings).flatMap(({ ebs }) => blocksOf(ebs));
    return unencrypted("block_device_mappings.ebs.encrypted", disks);
  }
  if (!INSTANCES.includes(type)) return [];
  const roots = blocksOf(block.root_block_device);
  // An instance has a root volume even if the configuration does not mention it.
  const isImplied = roots.length === 0 && block.launch_template === undefined;
  return [
    ...unencrypted("root_block_device.encrypted", isImplied ? [{}] : roots),
    ...unencrypted("ebs_block_device.encrypted", blocksOf(block.ebs_block_device)),
  ];
}

function unencrypted(property: string, volumes: readonly Block[]): string[] {
  return volumes
    .filter(({ encrypted }) => encrypted !== true && encrypted !== "true")
    .map(({ encrypted }) => `'${property}' must be true, got ${JSON.stringify(encrypted) ?? "nothing"}`);
}

/** Finds an instance whose metadata service answers requests without a token (IMDSv1). */
export function openMetadata({ type, block }: Resource): string[] {
  if (!INSTANCES.includes(type) || block.launch_template !== undefined) return [];
  const { http_tokens: tokens, http_endpoint: endpoint } = blocksOf(block.metadata_options)[0] ?? {};
  if (tokens === "required" || endpoint === "disabled") return [];
  return [`'metadata_options.http_tokens' must be "required", got ${JSON.stringify(tokens) ?? "nothing"}`];
}

const INSTANCES = [
  "aws_instance",
  "aws_spot_instance_request",
  "aws_launch_template",
  "aws_launch_configuration",
];
