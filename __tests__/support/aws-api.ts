import { createHash, createHmac } from "node:crypto";
import * as http from "node:http";
import * as https from "node:https";
import type { AddressInfo, Server } from "node:net";
import { text } from "node:stream/consumers";

import { makeCertificate } from "../../simulation/lab/certificate";
import { METADATA_ADDRESS, MetadataService } from "../../simulation/lab/metadata-service";

/** Credentials of the machine's role. No secret in the tests may look like a part of them. */
export const LOGIN = {
  AccessKeyId: "ASIAOFTHEROLE",
  SecretAccessKey: "secret+key/of+the/role",
  Token: "token/of+the+role==",
} as const;

const REGION = "eu-west-1";
const ROLE = "demo-node-1";
const HOSTS = ["secretsmanager", "ssm"].map((service) => `${service}.${REGION}.amazonaws.com`);

const sha256 = (words: string) => createHash("sha256").update(words).digest("hex");
const hmac = (key: string | Buffer, words: string) => createHmac("sha256", key).update(words).digest();

/**
 * The metadata service, and services of AWS that speak JSON. They believe who signs as AWS wants it, and nobody
 * else.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html
 */
export abstract class AwsApi {
  /** Answers of the metadata service, by path. */
  public metadata: Readonly<Record<string, string>> = {
    "placement/region": REGION,
    "services/domain": "amazonaws.com",
    [`iam/security-credentials/${ROLE}`]: JSON.stringify({ Code: "Success", ...LOGIN }),
  };
  private readonly certificate;
  private readonly plain: http.Server;
  private readonly secure: https.Server;

  /** @param directory an existing folder for a moment */
  constructor(directory: string) {
    this.certificate = makeCertificate(HOSTS, directory);
    const instances = new MetadataService();
    this.plain = http.createServer((request, response) => {
      instances.register(request.socket.remoteAddress ?? "", this.metadata);
      instances.serve(request, response);
    });
    this.secure = https.createServer(this.certificate, (request, response) => {
      void text(request).then((body) => {
        const answer = refusal(request, body) ?? this.answer(String(request.headers["x-amz-target"]), body);
        response.writeHead("__type" in answer ? 400 : 200).end(JSON.stringify(answer));
      });
    });
  }

  /** Who is trusted, in PEM. */
  public get authority(): string {
    return this.certificate.cert;
  }

  /** Answers at two listeners. */
  public serve(metadata: Server, api: Server): void {
    metadata.on("connection", (socket) => this.plain.emit("connection", socket));
    api.on("connection", (socket) => this.secure.emit("connection", socket));
  }

  /** Answers a signed request; an error has a `__type`. */
  protected abstract answer(action: string, body: string): object;
}

/**
 * Body of a command `curl` in a sandbox: the real one, but it signs nothing. What it would sign differs between versions: 7.81 on
 * Ubuntu 22.04 leaves out the session token.
 */
export const CURL = `if [[ " $* " == *" --aws-sigv4 "* ]]; then exit 2; fi; PATH=\${PATH#*:} exec curl "$@"`;

/** Settings that lead curl to these listeners instead of AWS, for the file `.curlrc`. */
export function curlConfig(metadata: Server, api: Server, authorityFile: string): string {
  const port = (server: Server) => (server.address() as AddressInfo).port;
  const lead = (host: string, server: Server) => `connect-to = "${host}:127.0.0.1:${port(server)}"\n`;
  return [
    lead(`${METADATA_ADDRESS}:80`, metadata),
    ...HOSTS.map((host) => lead(`${host}:443`, api)),
    `cacert = "${authorityFile}"\n`,
  ].join("");
}

/** The same as a module for `node --require`. It sends every request to one of the listeners. */
export function nodePreload(metadata: Server, api: Server, authority: string): string {
  const [http, https] = [metadata, api].map((server) => (server.address() as AddressInfo).port);
  return `const secureContext = require("tls").createSecureContext({ ca: ${JSON.stringify(authority)} });
for (const [name, port] of Object.entries(${JSON.stringify({ http, https })})) {
  const { request } = require(name);
  require(name).request = (url, options) =>
    request(name + "://127.0.0.1:" + port + new URL(url).pathname, { ...options, secureContext });
}`;
}

type RequestHead = Pick<http.IncomingMessage, "method" | "url" | "headers">;

/** Why a request is not believed. */
export function refusal(request: RequestHead, body: string): object | undefined {
  if (request.headers["x-amz-security-token"] !== LOGIN.Token)
    return { __type: "UnrecognizedClientException" };
  if (request.headers.authorization !== signature(request, body))
    return { __type: "InvalidSignatureException" };
  return undefined;
}

/** The header a request to AWS must have: all it says of itself is signed. */
function signature({ method, url, headers }: RequestHead, body: string): string {
  const signed = Object.keys(headers)
    .filter((name) => /^(?:host|content-type|x-amz-.*)$/.test(name))
    .sort();
  const time = String(headers["x-amz-date"]);
  const service = String(headers.host).split(".")[0] as string;
  const scope = [time.slice(0, 8), REGION, service, "aws4_request"];
  const request = [
    method,
    url,
    "",
    ...signed.map((name) => `${name}:${String(headers[name])}`),
    "",
    signed.join(";"),
    sha256(body),
  ].join("\n");
  const key = scope.reduce<string | Buffer>(hmac, `AWS4${LOGIN.SecretAccessKey}`);
  const words = ["AWS4-HMAC-SHA256", time, scope.join("/"), sha256(request)].join("\n");
  return (
    `AWS4-HMAC-SHA256 Credential=${LOGIN.AccessKeyId}/${scope.join("/")}, ` +
    `SignedHeaders=${signed.join(";")}, Signature=${hmac(key, words).toString("hex")}`
  );
}
