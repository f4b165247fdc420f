import { STATUS_CODES } from "node:http";
import { type ImageName, repositoryUrl } from "./image-name";

/** Runs `curl` to its end with these arguments. */
export type Curl = (args: readonly string[]) => Promise<{
  readonly code?: number;
  readonly stdout: string;
  readonly stderr: string;
}>;

/** Parts of an image, by their digests. */
export interface ImageParts {
  /** Its configuration: command, variables and so on. */
  readonly config: string;
  /** Its layers, from the lowest to the highest. */
  readonly layers: readonly string[];
}

const DOCKER = "application/vnd.docker.distribution.manifest";

/** Formats of manifests that Mesos accepts. */
const FORMATS = ["v2+json", "v1+json", "v1+prettyjws"].map((version) => `${DOCKER}.${version}`);

/**
 * Gets images from registries by the `curl` that comes first in `PATH`, with the arguments that Mesos 1.11 gives it. It does not log in.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/uri/fetchers/docker.cpp
 */
export class DockerFetcher {
  private readonly stall: readonly string[];

  /** @param stallSec seconds without data after which `curl` gives up: `--fetcher_stall_timeout` */
  constructor(
    private readonly curl: Curl,
    stallSec = 60,
  ) {
    this.stall = ["-y", String(stallSec)];
  }

  /**
   * Asks for an image's manifest.
   *
   * @returns its text, in a format that Mesos accepts
   * @throws Error with the message of Mesos
   */
  public async manifest(image: ImageName): Promise<string> {
    const url = `${repositoryUrl(image)}/manifests/${image.reference}`;
    const accept = ["-H", `Accept: ${FORMATS.join(",")}`];
    const responses = await this.run(["-s", "-S", "-L", "-i", "--raw", "--http1.1", ...accept], url);
    const { status, type, body } = lastResponse(responses);
    if (!status.startsWith("200"))
      throw new Error(`Unexpected HTTP response '${status}' when trying to get the manifest`);
    if (type === undefined) throw new Error("No Content-Type present");
    if (!FORMATS.includes(type)) throw new Error(`Unsupported manifest MIME type: ${type}`);
    return body;
  }

  /**
   * Downloads a layer or a configuration.
   *
   * @throws Error with the message of Mesos
   */
  public async blob(image: ImageName, digest: string, file: string): Promise<void> {
    await this.download(`${repositoryUrl(image)}/blobs/${digest}`, file);
  }

  private async download(url: string, file: string): Promise<void> {
    const response = await this.run(["-s", "-S", "-w", "%{http_code}\n%{redirect_url}", "-o", file], url);
    const [code = "", moved = ""] = response.split("\n");
    if (moved !== "") return this.download(moved, file);
    if (code === "200") return;
    const status = `${code} ${STATUS_CODES[code] ?? ""}`.trim();
    throw new Error(`Unexpected HTTP response '${status}' when trying to download the blob`);
  }

  private async run(args: readonly string[], url: string): Promise<string> {
    const { code, stdout, stderr } = await this.curl([...args, ...this.stall, url]);
    if (code === 0) return stdout;
    throw new Error(`Failed to perform 'curl' for '${url}': ${stderr}`);
  }
}

/**
 * The parts that a manifest names.
 *
 * @throws Error when it has another format than Docker's second one
 */
export function partsOf(manifest: string): ImageParts {
  const { config, layers } = JSON.parse(manifest) as {
    readonly config?: { readonly digest: string };
    readonly layers?: readonly { readonly digest: string }[];
  };
  // the real one still reads the first format, which registries no longer take
  if (config === undefined || layers === undefined)
    throw new Error("Failed to parse the V2 Schema 2 image manifest");
  return { config: config.digest, layers: [...new Set(layers.map(({ digest }) => digest))] };
}

/** The answer after redirects and those of proxies. */
function lastResponse(text: string): {
  readonly status: string;
  readonly type?: string;
  readonly body: string;
} {
  const end = text.indexOf("\r\n\r\n");
  const [head, body] = end < 0 ? [text, ""] : [text.slice(0, end), text.slice(end + 4)];
  if (body.startsWith("HTTP/")) return lastResponse(body);
  const [, status = ""] = /^\S+ ([^\r\n]*)/.exec(head) ?? [];
  const [, type] = /^content-type: *([^\r\n]*)/im.exec(head) ?? [];
  return { status, type, body };
}
