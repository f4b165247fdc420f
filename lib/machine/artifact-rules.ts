import { Token } from "cdktf";
import { DOCKER_IMAGE } from "../private/docker-image";
import type { ArtifactName, ArtifactRoute } from "../contracts/artifact-route";

/** URL without quotes, spaces and the like, because machines write it into configuration files of apt and pass it to curl. */
const ADDRESS = /^https?:\/\/[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?(?::\d{1,5})?(?:\/[\w.~+%@=:,/-]*)?$/;

/** Pattern and error text for each field of a route. */
const FIELDS: Readonly<Record<string, readonly [pattern: RegExp, rule: string]>> = {
  package: [/^[a-z0-9][a-z0-9+.-]+$/, 'name a package like "zookeeper"'],
  version: [/^[A-Za-z0-9.+~:-]+\*?$/, 'have a version like "1.11.0-0.9.0"'],
  url: [ADDRESS, 'have a URL like "https://example.com/mesos.deb"'],
  keyUrl: [ADDRESS, 'have a URL of its key like "https://example.com/key.asc"'],
  keyFingerprint: [/^[0-9A-F]{40}$/, "have a fingerprint of its key of 40 hexadecimal digits"],
  sha256: [/^[0-9a-f]{64}$/, "have a sha256 of 64 hexadecimal digits in lower case"],
  image: [DOCKER_IMAGE, 'name an image like "avhost/weave:3.0.2"'],
};

const KIND_NAMES: Readonly<Record<ArtifactRoute["kind"], string>> = {
  distribution: "a package of the distribution",
  apt: "a package of a repository",
  download: "a download",
  image: "an image",
  onImage: "onImage",
};

/** Whether a text is an HTTP or HTTPS URL that machines can use unchanged. */
export function isAddress(text: string): boolean {
  return ADDRESS.test(text);
}

/** Checks a route. Returns the end of the error message, or `undefined` if the route is valid. */
export function routeProblem(name: ArtifactName, route: ArtifactRoute): string | undefined {
  if (name === "node" && (route.kind !== "download" || route.sha256 === undefined)) {
    const got = route.kind === "download" ? "none" : KIND_NAMES[route.kind];
    return `must be a download with a sha256, got ${got}; take the checksum from SHASUMS256.txt of Node's release`;
  }
  if (route.kind !== "onImage" && (route.kind === "image") !== (name === "weaveImages")) {
    const wanted = name === "weaveImages" ? "an image" : "a package or a download";
    return `must be ${wanted}, or onImage, got ${KIND_NAMES[route.kind]}`;
  }
  for (const [field, value] of Object.entries(route)) {
    const [pattern, rule] = FIELDS[field] ?? [];
    if (pattern === undefined || value === undefined) continue;
    if (Token.isUnresolved(value)) return "must be known at synth, got a token; give the string itself";
    if (/^https?:\/\/[^/]*@/.test(String(value)))
      return "must have a URL without a login, which every machine's user-data would show";
    if (!pattern.test(String(value))) return `must ${rule}, got ${JSON.stringify(value)}`;
  }
  return undefined;
}

/** Refuses plain HTTP without a checksum. Returns the end of the error message, or `undefined` if the route is safe. */
export function trustProblem(route: ArtifactRoute): string | undefined {
  if (route.kind !== "download" && route.kind !== "apt") return undefined;
  const hasProof = route.kind === "apt" ? route.keyUrl : (route.sha256 ?? route.allowUnverified);
  if (hasProof) return undefined;
  if (route.url.startsWith("https:")) return undefined;
  return (
    "must have a sha256 to come over plain HTTP, where anyone in between may change it, " +
    `got ${JSON.stringify(route.url)}; give its sha256, or set allowUnverified`
  );
}
