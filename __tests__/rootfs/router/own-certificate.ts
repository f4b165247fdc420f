import { spawnSync } from "node:child_process";
import type { Sandbox } from "../sandbox";

/** A certificate and its key, in PEM. */
export interface Pair {
  readonly chain: string;
  readonly key: string;
}

/**
 * A self-signed certificate.
 *
 * @param name like `DNS:example.com`
 * @param days negative for one that has expired
 */
export function selfSigned(sandbox: Sandbox, name: string, { days = 30, rsaBits = 0 } = {}): Pair {
  const kind = rsaBits > 0 ? `rsa:${rsaBits}` : "ec -pkeyopt ec_paramgen_curve:P-256";
  // Not a pipe: the second command reads the key first, and might find that of an earlier certificate.
  const commands = `openssl req -new -config /dev/null -newkey ${kind} -nodes -keyout key.pem -subj /CN=own -out request.pem &&
    openssl x509 -req -in request.pem -signkey key.pem -days ${days} -extfile <(echo 'subjectAltName=${name}') -out chain.pem`;
  const { status, stderr } = spawnSync("bash", ["-c", commands], { cwd: sandbox.directory });
  if (status !== 0) throw new Error(`openssl made no certificate: ${stderr}`);
  return { chain: sandbox.read("chain.pem"), key: sandbox.read("key.pem") };
}
