/** Asks a registry for the configuration of an image, as the agents' `curl` does. It downloads no layers. */
import {
  type ImageConfiguration,
  objectOf,
  parseObject,
  readConfiguration,
  textOf,
  unread,
} from "./image-configuration";
import { DOCKER_HUB, type ImageName } from "./image-name";
import type { Answer, Dialogue, Request } from "./requests";

const FORMATS = [
  "application/vnd.docker.distribution.manifest.v2+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.oci.image.index.v1+json",
];

/** The beginning of the cause, if a registry has answered that it lacks an image. Projects have it in their records. */
export const NO_SUCH_IMAGE = "the registry has no such image";

/** The statuses that a login may change. Some registries hide private images behind 404. */
const REFUSALS: Readonly<Record<number, string>> = {
  401: `${NO_SUCH_IMAGE}, or needs 'docker login'`,
  403: `${NO_SUCH_IMAGE}, or needs 'docker login'`,
  404: `${NO_SUCH_IMAGE} or tag`,
  429: "the registry's rate limit is reached",
};

const HUB_HOST = "registry-1.docker.io";

const NO_IMAGE = "the registry's answer is no image for linux/amd64";

/** URLs to which it is safe to send a login: HTTPS, or loopback. */
const PRIVATE = /^(?:https:\/\/|http:\/\/(?:localhost|127\.0\.0\.1):\d+\/)/;

/** @param loginFor gives `USER:PASSWORD` in base64. It may open a keychain, so it is only called after a refusal */
export function* askRegistry(
  image: ImageName,
  loginFor: (registry: string) => string | undefined,
): Dialogue<ImageConfiguration> {
  const repository = new Repository(image, loginFor);
  let answer = yield* repository.get(`manifests/${image.reference}`);
  const { manifests } = parseObject(answer.body);
  if (Array.isArray(manifests)) answer = yield* repository.part("manifests", variantOf(manifests));
  if (answer.status === 200) answer = yield* repository.part("blobs", parseObject(answer.body).config);
  const { status, problem, body } = answer;
  if (status !== 200)
    return unread(problem ?? REFUSALS[status] ?? `the registry answers with status ${status}`);
  const { config, rootfs } = parseObject(body);
  return (config ?? rootfs) ? readConfiguration(config) : unread(NO_IMAGE);
}

/** An index need not say for which machines its images are. */
function variantOf(manifests: readonly unknown[]): unknown {
  const variants = manifests.map(objectOf);
  const fits = ({ os, architecture }: Record<string, unknown>) => os === "linux" && architecture === "amd64";
  return (
    variants.find(({ platform }) => fits(objectOf(platform))) ?? variants.find(({ platform }) => !platform)
  );
}

/**
 * Repeats a request over IPv4 at a rate limit, which a computer may share with its neighbours over IPv6.
 *
 * @see https://github.com/docker/hub-feedback/issues/2464
 */
function* send(request: Request): Dialogue<Answer> {
  const first = yield request;
  if (first.status !== 429) return first;
  const second = yield { ...request, onlyIpv4: true };
  return second.problem === undefined ? second : first;
}

function originOf(url: string): string {
  return url.split(/[/?#]/, 3).join("/");
}

class Repository {
  private readonly url: string;
  /** The header that each origin gets. A registry may redirect to another one, and neither gets the other's. */
  private readonly authorizations = new Map<string, string>();

  constructor(
    private readonly image: ImageName,
    private readonly loginFor: (registry: string) => string | undefined,
  ) {
    const host = image.registry === DOCKER_HUB ? HUB_HOST : image.registry;
    // The same rule as in Mesos.
    const isPlain = /:80$|^(?:localhost|127\.0\.0\.1):(?!443$)/.test(host);
    this.url = `${isPlain ? "http" : "https"}://${host}/v2/${image.repository}`;
  }

  /** Gets a file, and logs in where that is needed. */
  public *get(path: string): Dialogue<Answer> {
    const url = `${this.url}/${path}`;
    const movedTo = (answer: Answer) =>
      originOf(answer.url ?? url) === originOf(url) ? undefined : answer.url;
    let answer = yield* this.ask(url);
    if (answer.status === 401 && !movedTo(answer))
      answer = yield* this.logIn(url, this.image.registry, answer);
    const other = movedTo(answer);
    if (answer.status !== 401 || other === undefined) return answer;
    const host = originOf(other).replace(/^.*?\/\//, "");
    return yield* this.logIn(other, host === HUB_HOST ? DOCKER_HUB : host, answer);
  }

  public *part(kind: string, descriptor: unknown): Dialogue<Answer> {
    const digest = textOf(objectOf(descriptor).digest);
    if (/^sha\d+:[0-9a-f]{64,128}$/.test(digest)) return yield* this.get(`${kind}/${digest}`);
    return { status: 0, challenge: "", body: "", problem: NO_IMAGE };
  }

  /** Repeats a refused request with an anonymous token, and then with the login for that registry. */
  private *logIn(url: string, registry: string, refusal: Answer): Dialogue<Answer> {
    const tokens = this.tokenUrl(refusal.challenge);
    const anonymous =
      tokens === undefined ? refusal : yield* this.askWithToken(url, { url: tokens, headers: [] });
    const mayLogIn = anonymous.status in REFUSALS && [url, tokens ?? url].every((one) => PRIVATE.test(one));
    const login = mayLogIn && originOf(anonymous.url ?? url) === originOf(url) && this.loginFor(registry);
    if (!login) return anonymous;
    const basic = `Authorization: Basic ${login}`;
    if (tokens !== undefined) return yield* this.askWithToken(url, { url: tokens, headers: [basic] });
    this.authorizations.set(originOf(url), basic);
    return yield* this.ask(url);
  }

  private *ask(url: string): Dialogue<Answer> {
    const authorization = this.authorizations.get(originOf(url));
    return yield* send({ url, headers: [`Accept: ${FORMATS.join(", ")}`].concat(authorization ?? []) });
  }

  private *askWithToken(url: string, forToken: Request): Dialogue<Answer> {
    const answer = yield* send(forToken);
    // The server of tokens refuses on behalf of its registry.
    if (answer.status !== 200) return { ...answer, url };
    const { token, access_token: other } = parseObject(answer.body);
    this.authorizations.set(
      originOf(url),
      `Authorization: Bearer ${textOf(token ?? other).replace(/[^ -~]/g, "")}`,
    );
    return yield* this.ask(url);
  }

  private tokenUrl(challenge: string): string | undefined {
    const [bearer = ""] = /\bbearer .*/i.exec(challenge) ?? [];
    const [realm = "", service = "", scope = `repository:${this.image.repository}:pull`] = [
      "realm",
      "service",
      "scope",
    ].map((name) => new RegExp(`\\b${name}="([^"]+)"`).exec(bearer)?.[1]);
    if (!(this.url.startsWith("https:") ? /^https:\/\// : /^https?:\/\//).test(realm)) return undefined;
    const query = new URLSearchParams({ service, scope });
    return `${realm}${realm.includes("?") ? "&" : "?"}${query}`;
  }
}
