import { PRODUCTION } from "./environment-format";
import { sha256 } from "./hash";

/** Stands for the masters in the name of an image. No registry has this name, and the programs of masters and agents know it. */
export const FOLDER_REGISTRY = "cdktf-mesos.local";

/** An image from a folder. */
export interface ImageBuild {
  readonly name: string;
  readonly tag: string;
  /** Its tag in production, if the build gets secrets. Each environment then has the one of `tagIn`. */
  readonly productionTag?: string;
  /** The folder with its context, its Dockerfile and more arguments, relative to the stack's folder. */
  readonly files: string;
}

/**
 * The tag of an image whose build gets secrets. The result may depend on them, so each environment builds its own. Their values stay out,
 * because a tag is public.
 */
export function tagIn(environment: string, productionTag: string): string {
  return environment === PRODUCTION ? productionTag : sha256(`${productionTag} ${environment}`).slice(0, 16);
}

/** A secret of a build. */
export interface ListedSecret {
  readonly id: string;
  /** How to provide it, if the synth has not found it. */
  readonly fix?: string;
}

/** The folder with the secrets, and the file with each `ListedSecret` in JSON, within a build's `files`. */
export const [BUILD_SECRETS, SECRETS_LIST] = ["secrets", "secrets/list.json"];

/** The file with the value of the secret at an index of that list, likewise. */
export function secretFile(index: number): string {
  return `${BUILD_SECRETS}/${index}`;
}

/** The variable in which `deploy --from` passes `PromotedImages` to the provisioners, as JSON. */
export const PROMOTED_VARIABLE = "CDKTF_MESOS_PROMOTED_IMAGES";

/** The images that must not be built, by their tags. `folder` has one in the form of `docker save`, unless the masters have it. */
export type PromotedImages = Readonly<
  Partial<Record<string, { readonly digest: string; readonly folder?: string }>>
>;

/** A repository in Amazon ECR, and how the cluster's AWS provider logs in. Its keys stay out, because they are secret. */
export interface EcrRepository {
  /** Name of its images, without a tag. */
  readonly url: string;
  readonly account: string;
  readonly region: string;
  readonly name: string;
  readonly profile?: string;
  /** The roles that the provider assumes, one after the other. */
  readonly roles: readonly {
    readonly arn?: string;
    readonly sessionName?: string;
    readonly externalId?: string;
    readonly sourceIdentity?: string;
  }[];
}
