import type { ArtifactRoute } from "../../../machine/artifact-route";
import type { MachineFile } from "../../../machine/cloud-config";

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
      return [`https://${registryOf(route.image)}/v2/`];
    case "apt":
      // Newer systems fall back to the package for Ubuntu 24.04.
      return (route.codename ? [route.codename] : ["@CODENAME@", "noble"]).flatMap((codename) => {
        const root = route.url.endsWith("/") ? route.url : `${route.url}/${codename}/`;
        return ["InRelease", "Release"].map((index) => `${root}dists/${codename}/${index}`);
      });
    default:
      return [];
  }
}

function registryOf(image: string): string {
  const host = /^([^/]*[.:][^/]*|localhost)\//.exec(image)?.[1] ?? "docker.io";
  return /^(?:index\.)?docker\.io$/.test(host) ? "registry-1.docker.io" : host;
}
