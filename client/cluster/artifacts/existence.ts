/**
 * Finds out from this computer which downloads and images do not exist. Machines may have another network and other logins, so only a
 * clear answer counts: never silence, an error of the server, or a refusal.
 */
import { type AptRoute, type ArtifactRoute, repositoryRoot } from "../../../lib/contracts/artifact-route";
import { attempt } from "../../../lib/contracts/attempt";
import { parseImageName } from "../../../lib/contracts/image-name";
import type { RegistryResponse, Dialogue } from "../../../lib/contracts/registry-client";
import { isSimulation } from "../../../lib/contracts/simulated-shell";
import { storedLogins } from "../../../lib/contracts/lookup/local-builders";
import { fetchStatus } from "../../../lib/contracts/lookup/registry";
import { converse } from "../../../lib/contracts/lookup/requests";
import { indexUrls, listedPackages } from "./package-index";

/** The end of a refusal, for users whose machines get other answers than their computer. */
export const SKIP_ADVICE = "To deploy without this lookup, set CDKTF_MESOS_IMAGE_LOOKUP=off";

/** `hidden` is a registry's 404 without a login: some answer that for a private image. `possible` is all that exists, or may exist. */
export type Existence = "missing" | "hidden" | "possible";

/** A source, and for a repository of apt the code names of the systems whose indexes count. */
export interface Source {
  readonly route: ArtifactRoute;
  readonly codenames?: readonly string[];
}

/** Asks all sources side by side; each request has 5 seconds. In a simulation, and with `CDKTF_MESOS_IMAGE_LOOKUP=off`, it asks nobody. */
export function lookUp(sources: readonly Source[], env = process.env): Existence[] {
  if (env.CDKTF_MESOS_IMAGE_LOOKUP === "off" || isSimulation(env)) return sources.map(() => "possible");
  const loginFor = storedLogins(env);
  const queries = sources.map(({ route, codenames = [] }): Dialogue<Existence>[] => {
    if (route.kind === "apt") return codenames.map((codename) => queryRepository(route, codename));
    if (route.kind === "download") return [queryFiles([route.url])];
    return route.kind === "image" ? [queryImage(route.image, loginFor)] : [];
  });
  const results = converse(queries.flat(), env);
  return queries.map(({ length }) => {
    const own = results.splice(0, length);
    return own.find((one) => one !== "missing") ?? own[0] ?? "possible";
  });
}

function* queryImage(image: string, loginFor: ReturnType<typeof storedLogins>): Dialogue<Existence> {
  const { status, hasLoggedIn } = yield* fetchStatus(parseImageName(image), loginFor);
  if (status !== 404) return "possible";
  return hasLoggedIn ? "missing" : "hidden";
}

/** Whether all of these files are missing. It gets only their first bytes, because some servers answer HEAD with 404. */
function* queryFiles(urls: readonly string[]): Dialogue<Existence> {
  for (const url of urls) if (!isGone(yield { url, headers: ["Range: bytes=0-0"] })) return "possible";
  return "missing";
}

function* queryRepository(route: AptRoute, codename: string): Dialogue<Existence> {
  for (const url of indexUrls(route, codename)) {
    const response = yield { url, headers: [], isBinary: true };
    if (isGone(response)) continue;
    // A proxy may answer with a page of its own.
    const isIndex = response.status === 200 && (url.endsWith(".gz") || /^Package: /m.test(response.body));
    const body = Buffer.from(response.body, "latin1");
    const listed = isIndex ? attempt(() => listedPackages(route, codename, { url, body })) : undefined;
    return listed?.length === 0 ? "missing" : "possible";
  }
  // apt also reads indexes with other compressions.
  const folder = `${repositoryRoot(route, codename)}dists/${codename}`;
  return yield* queryFiles([`${folder}/InRelease`, `${folder}/Release`]);
}

function isGone({ status }: RegistryResponse): boolean {
  return status === 404 || status === 410;
}
