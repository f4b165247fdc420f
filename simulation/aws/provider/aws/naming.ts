import { randomBytes } from "node:crypto";

import type { World } from "../rules";

/** Id of the simulated account. */
export const ACCOUNT = "123456789012";

/** A new id in AWS's format: a prefix for the kind of resource, and 17 random hexadecimal digits. */
export function newId(prefix: string): string {
  return `${prefix}-${randomBytes(9).toString("hex").slice(0, 17)}`;
}

/** A new name, as the provider generates it when the user sets none. */
export function newName(prefix: string): string {
  const time = new Date().toISOString().replace(/\D/g, "").padEnd(18, "0");
  return `${prefix}${time}${randomBytes(4).toString("hex")}`;
}

/** Partition of a region: a group of regions that share accounts and names. It is the second part of every ARN. */
export function partitionOf(region: string): string {
  if (region.startsWith("cn-")) return "aws-cn";
  return region.startsWith("us-gov-") ? "aws-us-gov" : "aws";
}

/** ARN of a resource in a region. */
export function arn(service: string, { region }: Pick<World, "region">, resource: string): string {
  return `arn:${partitionOf(region)}:${service}:${region}:${ACCOUNT}:${resource}`;
}

/** ARN of a resource of IAM, which has no regions. */
export function iamArn(resource: string): string {
  return `arn:aws:iam::${ACCOUNT}:${resource}`;
}

/** Id, ARN and owner, which every resource of EC2 has. */
export function identity(prefix: string, resource: string, world: World) {
  const id = newId(prefix);
  return { id, arn: arn("ec2", world, `${resource}/${id}`), owner_id: ACCOUNT };
}

/** Name of a private address in the VPC's DNS. */
export function privateDns(address: string, region: string): string {
  const domain = region === "us-east-1" ? "ec2.internal" : `${region}.compute.internal`;
  return `ip-${address.replaceAll(".", "-")}.${domain}`;
}

/** Name of a public address. */
export function publicDns(address: string, region: string): string {
  if (address === "") return "";
  const zone = region === "us-east-1" ? "compute-1" : `${region}.compute`;
  return `ec2-${address.replaceAll(".", "-")}.${zone}.amazonaws.com`;
}
