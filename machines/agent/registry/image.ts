/**
 * Gives Mesos each image in Docker's old format, the only one that version 1.11 reads, and with its `ImageSettings`.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/uri/fetchers/docker.cpp
 */
import { sha256 } from "../../../lib/contracts/hash";
import {
  type Found,
  MACHINE,
  type Platform,
  platformName,
  type Variant,
  variantOf,
} from "../../../lib/contracts/image-manifest";
import { IMAGE_VARIABLE, type ImageSettings } from "../../../lib/contracts/image-settings";
import { WRONG_PLATFORM } from "../../protocol/script-lines";

const [DOCKER, OCI] = ["application/vnd.docker.distribution.manifest", "application/vnd.oci.image"];
const MANIFEST = `${DOCKER}.v2+json`;
const INDEXES = [`${DOCKER}.list.v2+json`, `${OCI}.index.v1+json`];
const ACCEPT = `Accept: ${[MANIFEST, ...INDEXES, `${OCI}.manifest.v1+json`, `${DOCKER}.v1+prettyjws`].join(", ")}`;

/**
 * The digest of a configuration gets this ending, which distinguishes it from the layers. Mesos does not compare digests. If the launcher
 * may pin the image, the digest of the manifest is before it, after a dot.
 */
const CONFIGURATION = ".configuration";

export interface Part {
  readonly type?: string;
  readonly body: string;
}

/** The repository of an image. */
export interface Source {
  /** @param name a tag or a digest */
  get(kind: "manifests" | "blobs", name: string, ...headers: string[]): Part;
  /**
   * The launcher restarts a task with a tag by the digest that ran. Mesos does not find that in its store, where the image has the tag, and
   * would query the registry. So the agent caches manifests and configurations by their digests, but none of the masters' own images.
   */
  readonly kept?: { read(digest: string): string | undefined; write(text: string): void };
}

interface Configuration extends Platform {
  readonly config?: (ImageSettings & { readonly Env?: unknown; readonly Cmd?: unknown }) | null;
}

export function digestOf(text: string): string {
  return `sha256:${sha256(text)}`;
}

const isOldest = ({ type = "" }: Part): boolean => type.startsWith(`${DOCKER}.v1`);

/** The manifest for this machine, as Mesos must get it. The newer formats differ from Docker's in their types only. */
export function manifestFor(source: Source, name: string): Required<Part> {
  const get = (one: string): Part => cachedManifest(source, one) ?? source.get("manifests", one, ACCEPT);
  const first = get(name);
  const variant = variantIn(first);
  const part = variant === undefined ? first : get(variant);
  if (isOldest(part)) {
    // It has the configuration in the manifest. Mesos does not check its signature.
    const { history, ...rest } = JSON.parse(part.body) as { history: { v1Compatibility: string }[] };
    const changed = history.map((one, index) =>
      index > 0
        ? one
        : { ...one, v1Compatibility: withSettings(JSON.parse(one.v1Compatibility) as Configuration) },
    );
    return { type: part.type ?? "", body: JSON.stringify({ ...rest, history: changed }) };
  }
  source.kept?.write(part.body);
  const pin = source.kept ? digestOf(part.body).replace("sha256:", ".") : "";
  const { config, layers } = JSON.parse(part.body) as { config?: { digest?: string }; layers?: unknown };
  const marked = { ...config, digest: `${config?.digest ?? ""}${pin}${CONFIGURATION}` };
  return {
    type: MANIFEST,
    body: JSON.stringify({ schemaVersion: 2, mediaType: MANIFEST, config: marked, layers }),
  };
}

/** @param name its digest as `manifestFor` has changed it */
export function configurationFor(source: Source, name: string): string {
  const [digest = "", pin] = name.slice(0, -CONFIGURATION.length).split(".");
  const body = source.kept?.read(digest) ?? source.get("blobs", digest).body;
  source.kept?.write(body);
  const configuration = JSON.parse(body) as Configuration;
  const built = platformName(configuration);
  if (built !== "" && built !== MACHINE) throw wrongMachine([built]);
  return withSettings(configuration, pin && `sha256:${pin}`);
}

/**
 * The digest of the variant for this machine, which a task reports too. It gets only a manifest that it has not seen yet, because GET
 * counts against Docker Hub's limit.
 *
 * @param head gives the digest that a registry names in its response to HEAD, if it does
 */
export function currentDigest(
  source: Source,
  tag: string,
  head: (accept: string) => string | undefined,
): Found {
  const part = cachedManifest(source, head(ACCEPT) ?? tag) ?? source.get("manifests", tag, ACCEPT);
  if (isOldest(part)) return { problem: "the image has Docker's oldest format", isOldestFormat: true };
  source.kept?.write(part.body);
  return { digest: variantIn(part) ?? digestOf(part.body) };
}

/** A manifest or an index that this agent has cached. */
function cachedManifest({ kept }: Source, digest: string): Part | undefined {
  const body = kept?.read(digest);
  if (body === undefined) return undefined;
  return { type: "manifests" in (JSON.parse(body) as object) ? INDEXES[0] : MANIFEST, body };
}

/** The digest of the variant for this machine; undefined if the part is no index. */
function variantIn({ type = "", body }: Part): string | undefined {
  if (!INDEXES.includes(type)) return undefined;
  const { manifests = [] } = JSON.parse(body) as { manifests?: Variant[] };
  const digest = variantOf(manifests)?.digest;
  if (digest !== undefined) return digest;
  // Attestations are for unknown machines.
  throw wrongMachine(
    manifests.map(({ platform }) => platformName(platform)).filter((one) => !one.startsWith("unknown")),
  );
}

function wrongMachine(names: readonly string[]): Error {
  const list = [...new Set(names)].sort().join();
  return new Error(
    `${WRONG_PLATFORM} the image is for ${list}, and the agents are ${MACHINE}; build it with: docker build --platform ${MACHINE}`,
  );
}

function withSettings(configuration: Configuration, digest?: string): string {
  const config = configuration.config ?? {};
  const { User, Entrypoint, StopSignal, Healthcheck, Shell, Volumes, Env, Cmd } = config;
  const settings: ImageSettings = { User, Entrypoint, StopSignal, Healthcheck, Shell, Volumes, digest };
  const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
  const own = listOf(Env).filter((one) => !String(one).startsWith(`${IMAGE_VARIABLE}=`));
  // Mesos refuses an image without any command, also if the task has arguments that replace it.
  const hasCommand = listOf(Entrypoint).length + listOf(Cmd).length > 0;
  return JSON.stringify({
    ...configuration,
    config: {
      ...config,
      Env: [...own, `${IMAGE_VARIABLE}=${JSON.stringify(settings)}`],
      Cmd: hasCommand ? Cmd : ["/the-image-has-no-command"],
    },
  });
}
