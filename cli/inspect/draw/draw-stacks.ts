import { referenceOf, resourcesOf, type Template } from "../../../client/stacks/template";
import { plural } from "../../../lib/contracts/plural";
import { type Cluster, clustersOf, type Stack } from "../clusters";
import { clustersWith } from "../reach";
import { clusterArrows, clusterBoxes, linksOf } from "./cluster-boxes";
import { connectionsOf, openPortsOf } from "./connections";
import type { Arrow, Box, Drawing } from "../reach/mermaid";
import { knownHosts, resourceName, type Place, placesOf } from "./places";

/**
 * Draws the networks, machines, tasks and connections of synthesized stacks.
 *
 * @param task leaves out the tasks that are not connected with this one
 * @throws Error if there is no such task
 */
export function drawStacks(stacks: readonly Stack[], task?: string): Drawing {
  const all = clustersOf(stacks);
  if (task !== undefined) clustersWith(all, [task]);
  const clusters = all.map((cluster) => (task === undefined ? cluster : focusOn(cluster, task)));
  const template = joinStacks(stacks);
  const known = knownHosts(template);
  const places = placesOf(template, known, clusters);
  const arrows = [...connectionsOf(known, places), ...clusters.flatMap(openPortsOf)];
  const outsiders = new Map(arrows.flatMap((one) => one.outsider ?? []).map((box) => [box.id, box]));
  const isConnected = ({ boxId }: Place) => arrows.some(({ from, to }) => [from, to].includes(boxId));
  const away = clusters.filter((cluster) => !places.some((place) => place.cluster === cluster));
  const strangers = places.filter((place) => place.vpc === undefined && isConnected(place));
  const nets = vpcsOf(template, places).map((vpc) => vpcParts(template, vpc, places, clusters));
  return {
    boxes: [
      ...outsiders.values(),
      ...strangers.flatMap(({ box }) => box ?? []),
      ...nets.map(({ box }) => box),
      ...away.map(frameOf),
    ],
    arrows: [...arrows, ...clusters.flatMap(clusterArrows), ...nets.flatMap((net) => net.arrows)],
  };
}

/** References to all VPCs that are made or used. */
function vpcsOf(template: Template, places: readonly Place[]): string[] {
  const made = resourcesOf(template, "aws_vpc").map(({ address }) => address);
  return [...new Set([...made, ...places.flatMap(({ vpc }) => vpc ?? [])])];
}

function vpcParts(template: Template, vpc: string, places: readonly Place[], clusters: readonly Cluster[]) {
  const here = places.filter((place) => place.vpc === vpc);
  const inside = clusters.filter((cluster) => here.some((place) => place.cluster === cluster));
  const gateways = natGateways(template, vpc);
  const gateway = { id: `NAT of ${vpc}`, lines: [plural(gateways, "NAT gateway")] };
  const users = here.filter(({ cluster, isPrivate }) => cluster !== undefined && isPrivate);
  const arrows: Arrow[] = users.map(({ boxId }) => ({ from: boxId, to: gateway.id, label: "downloads" }));
  const box: Box = {
    id: vpc,
    lines: [vpcName(template, vpc)],
    inner: [
      ...here.flatMap(({ box: own }) => own ?? []),
      ...(inside.length === 1 ? inside.flatMap(clusterBoxes) : inside.map(frameOf)),
      ...(gateways > 0 ? [gateway] : []),
    ],
  };
  return { box, arrows: gateways > 0 ? arrows : [] };
}

function frameOf(cluster: Cluster): Box {
  return { id: cluster.path, lines: [`cluster ${cluster.name}`], inner: clusterBoxes(cluster) };
}

function vpcName(template: Template, vpc: string): string {
  const made = resourcesOf(template, "aws_vpc").find(({ address }) => address === vpc);
  if (made !== undefined) {
    const name = resourceName(made);
    return `${/vpc/i.test(name) ? "" : "VPC "}${name}, ${String(made.args.cidr_block)}`;
  }
  return vpc.startsWith("vpc-") ? `VPC ${vpc}` : `${vpc === "default" ? "default" : "existing"} VPC`;
}

function natGateways(template: Template, vpc: string): number {
  const subnets = resourcesOf(template, "aws_subnet").filter(({ args }) => referenceOf(args.vpc_id) === vpc);
  const addresses = subnets.map(({ address }) => address);
  return resourcesOf(template, "aws_nat_gateway").filter(({ args }) =>
    addresses.includes(referenceOf(args.subnet_id)),
  ).length;
}

/** A cluster with only one of its tasks, and those that have a link or share a network with it. */
function focusOn(cluster: Cluster, name: string): Cluster {
  const { members, tasks } = cluster;
  const own = members.find((one) => one.name === name);
  const targets = new Set(own && linksOf(own).map(({ to }) => to));
  const isShared = (network: string) => own?.policy.networks?.includes(network) === true;
  const others = members.flatMap((one) => {
    if (one === own) return one;
    const links = linksOf(one).filter(({ to }) => to === name);
    const networks = one.policy.networks?.filter(isShared) ?? [];
    const isNear = targets.has(one.name) || links.length + networks.length > 0;
    const task = one.task && { ...one.task, links: one.task.links.filter((link) => link.task === name) };
    return isNear ? { ...one, task, policy: { ...one.policy, links, networks, access: [] } } : [];
  });
  const remaining = new Set(others.map((one) => one.name));
  return { ...cluster, members: others, tasks: tasks.filter((task) => remaining.has(task.name)) };
}

/** A reference that cdktf writes when a stack uses a resource of another one. */
const CROSS_STACK =
  /data\.terraform_remote_state\.cross-stack-reference-input-([\w-]+)\.outputs\.(cross-stack-output-[\w-]+)/g;

/** Arguments that a drawing does not need, and that make most of a large stack. */
const LONG = ["user_data", "user_data_base64", "provisioner", "depends_on", "lifecycle"];

/**
 * Joins the resources of several stacks to one template. Each logical id gets a prefix, because two stacks may use the same, and
 * references to resources of another stack become direct ones.
 */
function joinStacks(stacks: readonly Stack[]): Template {
  const resource: Record<string, Record<string, Record<string, unknown>>> = {};
  for (const stack of stacks) {
    const text = JSON.stringify(stack.template.resource ?? {}, (key, value) =>
      LONG.includes(key) ? undefined : value,
    );
    const linked = text.replace(CROSS_STACK, (reference, from: string, output: string) => {
      const source = stacks.find(({ name }) => name === from);
      const value = source?.template.output?.[output]?.value;
      const expression = typeof value === "string" ? /^\$\{([\w.-]+)\}$/.exec(value)?.[1] : undefined;
      return source === undefined || expression === undefined ? reference : withPrefix(expression, source);
    });
    const own = JSON.parse(withPrefix(linked, stack)) as typeof resource;
    for (const [type, blocks] of Object.entries(own)) {
      const prefixed = Object.entries(blocks).map(([id, block]) => [`${prefixOf(stack)}${id}`, block]);
      resource[type] = { ...resource[type], ...Object.fromEntries(prefixed) };
    }
  }
  return { resource };

  function withPrefix(text: string, stack: Stack): string {
    const { resource: blocks = {} } = stack.template;
    return text.replace(/\b(aws_\w+)\.([\w-]+)/g, (address, type: string, id: string) =>
      blocks[type]?.[id] === undefined ? address : `${type}.${prefixOf(stack)}${id}`,
    );
  }

  function prefixOf(stack: Stack): string {
    return `s${stacks.indexOf(stack) + 1}_`;
  }
}
