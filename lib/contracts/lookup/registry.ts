/** Queries a registry for the configuration of an image, or whether it has one. It downloads no layers. */
import { objectOf } from "../attempt";
import { type Variant, variantOf } from "../image-manifest";
import { type RegistryResponse, type Dialogue, RegistryClient } from "../registry-client";
import {
  type ImageConfiguration,
  parseObject,
  readConfiguration,
  textOf,
  unread,
} from "./image-configuration";
import { type ImageName, registryOf, repositoryUrl } from "../image-name";

const FORMATS = [
  "application/vnd.docker.distribution.manifest.v2+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.oci.image.index.v1+json",
];

/** The causes of refusals, by their statuses. */
const REFUSALS: Readonly<Record<number, string>> = {
  401: "the registry has no such image, or needs 'docker login'",
  403: "the registry has no such image, or needs 'docker login'",
  404: "the registry has no such image or tag",
  429: "the registry's rate limit is reached",
};

const NO_IMAGE = "the registry's answer is no image for linux/amd64";

/** Gives `USER:PASSWORD` in base64. It may open a keychain, so it is only called after a refusal. */
type LoginFor = (registry: string) => string | undefined;

function clientOf({ repository }: ImageName, loginFor: LoginFor): RegistryClient {
  return new RegistryClient(repository, { find: (host) => loginFor(registryOf(host)), arePersonal: true });
}

/**
 * Requests the manifest of an image with HEAD, which does not count against Docker Hub's limit.
 *
 * @returns the status of the last response, or 0 without one
 */
export function* fetchStatus(
  image: ImageName,
  loginFor: LoginFor,
): Dialogue<{ readonly status: number; readonly hasLoggedIn: boolean }> {
  const client = clientOf(image, loginFor);
  const url = `${repositoryUrl(image)}/manifests/${image.reference}`;
  // A registry may answer 404 for an image in a format that the request does not accept.
  const { status } = yield* client.get({
    url,
    headers: [`Accept: ${FORMATS.join(", ")}, */*`],
    isHead: true,
  });
  return { status, hasLoggedIn: client.hasLoggedIn };
}

/** Reads the configuration of an image's variant for our agents. */
export function* fetchConfiguration(image: ImageName, loginFor: LoginFor): Dialogue<ImageConfiguration> {
  const client = clientOf(image, loginFor);
  const headers = [`Accept: ${FORMATS.join(", ")}`];
  const get = (path: string) => withIpv4(client.get({ url: `${repositoryUrl(image)}/${path}`, headers }));
  function* getPart(kind: string, descriptor: unknown): Dialogue<RegistryResponse> {
    const digest = textOf(objectOf(descriptor).digest);
    if (/^sha\d+:[0-9a-f]{64,128}$/.test(digest)) return yield* get(`${kind}/${digest}`);
    return { status: 0, challenge: "", body: "", problem: NO_IMAGE };
  }

  let response = yield* get(`manifests/${image.reference}`);
  const { manifests } = parseObject(response.body);
  if (Array.isArray(manifests)) response = yield* getPart("manifests", variantOf(manifests as Variant[]));
  if (response.status === 200) response = yield* getPart("blobs", parseObject(response.body).config);
  const { status, problem, isSilent, body } = response;
  if (problem !== undefined) return { ...unread(problem), isSilent };
  if (status !== 200) {
    const cause = REFUSALS[status] ?? `the registry answers with status ${status}`;
    return { ...unread(cause), isMissing: [401, 403, 404].includes(status) };
  }
  const { config, rootfs } = parseObject(body);
  return (config ?? rootfs) ? readConfiguration(config) : unread(NO_IMAGE);
}

/**
 * Repeats each request over IPv4 at a rate limit, which a computer may share with its neighbours over IPv6.
 *
 * @see https://github.com/docker/hub-feedback/issues/2464
 */
function* withIpv4(dialogue: Dialogue<RegistryResponse>): Dialogue<RegistryResponse> {
  let next = dialogue.next();
  while (!next.done) {
    const first: RegistryResponse = yield next.value;
    const second: RegistryResponse = first.status === 429 ? yield { ...next.value, onlyIpv4: true } : first;
    next = dialogue.next(second.problem === undefined ? second : first);
  }
  return next.value;
}
