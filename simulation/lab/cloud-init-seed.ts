import type { PrivatePlace } from "./network-settings";

/** Facts about a machine for cloud-init. */
export interface SeedOptions {
  /** Id of the instance: a new one makes cloud-init configure the machine again. */
  readonly id: string;
  readonly place: PrivatePlace;
  /** Its name in the VPC, such as `ip-10-0-0-4.eu-west-1.compute.internal`. */
  readonly privateDns: string;
  /** The key of the stack's key pair, as one line of `authorized_keys`. */
  readonly publicKey: string;
  /** Certificate it must trust, in PEM: that of the lab's web server. */
  readonly certificate: string;
  /** The instance's user-data, unchanged. */
  readonly userData: Buffer;
}

/** Name of the file with the certificate. */
const CERTIFICATE = "certificate.pem";

/** Address of a VPC's DNS resolver. */
export const RESOLVER = "169.254.169.253";

/**
 * Second user of each machine. Stacks can choose between two images: the lab's default user belongs to one, `ubuntu` to the
 * other.
 */
const OTHER_USER = { name: "ubuntu", shell: "/bin/bash", sudo: "ALL=(ALL) NOPASSWD:ALL", lock_passwd: true };

/**
 * Files of cloud-init's NoCloud data source, by name. The data that EC2 would provide goes into files beside the user-data, never
 * into it.
 *
 * @see https://cloudinit.readthedocs.io/en/latest/reference/datasources/nocloud.html
 */
export function seedFiles({
  id,
  place,
  privateDns,
  publicKey,
  certificate,
  userData,
}: SeedOptions): Record<string, string | Buffer> {
  const [, ...domain] = privateDns.split(".");
  return {
    "user-data": userData,
    "meta-data": json({ "instance-id": id, "local-hostname": privateDns, "public-keys": [publicKey] }),
    "vendor-data": `#cloud-config
${json({
  users: ["default", { ...OTHER_USER, ssh_authorized_keys: [publicKey] }],
  // an RSA key takes a second of a processor
  ssh_genkeytypes: ["ecdsa", "ed25519"],
})}`,
    // machine.sh installs it, because cloud-init would take seconds to hash all others again
    [CERTIFICATE]: certificate,
    "network-config": json({
      version: 2,
      ethernets: {
        eth0: {
          addresses: [`${place.address}/${place.prefix}`],
          // nobody advertises IPv6 here, and systemd-networkd would wait for it
          "accept-ra": false,
          routes: [{ to: "default", via: place.gateway }],
          nameservers: { addresses: [RESOLVER], search: [domain.join(".")] },
        },
      },
    }),
  };
}

/** A value as YAML. JSON is valid YAML, and needs none of its quoting rules. */
function json(value: unknown): string {
  return `${JSON.stringify(value, undefined, 1)}\n`;
}
