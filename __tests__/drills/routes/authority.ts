import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab, LabMachine } from "../../../simulation/lab";
import { makeCertificate } from "../../../simulation/lab/certificate";
import { installPackages } from "../../../simulation/lab/host";
import { RESOLVER } from "../../../simulation/lab/cloud-init-seed";
import { WEB_ADDRESS } from "../../../simulation/lab/vpc-services";
import { within } from "../../../simulation/lab/within";
import { isOnPath } from "../../../client/terminal/find-program";
import { runScript } from "../lab-cluster";
import { AUTHORITY, AUTHORITY_PORT } from "./declared";
import { request } from "./request";

/** Life of a certificate, in seconds: each is renewed after 4 minutes. */
export const CERTIFICATE_SEC = 360;

const MANAGEMENT_PORT = 15000;

/** The certificate of its API on a machine, and a script that installs its argument there. */
export const TRUSTED = "/usr/local/share/ca-certificates/pebble.crt";
export const TRUST = `printf %s "$1" >${TRUSTED} && update-ca-certificates`;

/**
 * Starts pebble, the test server of Let's Encrypt, in the lab's network. It ends with the lab.
 *
 * @param masters the machines that must trust its API
 * @param lifeSec life of its certificates, in seconds
 * @returns the root of the certificates that it issues, in PEM
 */
export async function startAuthority(
  lab: Pick<Lab, "network" | "addName">,
  masters: readonly LabMachine[],
  { directory, print }: { readonly directory: string; readonly print: (line: string) => void },
  lifeSec = CERTIFICATE_SEC,
): Promise<string> {
  installPackages(isOnPath("pebble") ? [] : ["pebble"], print);
  const { cert, key } = makeCertificate([AUTHORITY], directory);
  const save = (name: string, text: string) => {
    fs.writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  };
  const pebble = {
    listenAddress: `${WEB_ADDRESS}:${AUTHORITY_PORT}`,
    managementListenAddress: `${WEB_ADDRESS}:${MANAGEMENT_PORT}`,
    certificate: save("pebble.pem", cert),
    privateKey: save("pebble.key", key),
    httpPort: 80,
    tlsPort: 443,
    certificateValidityPeriod: lifeSec,
  };
  const config = save("pebble.json", JSON.stringify({ pebble }));
  lab.network.start(["pebble", "-config", config, "-dnsserver", `${RESOLVER}:53`], {
    env: { PEBBLE_VA_NOSLEEP: "1" },
    stdio: "ignore",
  });
  lab.addName(AUTHORITY, WEB_ADDRESS);
  for (const master of masters) await runScript(master, TRUST, cert);
  const connect = () => lab.network.connect(WEB_ADDRESS, MANAGEMENT_PORT);
  return (await within(60, "pebble", () => request(`https://${AUTHORITY}/roots/0`, { connect, ca: cert })))
    .body;
}
