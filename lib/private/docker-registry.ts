import { Token } from "cdktf";
import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { DOCKER_IMAGE, imageNameHint } from "./docker-image";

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
