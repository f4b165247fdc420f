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
import type { Answer, Dialogue } from "./requests";

const FORMATS = [
  "application/vnd.docker.distribution.manifest.v2+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.oci.image.index.v1+json",
];

/** The statuses that a login may change. Some registries hide private images behind 404. */
const REFUSALS: Readonly<Record<number, string>> = {
  401: "the registry has no such image, or needs 'docker login'",
  403: "the registry has no such image, or needs 'docker login'",
  404: "the registry has no such image or tag",
  429: "the registry's rate limit is reached",
};

const NO_IMAGE = "the registry's answer is no image for linux/amd64";

/** URLs to which it is safe to send a login: HTTPS, or loopback. */
const PRIVATE = /^(?:https:\/\/|http:\/\/(?:localhost|127\.0\.0\.1):\d+\/)/;

/** @param loginFor gives `USER:PASSWORD` in base64. It may open a keychain, so it is only called after a refusal */
export function* askRegistry(
  image: ImageName,
  loginFor: (registry: string) => string | undefined,
): Dialogue<ImageConfiguration> {
  const repository = new Repository(image);
  let answer = yield* repository.open(loginFor);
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

class Repository {
  private readonly url: string;
  private authorization: string[] = [];

  constructor(private readonly image: ImageName) {
    const host = image.registry === DOCKER_HUB ? "registry-1.docker.io" : image.registry;
    // The same rule as in Mesos.
    const isPlain = /:80$|^(?:localhost|127\.0\.0\.1):(?!443$)/.test(host);
    this.url = `${isPlain ? "http" : "https"}://${host}/v2/${image.repository}`;
  }

  /** Gets the first manifest, and the authorization for all requests. */
  public *open(loginFor: (registry: string) => string | undefined): Dialogue<Answer> {
    const path = `manifests/${this.image.reference}`;
    const first = yield* this.get(path);
    if (first.status !== 401) return first;
    const tokens = this.tokenUrl(first.challenge);
    const anonymous = tokens === undefined ? first : yield* this.getWithToken(path, tokens);
    const mayLogIn =
      anonymous.status in REFUSALS && [this.url, tokens ?? this.url].every((url) => PRIVATE.test(url));
    const login = mayLogIn && loginFor(this.image.registry);
    if (!login) return anonymous;
    this.authorization = [`Authorization: Basic ${login}`];
    return yield* tokens === undefined ? this.get(path) : this.getWithToken(path, tokens);
  }

  public *part(kind: string, descriptor: unknown): Dialogue<Answer> {
    const digest = textOf(objectOf(descriptor).digest);
    if (/^sha\d+:[0-9a-f]{64,128}$/.test(digest)) return yield* this.get(`${kind}/${digest}`);
    return { status: 0, challenge: "", body: "", problem: NO_IMAGE };
  }

  private *get(path: string): Dialogue<Answer> {
    return yield {
      url: `${this.url}/${path}`,
      headers: [`Accept: ${FORMATS.join(", ")}`, ...this.authorization],
    };
  }

  private *getWithToken(path: string, url: string): Dialogue<Answer> {
    const answer = yield { url, headers: this.authorization };
    if (answer.status !== 200) return answer;
    const { token, access_token: other } = parseObject(answer.body);
    this.authorization = [`Authorization: Bearer ${textOf(token ?? other).replace(/[^ -~]/g, "")}`];
    return yield* this.get(path);
  }

  private tokenUrl(challenge: string): string | undefined {
    const [bearer = ""] = /\bbearer .*/i.exec(challenge) ?? [];
    const [realm = "", service = ""] = [/\brealm="([^"]*)"/, /\bservice="([^"]*)"/].map(
      (one) => one.exec(bearer)?.[1],
    );
    if (!(this.url.startsWith("https:") ? /^https:\/\// : /^https?:\/\//).test(realm)) return undefined;
    const query = new URLSearchParams({ service, scope: `repository:${this.image.repository}:pull` });
    return `${realm}${realm.includes("?") ? "&" : "?"}${query}`;
  }
}
