/** Has the first deploy of a cluster look up Mesos, Weave and Node, before it creates or changes a machine. */
import type { LocalExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import { type ArtifactRoute, CODENAMES } from "../../contracts/artifact-route";
import { terraformLiteral } from "../../private/terraform-literal";
import { artifactRoutes, type NodeArtifacts } from "../../machine/setup/machine-artifacts";
import { localProvisioner, provisionerCondition } from "../../ssh/provisioner";

/** The properties of a cluster that say where its programs come from. */
export interface Sources {
  readonly artifacts?: NodeArtifacts;
  readonly artifactMirror?: string;
  readonly artifactFolder?: string;
}

/** The facts about a cluster's machines that decide the lookups. */
interface Machines {
  /**
   * Code name of their system.
   *
   * @default - any that we support
   */
  readonly codename?: string;
  /** Whether they boot from an image of the user, which may have all programs. */
  readonly hasOwnImage?: boolean;
  /**
   * Condition, in Terraform's language, that they are no live cluster yet.
   *
   * @default "true"
   */
  readonly areNew?: string;
}

/**
 * The provisioner for a resource that machines wait for, and that a live cluster has already. Terraform runs it only when it creates
 * its resource, and again after a failure.
 */
export function downloadCheck(cluster: Construct, props: Sources, machines: Machines): LocalExecProvisioner {
  const { artifacts = {}, artifactMirror: mirror, artifactFolder } = props;
  const { codename, hasOwnImage, areNew = "true" } = machines;
  const codenames = CODENAMES[codename ?? ""] ?? Object.keys(CODENAMES);
  const { mesos, weaveImages, node } = artifactRoutes(cluster, artifacts, mirror);
  const fits = (route: ArtifactRoute) =>
    route.kind !== "download" || route.codename === undefined || codenames.includes(route.codename);
  // A mirror may answer only machines, and has no images.
  const wanted = { weaveImages, ...(mirror === undefined && { mesos: mesos.filter(fits), node }) };
  const routes = Object.fromEntries(
    Object.entries(wanted).filter(([, all]) => !all.some(({ kind }) => kind === "onImage")),
  );
  return localProvisioner(cluster, "check-downloads", {
    path: terraformLiteral(cluster.node.path),
    isNew: provisionerCondition(areNew),
    routes: hasOwnImage || artifactFolder !== undefined ? {} : routes,
    codenames,
  });
}
