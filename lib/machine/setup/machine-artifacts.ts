import type { Construct } from "constructs";
import { Token } from "cdktf";
import { LAB_ARTIFACTS } from "../../contracts/context-keys";
import { ValidationError } from "../../errors";
import { checkedProps } from "../../private/checked-props";
import type { ArtifactName, ArtifactRoute, ArtifactRoutes } from "../../contracts/artifact-route";
import { isAddress, routeProblem, trustProblem } from "../artifact-rules";
import type { ArtifactSource } from "../artifact-source";
import { ARTIFACTS } from "../artifacts";
import type { MachineFile } from "../cloud-config";
import { invalid } from "../../private/value-checks";

/** Sources from which machines install their components. Several sources of one component are tried in order. */
export interface NodeArtifacts {
  /**
   * Mesos: master, agent and `mesos-execute`.
   *
   * @default - aventer-mesos 1.11.0-0.9.0, or else 0.8.0 or 0.7.1, from its signed repositories for Ubuntu and Debian or a copy of them.
   * If no signature can be checked, the first deploy downloads it over HTTPS, and records its checksum for all machines
   * @see https://github.com/m3scluster/clusterd
   */
  readonly mesos?: ArtifactSource[];
  /**
   * Container image of Weave's router, which machines unpack and run as a service. Images named `weaveexec` and `weavedb` are
   * skipped. All machines get the image that the first master has got, also if its tag moves.
   *
   * @default - `avhost/weave:3.0.2`, AVENTER's fork, or else `rajchaudhuri/weave:2.9.0`, from Docker Hub
   * @see https://github.com/AVENTER-UG/weave
   */
  readonly weaveImages?: ArtifactSource[];
  /**
   * ZooKeeper, on masters.
   *
   * @default - the distribution's `zookeeper`
   */
  readonly zooKeeper?: ArtifactSource[];
  /**
   * Node, on which our programs run: a download of a `.tar.gz` of Node 26 for linux-x64, with its `sha256`. A deploy
   * installs another one on live machines too, and restarts no task.
   *
   * @default - the official build of 26.15.1 from nodejs.org
   */
  readonly node?: ArtifactSource[];
}

/** Of Weave's images, machines need only that of the router. */
const UNUSED_IMAGE = /weave(?:exec|db)(?:[:@][^/]*)?$/;

/**
 * Checks the sources of all components, and returns them with the defaults.
 *
 * @param mirror a prefix for all URLs
 */
export function artifactRoutes(scope: Construct, given: NodeArtifacts, mirror?: string): ArtifactRoutes {
  if (mirror !== undefined && (Token.isUnresolved(mirror) || !isAddress(mirror)))
    throw invalid(
      scope,
      "artifactMirror",
      'be a literal URL like "https://mirror.example.com/files"',
      mirror,
    );
  const inLab = (scope.node.tryGetContext(LAB_ARTIFACTS) ?? {}) as Partial<ArtifactRoutes>;
  const of = (name: ArtifactName) =>
    given[name] === undefined
      ? (inLab[name] ?? defaultRoutes(name, mirror))
      : givenRoutes(scope, name, given[name], mirror);
  const weaveImages = of("weaveImages").filter(
    (route) => route.kind !== "image" || !UNUSED_IMAGE.test(route.image),
  );
  if (weaveImages.length === 0)
    throw new ValidationError(
      scope,
      `'artifacts.weaveImages' must name the router's image, like "avhost/weave:3.0.2", got only others`,
    );
  return { mesos: of("mesos"), weaveImages, zooKeeper: of("zooKeeper"), node: of("node") };
}

/**
 * Checks the sources of all components, and returns the file that lists them for the machines.
 *
 * @param options `mirror` is a prefix for all URLs; with `awaitsUpload`, machines wait for the files of `artifactFolder`
 */
export function artifactsFile(
  scope: Construct,
  given: NodeArtifacts,
  { mirror, awaitsUpload }: { readonly mirror?: string; readonly awaitsUpload?: boolean } = {},
): MachineFile {
  const upload = [{ kind: "artifactFolder" }];
  const routes = {
    ...artifactRoutes(scope, given, mirror),
    ...(awaitsUpload && { mesos: upload, weaveImages: upload }),
  };
  return { path: "/etc/cdktf-mesos/artifacts.json", mode: "0644", content: `${JSON.stringify(routes)}\n` };
}

/** Leaves out sources that only HTTPS vouches for if the mirror uses plain HTTP. */
function defaultRoutes(name: ArtifactName, mirror: string | undefined): ArtifactRoute[] {
  return ARTIFACTS[name].routes
    .map((route) => throughMirror(route, mirror))
    .filter((route) => trustProblem(route) === undefined);
}

function givenRoutes(
  scope: Construct,
  name: ArtifactName,
  sources: readonly ArtifactSource[],
  mirror: string | undefined,
): ArtifactRoute[] {
  if (!Array.isArray(sources) || !sources.every((one?: Partial<ArtifactSource>) => one?._route))
    throw invalid(scope, `artifacts.${name}`, "be a list like [ArtifactSource.download(…)]", sources);
  if (sources.length === 0)
    throw invalid(scope, `artifacts.${name}`, "hold at least one source", [], "leave it out for the default");
  return sources.map(({ _route, _options }, index) => {
    const struct = _route.kind === "apt" ? "AptPackage" : "DownloadOptions";
    checkedProps(scope, struct, _options, `artifacts.${name}[${index}].`);
    const problem = routeProblem(name, _route) ?? trustProblem(throughMirror(_route, mirror));
    if (problem !== undefined) throw new ValidationError(scope, `'artifacts.${name}[${index}]' ${problem}`);
    return throughMirror(_route, mirror);
  });
}

/** Makes every URL begin with the mirror's; the original host becomes the first directory on the mirror. */
function throughMirror(route: ArtifactRoute, mirror: string | undefined): ArtifactRoute {
  if (mirror === undefined) return route;
  const moved = (url: string) => mirrored(url, mirror);
  if (route.kind === "download") return { ...route, url: moved(route.url) };
  return route.kind === "apt"
    ? { ...route, url: moved(route.url), keyUrl: route.keyUrl && moved(route.keyUrl) }
    : route;
}

/** The URL of a file on the mirror, if there is one. */
export function mirrored(url: string, mirror: string | undefined): string {
  return mirror === undefined ? url : url.replace(/^https?:\/\//, `${mirror.replace(/\/$/, "")}/`);
}
