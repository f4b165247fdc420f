/** Stops a first deploy whose machines could not install Mesos, Weave or Node. */
import type { ArtifactRoute } from "../../../lib/contracts/artifact-route";
import { EXIT_CODES } from "../../../machines/protocol/exit-codes";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { lookUp, SKIP_ADVICE } from "../artifacts/existence";

const PROGRAMS = { mesos: "Mesos", weaveImages: "Weave", node: "Node" } as const;

/** @throws Error if every source of a program says that it does not exist */
export function checkDownloads(input: ProvisionerInputs["check-downloads"]): void {
  const { path, isNew, routes, codenames } = input;
  if (!isNew) return;
  const names = Object.keys(PROGRAMS) as (keyof typeof PROGRAMS)[];
  const sources = names.flatMap((name) => (routes[name] ?? []).map((route) => ({ name, route, codenames })));
  const results = lookUp(sources);
  const refusals = names.flatMap((name) => {
    const own = sources.filter((one) => one.name === name);
    if (own.length === 0 || own.some((one) => results[sources.indexOf(one)] !== "missing")) return [];
    return [
      `${path}: 'artifacts.${name}' must have a source of ${PROGRAMS[name]} that exists, but each says that it does not:`,
      ...new Set(own.map(({ route }) => `  ${described(route)}`)),
    ];
  });
  if (refusals.length === 0) return;
  const fix =
    "No machine was created or changed. Name another source in 'artifacts', or set 'artifactMirror' or 'artifactFolder'.";
  process.exitCode = EXIT_CODES.missingDownload;
  throw new Error([...refusals, fix, SKIP_ADVICE].join("\n"));
}

function described(route: ArtifactRoute): string {
  if (route.kind === "apt") return [route.package, route.version ?? [], "in", route.url].flat().join(" ");
  if (route.kind === "download") return route.url;
  return route.kind === "image" ? route.image : route.kind;
}
