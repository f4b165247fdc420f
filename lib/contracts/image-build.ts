/** Stands for the masters in the name of an image. No registry has this name, and the programs of masters and agents know it. */
export const FOLDER_REGISTRY = "cdktf-mesos.local";

/** An image from a folder. */
export interface ImageBuild {
  readonly name: string;
  readonly tag: string;
  /** The folder with its context, its Dockerfile and more arguments, relative to the stack's folder. */
  readonly files: string;
}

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
