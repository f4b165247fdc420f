/** Images that one service builds for another, where `ServiceImages` cannot share them. */
import type { Findings } from "../reading/findings";
import type { ReadProject } from "../reading/project";
import { NAME_VARIABLE } from "../reading/project-name";
import { find, mapServices, membersOf, own, withMember } from "../reading/tree";
import { builds, dockerfileOf, implicitNames, untagged } from "./images";
import type { PlanOptions } from "./plan";
import { mostReplicasOf } from "./resources";
import { ComposeService } from "./service";

/** Gives the `build` of a service that is skipped, or has no replicas, to the services that run its image. */
export function withSharedBuilds(read: ReadProject, options: PlanOptions, findings: Findings): ReadProject {
  const project = read.lookup(NAME_VARIABLE);
  const services = [...membersOf(find(read.tree, "services"))].map(
    ([name, keys]) => new ComposeService(name, name, keys, own(options.services, name) ?? {}, findings),
  );
  const runs = (one: ComposeService) => !one.options.skip && mostReplicasOf(one) > 0;
  const tree = mapServices(read.tree, (keys, name) => {
    const service = services.find((one) => one.name === name) as ComposeService;
    const { image, build } = service.keys;
    if (build) reportBuiltBase(service, services, project);
    if (!image || build) return keys;
    const inactive = read.inactive.find((one) => implicitNames(one, project).includes(untagged(image)));
    if (inactive !== undefined)
      service.warn(
        ["image"],
        `the profile of ${inactive} is not active, so its image is looked for in a registry; replace this key with the build of ${inactive}`,
      );
    const builders = services.filter((one) => builds(one, image, project));
    const [builder] = builders;
    if (builder === undefined || builders.some(runs)) return keys;
    return ["build", "image", "pull_policy"].reduce(
      (all, key) => withMember(all, key, find(builder.tree, key)),
      keys,
    );
  });
  return { ...read, tree };
}

/** Each image is built by itself, and gets another name than under Compose. */
function reportBuiltBase(service: ComposeService, all: readonly ComposeService[], project?: string): void {
  const base = dockerfileOf(service)?.base ?? "";
  const other = all.find((one) => one !== service && builds(one, base, project));
  if (other !== undefined)
    service.warn(
      ["build"],
      `its FROM does not get the build of ${other.name}, so it fails or takes an older image; ` +
        "make both stages of one Dockerfile, and choose them with build.target",
    );
}
