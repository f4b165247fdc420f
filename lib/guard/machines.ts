import { type Block, blocksOf, type Configuration, type Resource, resourcesOf } from "./configuration";
import { type Finding, SecurityCheck } from "./finding";

/** Finds volumes that are not encrypted. */
export function plainVolumes(configuration: Configuration): Finding[] {
  return resourcesOf(configuration).flatMap((resource) =>
    volumesOf(resource)
      .filter(({ encrypted }) => encrypted !== true && encrypted !== "true")
      .map(({ property, encrypted }) => ({
        check: SecurityCheck.VOLUME_ENCRYPTION,
        path: resource.path,
        problem: `'${property}' must be true, got ${JSON.stringify(encrypted) ?? "nothing"}`,
      })),
  );
}

/** Finds instances whose metadata service answers requests without a token (IMDSv1). */
export function openMetadata(configuration: Configuration): Finding[] {
  return resourcesOf(configuration)
    .filter(({ type, block }) => INSTANCES.includes(type) && block.launch_template === undefined)
    .map((resource) => ({ resource, options: blocksOf(resource.block.metadata_options)[0] ?? {} }))
    .filter(({ options }) => options.http_tokens !== "required" && options.http_endpoint !== "disabled")
    .map(({ resource: { path }, options }) => ({
      check: SecurityCheck.METADATA_SERVICE,
      path,
      problem: `'metadata_options.http_tokens' must be "required", got ${JSON.stringify(options.http_tokens) ?? "nothing"}`,
    }));
}

const INSTANCES = [
  "aws_instance",
  "aws_spot_instance_request",
  "aws_launch_template",
  "aws_launch_configuration",
];

interface BlockDevice {
  readonly property: string;
  readonly encrypted: unknown;
}

function volumesOf({ type, block }: Resource): BlockDevice[] {
  switch (type) {
    case "aws_ebs_volume":
      return [{ property: "encrypted", encrypted: block.encrypted }];
    case "aws_launch_template":
      return blocksOf(block.block_device_mappings)
        .flatMap(({ ebs }) => blocksOf(ebs))
        .map(({ encrypted }) => ({ property: "block_device_mappings.ebs.encrypted", encrypted }));
    case "aws_instance":
    case "aws_spot_instance_request":
    case "aws_launch_configuration":
      return [...rootVolume(block), ...volumes("ebs_block_device", blocksOf(block.ebs_block_device))];
    default:
      return [];
  }
}

/** Root volume of an instance, which exists even if the configuration does not mention it. */
function rootVolume(block: Block): BlockDevice[] {
  const written = blocksOf(block.root_block_device);
  return block.launch_template === undefined || written.length > 0
    ? volumes("root_block_device", written.length > 0 ? written : [{}])
    : [];
}

function volumes(property: string, blocks: readonly Block[]): BlockDevice[] {
  return blocks.map(({ encrypted }) => ({ property: `${property}.encrypted`, encrypted }));
}
