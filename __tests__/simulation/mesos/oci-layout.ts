import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";

const LAYER = "application/vnd.oci.image.layer.v1.tar+gzip";

/** An image for an OCI layout. */
interface LaidOutImage {
  /** `config` of its configuration. */
  readonly config: object;
  /** Packed layers, from the lowest to the highest. */
  readonly layers: readonly Buffer[];
  /** Annotations of its index. */
  readonly annotations: object;
}

/** Writes an OCI layout as Docker 29 pushes and saves images: an index, whose second image is an attestation. */
export function writeLayout(folder: string, { config, layers, annotations }: LaidOutImage): void {
  const blobs = path.join(folder, "blobs/sha256");
  fs.mkdirSync(blobs, { recursive: true });
  const blob = (content: Buffer | object) => {
    const bytes = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
    const hash = createHash("sha256").update(bytes).digest("hex");
    fs.writeFileSync(path.join(blobs, hash), bytes);
    return { digest: `sha256:${hash}`, size: bytes.length };
  };
  const manifest = blob({
    schemaVersion: 2,
    config: {
      ...blob({ architecture: "amd64", os: "linux", config }),
      mediaType: "application/vnd.oci.image.config.v1+json",
    },
    layers: layers.map((layer) => ({ ...blob(layer), mediaType: LAYER })),
  });
  const mediaType = "application/vnd.oci.image.manifest.v1+json";
  const manifests = [
    { ...manifest, mediaType, platform: { architecture: "amd64", os: "linux" } },
    { ...blob({}), mediaType, platform: { architecture: "unknown", os: "unknown" } },
  ];
  const indexType = "application/vnd.oci.image.index.v1+json";
  const index = { ...blob({ schemaVersion: 2, manifests }), mediaType: indexType, annotations };
  fs.writeFileSync(path.join(folder, "index.json"), JSON.stringify({ schemaVersion: 2, manifests: [index] }));
  fs.writeFileSync(path.join(folder, "oci-layout"), JSON.stringify({ imageLayoutVersion: "1.0.0" }));
}

/** Packs a folder's files, with their owners, as a layer. */
export function packFiles(root: string): Buffer {
  return execFileSync("tar", ["--create", "--gzip", "--numeric-owner", "--directory", root, "."], {
    maxBuffer: 2 ** 27,
  });
}
