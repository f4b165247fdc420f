import { Lazy, TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import type { MachineFile } from "../../machine/cloud-config";
import { archiveOf, nodeFiles } from "../../machine/setup/machine-files";
import { idOfRoles, type NodeRole } from "../../machine/setup/machine-roles";
import type { Role } from "../../contracts/ports";
import { archiveAsset } from "../../task/definition/files-asset";
import { type ArtifactRoute, repositoryRoot } from "../../contracts/artifact-route";
import { parseImageName, repositoryUrl } from "../../contracts/image-name";

/** The files of a host, the path of their archive, and a reference to the rules of its firewall. */
export interface HostFiles {
  readonly files: readonly MachineFile[];
  readonly archive: string;
  readonly rules: string;
}

/** The files and firewall rules of a cluster's hosts. Those with the same roles share one copy in the stack. */
export class SharedHostFiles {
  private readonly made: Record<string, HostFiles> = {};

  /** @param rulesOf is asked at the synth, because ports may be opened until then */
  constructor(
    private readonly cluster: Construct,
    private readonly artifacts: MachineFile,
    private readonly rulesOf: (roles: readonly Role[]) => string,
  ) {}

  /** Paths of the archives so far, as `Join` takes them. */
  public get archives(): Record<string, string> {
    return Object.fromEntries(Object.entries(this.made).map(([roles, { archive }]) => [roles, archive]));
  }

  public of(roles: readonly NodeRole[]): HostFiles {
    return (this.made[roles.join(" ")] ??= this.create(roles));
  }

  private create(roles: readonly NodeRole[]): HostFiles {
    const id = idOfRoles(roles);
    const files = [...nodeFiles(roles, "host"), this.artifacts, sourceUrlsFile(this.artifacts)];
    const produce = () => this.rulesOf(roles.map((role) => `${role}s` as const));
    return {
      files,
      archive: archiveAsset(this.cluster, `${id}Files`, archiveOf(files)).path,
      rules: new TerraformLocal(this.cluster, `${id}Rules`, Lazy.stringValue({ produce })).asString,
    };
  }
}

/**
 * The file from which `check-host` learns which URLs to try, as a new host has no jq to read the routes. Each line has the name of an
 * artifact and its URLs. An artifact is left out if one of its sources has no URL.
 *
 * @param artifacts the file with the routes
 */
export function sourceUrlsFile(artifacts: MachineFile): MachineFile {
  const all = JSON.parse(artifacts.content) as Record<string, ArtifactRoute[]>;
  const lines = Object.entries(all)
    .filter(([, routes]) => routes.length > 0 && routes.every((route) => urlsOf(route).length > 0))
    .map(([name, routes]) => `${[name, ...new Set(routes.flatMap(urlsOf))].join(" ")}\n`);
  return { path: "/opt/cdktf-mesos/lib/source-urls", mode: "0644", content: lines.join("") };
}

function urlsOf(route: ArtifactRoute): string[] {
  switch (route.kind) {
    case "download":
      return [route.url];
    case "image":
      return [new URL("/v2/", repositoryUrl(parseImageName(route.image))).href];
    case "apt":
      // A system may take the package of another.
      return ["@CODENAME@", "noble", "jammy"].flatMap((codename) =>
        ["InRelease", "Release"].map(
          (index) => `${repositoryRoot(route, codename)}dists/${codename}/${index}`,
        ),
      );
    default:
      return [];
  }
}
