import * as fs from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { isIP } from "node:net";
import * as tls from "node:tls";

/** Default ciphers of Mesos. They work only with RSA certificates; other kinds need other ciphers. */
const DEFAULT_CIPHERS =
  "AES128-SHA:AES256-SHA:RC4-SHA:DHE-RSA-AES128-SHA:DHE-DSS-AES128-SHA:DHE-RSA-AES256-SHA:DHE-DSS-AES256-SHA";

/** TLS settings of a Mesos program. */
export interface LibprocessTls {
  readonly server: https.ServerOptions;
  readonly client: https.RequestOptions;
  /** Whether a client's certificate must match the address it connects from. */
  readonly knowsClients: boolean;
}

/**
 * TLS settings from the variables `LIBPROCESS_SSL_…`; undefined if they do not enable TLS.
 *
 * @throws Error with the message of the real Mesos
 * @see https://github.com/apache/mesos/blob/master/3rdparty/libprocess/src/openssl.cpp
 */
function libprocessTls(env: NodeJS.ProcessEnv): LibprocessTls | undefined {
  const text = (name: string) => env[`LIBPROCESS_SSL_${name}`];
  const isOn = (name: string) => ["true", "1"].includes(text(name) ?? "");
  if (!isOn("ENABLED")) return undefined;
  const [keyFile, certFile, caFile] = [text("KEY_FILE"), text("CERT_FILE"), text("CA_FILE")];
  if (keyFile === undefined) throw new Error("SSL requires key! NOTE: Set path with LIBPROCESS_SSL_KEY_FILE");
  if (certFile === undefined)
    throw new Error("SSL requires certificate! NOTE: Set path with LIBPROCESS_SSL_CERT_FILE");
  const requiresClients = isOn("REQUIRE_CLIENT_CERT");
  const verifiesServers = requiresClients || isOn("VERIFY_SERVER_CERT");
  const scheme = text("HOSTNAME_VALIDATION_SCHEME") ?? "legacy";
  const common: tls.SecureContextOptions = {
    key: fs.readFileSync(keyFile),
    cert: fs.readFileSync(certFile),
    ca: caFile === undefined ? undefined : fs.readFileSync(caFile),
    ciphers: text("CIPHERS") ?? DEFAULT_CIPHERS,
    minVersion: "TLSv1.2",
    maxVersion: "TLSv1.2",
  };
  const checkServerIdentity = (host: string, certificate: tls.PeerCertificate) =>
    isIP(host) > 0 && !isOn("VERIFY_IPADD")
      ? new Error("No DNS name given and IP address verification is disabled")
      : tls.checkServerIdentity(host, certificate);
  return {
    server: { ...common, requestCert: requiresClients, rejectUnauthorized: requiresClients },
    client: { ...common, rejectUnauthorized: verifiesServers, checkServerIdentity },
    knowsClients: requiresClients && scheme === "legacy",
  };
}

/** TLS settings of this program, read at their first use. */
let own: { readonly tls: LibprocessTls | undefined } | undefined;

function ownTls(): LibprocessTls | undefined {
  return (own ??= { tls: libprocessTls(process.env) }).tls;
}

/** An HTTP or HTTPS server, depending on this program's TLS settings. */
export function createServer(listener: http.RequestListener): http.Server {
  const spoken = ownTls();
  if (spoken === undefined) return http.createServer(listener);
  const server = https.createServer(spoken.server, listener);
  if (spoken.knowsClients) {
    server.on("secureConnection", (socket) => {
      const { remoteAddress = "" } = socket;
      if (tls.checkServerIdentity(remoteAddress, socket.getPeerCertificate())) socket.destroy();
    });
  }
  return server;
}

/** One connection to another Mesos program, which stays open between requests. */
export function persistentConnection({ socketPath }: Pick<http.RequestOptions, "socketPath">): http.Agent {
  const { Agent } = socketPath === undefined && ownTls() !== undefined ? https : http;
  return new Agent({ keepAlive: true, maxSockets: 1 });
}

/** A request to another Mesos program. One through a Unix socket is never encrypted. */
export function request(options: http.RequestOptions): http.ClientRequest {
  const spoken = options.socketPath === undefined ? ownTls() : undefined;
  return spoken === undefined ? http.request(options) : https.request({ ...options, ...spoken.client });
}
