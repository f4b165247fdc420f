import { createRequire } from "node:module";
import { gzipSync } from "node:zlib";

/** A file on a machine. */
export interface MachineFile {
  /** Absolute path on the machine. */
  readonly path: string;
  /** Octal, four digits. */
  readonly mode: string;
  readonly content: string;
}

/** Files and a command that turn a plain machine image into a node of the cluster. */
export interface CloudConfig {
  readonly files: MachineFile[];
  /** Command that runs once, after the files are written. It is a list of arguments, so no shell interprets it. */
  readonly command: string[];
}

/**
 * Returns the cloud-config document. It is a JSON object, which is also valid YAML, so nothing needs YAML's quoting.
 *
 * @see https://cloudinit.readthedocs.io/en/latest/reference/modules.html#write-files
 */
export function cloudConfig(config: CloudConfig): string {
  const document = {
    // an RSA key takes a small machine seconds, and everybody knows one of these
    ssh_genkeytypes: ["ed25519", "ecdsa"],
    write_files: config.files.map(({ path, mode, content }) => ({ path, permissions: mode, content })),
    runcmd: [config.command],
  };
  return `#cloud-config\n${JSON.stringify(document, undefined, 1)}\n`;
}

/** Compresses data with gzip. */
export type Gzip = (data: string | Buffer) => Buffer;

/** Gzips data with the zlib of Node. The bytes depend on how Node was built, so nothing may compare or hash them. */
export function quickGzip(data: string | Buffer): Buffer {
  return withoutSystem(gzipSync(data, { level: 9 }));
}

/**
 * Gzips data to the same bytes on every computer, for arguments that Terraform compares. It is slower than `quickGzip`, and gives the
 * bytes that this has with the builds of Node 20 from nodejs.org.
 */
export function deterministicGzip(data: string | Buffer): Buffer {
  // Most programs do not need it, and do not wait for it to load.
  const pako = createRequire(__filename)("pako") as { gzip(data: Buffer, options: object): Uint8Array };
  return withoutSystem(Buffer.from(pako.gzip(Buffer.from(data), { level: 9, legacyHash: false })));
}

function withoutSystem(gzipped: Buffer): Buffer {
  gzipped[9] = 255;
  return gzipped;
}
