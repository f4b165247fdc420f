/**
 * The client of image registries, for the synth and for agents: logins, tokens and redirects. It yields its requests, and the caller
 * sends them. Only `unpack-image` has a client of its own, because it must fit into user-data and work without Node.
 *
 * @see https://distribution.github.io/distribution/spec/auth/token/
 */
import { objectOf, parsed } from "./attempt";

/** A request. Its redirects are followed, and other hosts do not get its `Authorization`. */
export interface Request {
  readonly url: string;
  readonly headers: readonly string[];
  /** Whether its method is HEAD instead of GET. */
  readonly isHead?: boolean;
  readonly onlyIpv4?: boolean;
  /** Whether the body of its answer has one character for each byte (latin1), instead of UTF-8 text. */
  readonly isBinary?: boolean;
}

/** The last response to a request. */
export interface RegistryResponse {
  readonly status: number;
  /** Its headers `WWW-Authenticate`. */
  readonly challenge: string;
  readonly body: string;
  /** Its `Content-Type`, without parameters. */
  readonly type?: string;
  /** Its `Docker-Content-Digest`. */
  readonly digest?: string;
  /** The URL that gave it, which differs from that of the request after a redirect. */
  readonly url?: string;
  /** The reason why there is no response, as a clause. */
  readonly problem?: string;
  /** Whether that problem holds for all requests to the registry, and may take their whole time. */
  readonly isSilent?: boolean;
}

/** Code that yields requests, and gets their answers. */
export type Dialogue<Result> = Generator<Request, Result, RegistryResponse>;

/** The logins of a client, and when it uses them. */
export interface Logins {
  /** Gives `USER:PASSWORD` in base64, for a host with its port. */
  readonly find: (host: string) => string | undefined;
  /**
   * Whether they are from the user's computer. These may open a keychain, so an anonymous token is tried first, and they are never
   * sent in clear text. Those of a cluster are used at once, because they raise rate limits.
   */
  readonly arePersonal: boolean;
}

/** The statuses that a login may change. Some registries hide private images behind 404. */
const REFUSED = [401, 403, 404, 429];

/** URLs to which it is safe to send a login: HTTPS, or loopback. */
const PRIVATE = /^(?:https:\/\/|http:\/\/(?:localhost|127\.0\.0\.1):\d+\/)/;

/** The scheme, host and port of a URL. */
export function originOf(url: string): string {
  return url.split(/[/?#]/, 3).join("/");
}

/** The host and port of a URL. */
export function hostOf(url: string): string {
  return originOf(url).replace(/^.*?\/\//, "");
}

/** Reads the files of one repository. */
export class RegistryClient {
  /** The header that each origin gets. A registry may redirect to another one, and neither gets the other's. */
  public readonly authorizations = new Map<string, string>();
  /** The URL at which it last requested a file: that of the request, or one at another registry that wanted a login. */
  public location = "";
  /** Whether it has queried the registry with a login, or with a token for one. */
  public hasLoggedIn = false;

  constructor(
    private readonly repository: string,
    private readonly logins: Logins,
  ) {}

  /** Gets a file, and logs in where that is needed. */
  public *get(request: Request): Dialogue<RegistryResponse> {
    let response = yield* this.send(request);
    if (response.status === 401 && !movedTo(request, response))
      response = yield* this.logIn(request, response);
    const url = movedTo(request, response);
    if (response.status !== 401 || url === undefined) return response;
    if (!dropsHttps(request.url, url)) return yield* this.logIn({ ...request, url }, response);
    return { ...response, problem: "the registry redirects to one that wants a login without HTTPS" };
  }

  /** Repeats a refused request with the login for its host, or with a token. */
  private *logIn(request: Request, refusal: RegistryResponse): Dialogue<RegistryResponse> {
    const { url } = request;
    const { find, arePersonal } = this.logins;
    const tokens = this.tokenUrl(url, refusal.challenge);
    let response = refusal;
    if (arePersonal) {
      if (tokens !== undefined) response = yield* this.sendWithToken(request, { url: tokens, headers: [] });
      const isPrivate = [url, tokens ?? url].every((one) => PRIVATE.test(one));
      if (!REFUSED.includes(response.status) || !isPrivate || movedTo(request, response)) return response;
    }
    const login = find(hostOf(url));
    if (!login && (arePersonal || tokens === undefined)) return response;
    const basic = `Authorization: Basic ${login}`;
    if (tokens !== undefined)
      return yield* this.sendWithToken(request, { url: tokens, headers: login ? [basic] : [] });
    this.authorizations.set(originOf(url), basic);
    this.hasLoggedIn = true;
    return yield* this.send(request);
  }

  private *send(request: Request): Dialogue<RegistryResponse> {
    this.location = request.url;
    const authorization = this.authorizations.get(originOf(request.url));
    return yield { ...request, headers: request.headers.concat(authorization ?? []) };
  }

  private *sendWithToken(request: Request, forToken: Request): Dialogue<RegistryResponse> {
    const response = yield forToken;
    // The server of tokens refuses on behalf of its registry.
    if (response.status !== 200) return { ...response, url: request.url };
    this.authorizations.set(originOf(request.url), `Authorization: Bearer ${tokenIn(response.body)}`);
    this.hasLoggedIn = forToken.headers.length > 0;
    return yield* this.send(request);
  }

  private tokenUrl(url: string, challenge: string): string | undefined {
    const [bearer = ""] = /\bbearer .*/i.exec(challenge) ?? [];
    const parameter = (name: string) => new RegExp(`\\b${name}="([^"]+)"`).exec(bearer)?.[1];
    const realm = parameter("realm") ?? "";
    if (!/^https?:\/\//.test(realm) || (this.logins.arePersonal && dropsHttps(url, realm))) return undefined;
    const scope = parameter("scope") ?? `repository:${this.repository}:pull`;
    const query = new URLSearchParams({ service: parameter("service") ?? "", scope });
    return `${realm}${realm.includes("?") ? "&" : "?"}${query}`;
  }
}

function movedTo(request: Request, { url = request.url }: RegistryResponse): string | undefined {
  return originOf(url) === originOf(request.url) ? undefined : url;
}

function dropsHttps(from: string, to: string): boolean {
  return from.startsWith("https:") && !to.startsWith("https:");
}

function tokenIn(body: string): string {
  const { token, access_token: other } = objectOf(parsed(body));
  const text = token ?? other;
  return typeof text === "string" ? text.replace(/[^ -~]/g, "") : "";
}
