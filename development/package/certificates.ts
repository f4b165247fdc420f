/** Behind a proxy, Node may be given the system's whole bundle of certificates. Parsing it triples each start, and only npm needs it. */
export function leaveCertificatesToNpm(env: NodeJS.ProcessEnv): void {
  if (env.NODE_EXTRA_CA_CERTS === undefined || env.NODE_EXTRA_CA_CERTS !== env.SSL_CERT_FILE) return;
  env.npm_config_cafile ??= env.NODE_EXTRA_CA_CERTS;
  delete env.NODE_EXTRA_CA_CERTS;
}
