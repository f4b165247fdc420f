/** Decides between `image` and `build`. Source: https://github.com/docker/compose/blob/main/pkg/compose/pull.go */
import type { ImageCatalog } from "../../task/images/lookup/image-catalog";
import type { ImageConfiguration } from "../../contracts/lookup/image-configuration";
import type { Findings, Level } from "../reading/findings";
import { find, mapServices, membersOf, type Tree, withMember } from "../reading/tree";

const textAt = (service: Tree, key: string): string => String(find(service, key)?.value ?? "");

/**
 * The project without the `build` of services whose image is pulled. Unless `pull_policy` forbids it, Compose tries the registry first.
 *
 * The catalog records each answer, so a service never changes between the two by itself.
 */
export function withoutUnusedBuilds(project: Tree, catalog: ImageCatalog, findings: Findings): Tree {
  const undecided = [...membersOf(find(project, "services")).values()].filter(mayPull);
  if (undecided.length === 0) return project;
  const images = catalog.read(undecided.map((one) => textAt(one, "image")));
  return mapServices(project, (service, name) => {
    if (!mayPull(service)) return service;
    const hasPolicy = textAt(service, "pull_policy") !== "";
    const report = (level: Level, key: string, text: string) =>
      findings.add(level, (find(service, key) ?? service).at, ["services", name, key], text);
    const reason = reasonToBuild(images.get(textAt(service, "image")), hasPolicy);
    if (reason !== undefined) {
      report("decided", "image", `it is built, because ${reason}`);
      return service;
    }
    report(
      hasPolicy ? "decided" : "warning",
      "build",
      "as under Compose, the image is pulled instead; to deploy your own source, write pull_policy: build",
    );
    return withMember(service, "build", undefined);
  });
}

function mayPull(service: Tree): boolean {
  const hasBoth = find(service, "build") !== undefined && textAt(service, "image") !== "";
  return hasBoth && !["build", "never"].includes(textAt(service, "pull_policy"));
}

/** Agents may reach a registry that this computer does not. So without an answer, a written policy holds. */
function reasonToBuild(image: ImageConfiguration | undefined, hasPolicy: boolean): string | undefined {
  if (image?.isLocal) return "it was found only on this computer";
  return !hasPolicy || image?.isMissing ? image?.unread : undefined;
}
