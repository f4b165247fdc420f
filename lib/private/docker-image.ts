import { type IConstruct } from "constructs";
import { Token } from "cdktf";
import { ValidationError } from "../errors";

const REGISTRY = /(?:localhost|[a-zA-Z0-9][\w-]*\.[\w.-]*|[a-zA-Z0-9][\w.-]*(?=:))(?::\d+)?\//.source;
const PATH = /[a-z0-9]+(?:(?:[/._]|__|-+)[a-z0-9]+)*/.source;
const DIGEST = /sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128}/.source;

/**
 * Name of a container image: registry with port, path, tag and digest. Only the path is required; no part may be empty.
 *
 * @see https://github.com/opencontainers/distribution-spec/blob/main/spec.md#pulling-manifests
 */
export const DOCKER_IMAGE = new RegExp(`^(?:${REGISTRY})?${PATH}(?::\\w[\\w.-]{0,127})?(?:@(?:${DIGEST}))?$`);

/** The end of a message about a name that is not valid: its cause, if that is a common one. */
export function imageNameHint(name: string): string {
  const [withoutDigest = "", digest = ""] = name.split("@");
  if (/:./.test(digest) && DOCKER_IMAGE.test(withoutDigest))
    return "; a digest is sha256: and 64 lower-case hexadecimal digits";
  const hasCapitals = !DOCKER_IMAGE.test(withoutDigest) && DOCKER_IMAGE.test(withoutDigest.toLowerCase());
  return hasCapitals ? "; registries take only paths in lower case" : "";
}

/** Refuses a `registry` with which the names of images would not be valid. */
export function validateRegistry(scope: IConstruct, registry: string | undefined): void {
  if (
    registry === undefined ||
    Token.isUnresolved(registry) ||
    DOCKER_IMAGE.test(`${registry}/library/mongo:3.4`)
  ) {
    return;
  }
  throw new ValidationError(
    scope,
    `'registry' must be a Docker registry like "registry.example:5000/mirror", got ${JSON.stringify(registry)}` +
      imageNameHint(`${registry}/mongo`),
  );
}
