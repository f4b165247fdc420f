import { Token } from "cdktf";
import type { IConstruct } from "constructs";
import type { ArtifactRoute } from "../contracts/artifact-route";
import type { NodeArtifacts } from "../machine/setup/machine-artifacts";
import { MesosCluster } from "../cluster/aws/mesos-cluster";
import { HostCluster } from "../cluster/hosts/host-cluster";
import { MesosJob } from "../workloads/jobs/mesos-job";
import { MesosTask } from "../workloads/mesos-task";

/**
 * Finds artifacts and images without a fixed version in the properties of a construct.
 *
 * The library's own sources are not checked: each names a version, by tag, by package or by its URL. A download with
 * `allowUnverified` passes, because setting that accepts the risk.
 */
export function unpinned(construct: IConstruct): string[] {
  if (construct instanceof MesosTask || construct instanceof MesosJob)
    return unpinnedImage("image", construct._image);
  const isCluster = construct instanceof MesosCluster || construct instanceof HostCluster;
  return isCluster ? unpinnedArtifacts(construct._givenArtifacts) : [];
}

function unpinnedArtifacts(artifacts: NodeArtifacts): string[] {
  return Object.entries(artifacts).flatMap(([name, sources = []]) =>
    sources.flatMap(({ _route }: { readonly _route: ArtifactRoute }, index: number) =>
      unpinnedRoute(`artifacts.${name}[${index}]`, _route),
    ),
  );
}

function unpinnedRoute(property: string, route: ArtifactRoute): string[] {
  if (route.kind === "image") return unpinnedImage(property, route.image);
  if (route.kind === "apt" && route.version === undefined)
    return [`'${property}' must have a version, got the newest of ${JSON.stringify(route.package)}`];
  if (route.kind === "download" && route.sha256 === undefined && route.allowUnverified !== true)
    return [
      `'${property}' must have a sha256 or allowUnverified, got neither for ${JSON.stringify(route.url)}`,
    ];
  return [];
}

function unpinnedImage(property: string, image: string): string[] {
  const isPinned = /@\w+:[0-9a-f]+$|:(?!latest$)[\w.-]+$/i.test(image);
  return isPinned || Token.isUnresolved(image)
    ? []
    : [`'${property}' must have a digest, or a tag that is not "latest", got ${JSON.stringify(image)}`];
}
