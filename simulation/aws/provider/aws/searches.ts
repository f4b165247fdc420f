import type { Cloud, CloudObject } from "../cloud";
import { CloudError } from "../problem";
import type { DataSource, Settings } from "../rules";
import { type Fields, isFields } from "../value";
import { text, texts } from "./checks";
import { filters } from "./filters";

/** Value of an EC2 filter for one object, by the filter's name. */
type Properties = Readonly<Record<string, (object: CloudObject, cloud: Cloud) => string | undefined>>;

const vpcOf = ({ subnet_id: subnet }: CloudObject, cloud: Cloud) =>
  text(cloud.get("aws_subnet", subnet)?.vpc_id);

/** @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeNetworkInterfaces.html */
export const networkInterfaces = search("aws_network_interface", {
  "vpc-id": vpcOf,
  "private-ip-address": ({ private_ips: addresses }) => texts(addresses)[0],
  "attachment.status": ({ id }, cloud) => {
    const machines = cloud.objects("aws_instance");
    return machines.some((one) => one.primary_network_interface_id === id) ? "attached" : undefined;
  },
});

/** @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeInstances.html */
export const instances = search("aws_instance", {
  "vpc-id": vpcOf,
  "iam-instance-profile.arn": ({ iam_instance_profile: name }, cloud) =>
    text(cloud.get("aws_iam_instance_profile", name)?.arn),
});

/** @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeSubnets.html */
export const subnets = search("aws_subnet", { "vpc-id": ({ vpc_id: vpc }) => text(vpc) });

/** @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeVpcs.html */
export const vpcs = search("aws_vpc", {});

/** @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeVolumes.html */
export const volumes = search("aws_ebs_volume", {});

const findSnapshots = finder("aws_ebs_snapshot", { "volume-id": ({ volume_id: id }) => text(id) });
const findVolumes = finder("aws_ebs_volume", { "volume-id": ({ id }) => id });

/**
 * Ids of snapshots, the newest first.
 *
 * @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/data-sources/ebs_snapshot_ids
 */
export const snapshotIds: DataSource = (config, settings, cloud) => {
  const region = regionOf(config, settings);
  const ids = findSnapshots(config, settings, cloud).map(({ id }) => id);
  return { id: region, region, ids: ids.reverse() };
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/data-sources/ebs_snapshot */
export const snapshot: DataSource = (config, settings, cloud) => {
  const ids = texts(config.snapshot_ids);
  const missing = ids.find((id) => cloud.get("aws_ebs_snapshot", id) === undefined);
  if (missing !== undefined) {
    throw new CloudError("InvalidSnapshot.NotFound", `The snapshot '${missing}' does not exist.`);
  }
  const all = findSnapshots(config, settings, cloud);
  const found = only(
    all.filter(({ id }) => ids.length === 0 || ids.includes(id)),
    config,
  );
  return { state: "completed", ...found, snapshot_id: found.id };
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/data-sources/ebs_volume */
export const volume: DataSource = (config, settings, cloud) => {
  const found = only(findVolumes(config, settings, cloud), config);
  return { ...found, volume_id: found.id, volume_type: found.type ?? "" };
};

/** The result of a data source that needs exactly one, or takes the newest. */
function only(found: readonly CloudObject[], config: Fields): CloudObject {
  const newest = found.at(-1);
  if (newest !== undefined && (found.length === 1 || config.most_recent === true)) return newest;
  const results = newest === undefined ? "no results" : "more than one result";
  throw new Error(`Your query returned ${results}. Please change your search criteria and try again.`);
}

/** A data source for the ids of all objects of a type that match all filters. An empty result is no error. */
function search(type: string, properties: Properties): DataSource {
  const find = finder(type, properties);
  return (config, settings, cloud) => ({
    id: regionOf(config, settings),
    ids: find(config, settings, cloud).map(({ id }) => id),
  });
}

/** Region in which a data source looks. */
export function regionOf(config: Fields, settings: Settings): string {
  return text(config.region) ?? text(settings.region) ?? "";
}

/**
 * A function that finds the objects of a type that match all filters, the oldest first.
 *
 * It supports filters for tags and those in `properties`, and refuses all others.
 */
function finder(type: string, properties: Properties): (...query: Parameters<DataSource>) => CloudObject[] {
  return (config, settings, cloud) => {
    const region = regionOf(config, settings);
    const states = texts(config.instance_state_names ?? null);
    const wanted = Object.entries(filters(config));
    return cloud
      .objects(type)
      .filter((one) => one.region === region)
      .filter((one) => type !== "aws_instance" || isIn(states, one))
      .filter((one) => wanted.every(([name, values]) => values.includes(property(name, one, cloud) ?? "")));
  };

  function property(filter: string, object: CloudObject, cloud: Cloud): string | undefined {
    if (filter.startsWith("tag:")) {
      const tags = isFields(object.tags_all) ? object.tags_all : {};
      return texts([tags[filter.slice("tag:".length)] ?? null])[0];
    }
    const read = properties[filter];
    if (read === undefined) throw new Error(`${type}: the test provider does not know the filter ${filter}`);
    return read(object, cloud);
  }
}

/** Whether an instance has one of these states; without any, only running ones are found. */
function isIn(states: readonly string[], { instance_state: state }: CloudObject): boolean {
  return (states.length === 0 ? ["running"] : states).includes(String(state));
}
