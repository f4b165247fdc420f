/** Provisioners that give live machines the Node on which our programs run. They do nothing where it is installed. */
import type { LocalExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import type { DownloadRoute } from "../contracts/artifact-route";
import type { ProvisionerInputs } from "../contracts/provisioner-inputs";
import { NODE_JS_DOWNLOADS } from "../machine/artifacts";
import type { MesosHost } from "./mesos-host";
import type { ResolvedSshAccess } from "./ssh-access";
import { localProvisioner, provisionerAccess } from "./provisioner";
import { artifactRoutes, mirrored, type NodeArtifacts } from "../machine/setup/machine-artifacts";

/** The sources of Node for some machines. */
export type NodeJsSources = Omit<ProvisionerInputs["install-node-js"], "access">;

/** The downloads of Node for the machines that we set up. */
export function nodeJsDownloads(
  scope: Construct,
  { node }: NodeArtifacts = {},
  mirror?: string,
): { url: string; sha256: string }[] {
  const routes = artifactRoutes(scope, { node }, mirror).node as Required<DownloadRoute>[];
  return routes.map(({ url, sha256 }) => ({ url, sha256 }));
}

/** The sources for a stack that uses a cluster, and does not create it. */
export function guestSources(scope: Construct, mirror?: string): NodeJsSources {
  const { url, sha256 } = NODE_JS_DOWNLOADS.aarch64 as Required<DownloadRoute>;
  const aarch64 = [{ url: mirrored(url, mirror), sha256 }];
  return { downloads: { x86_64: nodeJsDownloads(scope, {}, mirror), aarch64 }, isGuest: true };
}

/** @param machines is read at synth */
export function installNodeJs(
  scope: Construct,
  ssh: ResolvedSshAccess,
  machines: () => readonly MesosHost[],
  sources: NodeJsSources,
): LocalExecProvisioner {
  return localProvisioner(scope, "install-node-js", () => ({
    access: provisionerAccess(ssh, machines()),
    ...sources,
  }));
}
