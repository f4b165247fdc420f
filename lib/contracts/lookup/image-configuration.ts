import { objectOf, parsed } from "../attempt";
import { volumePaths } from "../image-settings";

/** The parts of an image's configuration that the plan needs. They include no other variable than `PG_MAJOR`, because those may be secret. */
export interface ImageConfiguration {
  /** The absolute paths of its `VOLUME`, sorted. */
  readonly volumes: readonly string[];
  /** The TCP ports of its `EXPOSE`, in ascending order. A range counts as its first port. */
  readonly ports: readonly number[];
  /** Whether it has an `ONBUILD VOLUME`, which applies to images that are built from it. */
  readonly addsVolumes?: boolean;
  /** The major version of PostgreSQL, which the official image and all that start from it have in `PG_MAJOR`. */
  readonly postgresMajor?: string;
  /** Whether it comes from a builder on this computer, because the registry did not give it. */
  readonly isLocal?: boolean;
  /** The reason why the lists may be incomplete, as a clause. It quotes nothing, because names may come from `.env`. */
  readonly unread?: string;
  /** Whether that reason is the registry's answer that it has no such image. Some answer the same for a private one. */
  readonly isMissing?: boolean;
  /** Whether it holds for all images of the registry, which cannot be reached. */
  readonly isSilent?: boolean;
}

/** The configuration of an image that could not be read. */
export function unread(cause: string): ImageConfiguration {
  return { volumes: [], ports: [], unread: cause };
}

/** A configuration from the words of `VOLUME` and `EXPOSE`. */
export function configurationOf(
  volumes: readonly string[],
  exposed: readonly (string | number)[],
): ImageConfiguration {
  const ports = exposed.map((word) => Number(/^(\d{1,5})(?:-\d+)?(?:\/tcp)?$/i.exec(`${word}`)?.[1]));
  return {
    volumes: volumePaths(volumes),
    ports: [...new Set(ports.filter((port) => port > 0 && port < 65536))].sort((a, b) => a - b),
  };
}

/**
 * Reads the member `config` of an image.
 *
 * @see https://github.com/moby/docker-image-spec/blob/v1.3.1/spec.md
 */
export function readConfiguration(config: unknown): ImageConfiguration {
  const { Volumes, ExposedPorts, OnBuild, Env } = objectOf(config);
  const addsVolumes = Array.isArray(OnBuild) && OnBuild.some((line) => /^\s*VOLUME\s/i.test(textOf(line)));
  const major = (Array.isArray(Env) ? Env : []).map(textOf).find((one) => one.startsWith("PG_MAJOR="));
  return {
    ...configurationOf(Object.keys(objectOf(Volumes)), Object.keys(objectOf(ExposedPorts))),
    ...(addsVolumes && { addsVolumes }),
    ...withPostgresMajor(major?.slice("PG_MAJOR=".length)),
  };
}

/** The member `postgresMajor`, if a value is a version. */
export function withPostgresMajor(value: unknown): Pick<ImageConfiguration, "postgresMajor"> {
  return /^\d\d?(?:\.\d)?$/.test(textOf(value)) ? { postgresMajor: textOf(value) } : {};
}

/** A JSON value that is a text, or else an empty text. */
export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

/** The members of a JSON text; none if it is not valid. */
export function parseObject(text: string): Readonly<Record<string, unknown>> {
  return objectOf(parsed(text));
}
