import { resolve } from "node:path";
import { type IResolvable, type IResolveContext, Token, Tokenization } from "cdktf";
import { ValidationError } from "../../errors";
import type { ContainerSettings } from "../../private/web-folders";
import type { BuildSecret } from "./build-secret";
import type { ImageStore } from "./image-store";

/** Options for `TaskImage.fromFolder`. */
export interface FolderImageOptions {
  /**
   * Name of the image on the cluster, a DNS label like `web`.
   *
   * Different images need different names. With `ImageStore.ECR`, two stacks on one cluster cannot use the same name.
   *
   * @default - the name of the folder, or `app` for the project's own; with `target`, that follows after a hyphen
   */
  readonly name?: string;
  /**
   * Path of the Dockerfile, relative to the folder.
   *
   * @default - `Dockerfile`, or else `Containerfile`
   */
  readonly dockerfile?: string;
  /**
   * Content of the Dockerfile, instead of a file.
   *
   * @default - that of `dockerfile`
   */
  readonly dockerfileText?: string;
  /**
   * More patterns of paths to leave out, as in `.dockerignore`.
   *
   * @default - none
   */
  readonly exclude?: string[];
  /**
   * Stage to build, in a Dockerfile with several.
   *
   * @default - the last one
   */
  readonly target?: string;
  /**
   * Values for the `ARG` lines of the Dockerfile. They must be known at synth. The image keeps them, so put secrets into `buildSecrets`.
   *
   * The builder gets them in its environment. They go on its command line if they would affect it, like `PATH`, or if a shell cannot set
   * them, like `UID`. All go there for a script that calls `sudo` or `ssh`, a Windows program, or podman before 3.1.
   *
   * @default - none
   */
  readonly buildArgs?: Record<string, string>;
  /**
   * Secrets for `RUN --mount=type=secret,id=ID` in the Dockerfile, by their ids. They enter neither the image nor the state.
   *
   * The image's tag depends on their ids, but not on their values. So as in Docker, a new value builds nothing. Each
   * `Environment` builds its own image, unless `deploy --from` promotes one.
   *
   * @default - none
   */
  readonly buildSecrets?: Record<string, BuildSecret>;
  /**
   * Version of the base images, any text. Change it to build again although no file has changed. If it is set, each build pulls the
   * newest base images.
   *
   * @default - none: a build takes the base images that your computer has
   */
  readonly version?: string;
  /**
   * Place that keeps the image. `ImageStore.ECR` needs a cluster on AWS.
   *
   * @default ImageStore.MASTERS
   */
  readonly store?: ImageStore;
}

/** Values for the `image` of a task or a job. */
// eslint-disable-next-line @typescript-eslint/no-extraneous-class -- jsii exports no functions
export class TaskImage {
  /**
   * An image that a deploy builds with Docker, podman or buildah, and uploads to the masters. It needs no registry.
   *
   * Its tag is a hash of the files that `.dockerignore` leaves in, so a deploy builds and updates only if one of them has changed.
   *
   * Each synth copies the folder, so you can go on editing during a deploy. Times, owners and empty folders do not count. In the image,
   * every user can read the files.
   *
   * These are left out by default:
   * - the project's folder if it lies within this one, and any `cdktf.out`
   * - your program's `cdktf.out`, `.DS_Store`, `.git`, and `.rehearsal` and `.lab` at the top
   * - the cluster's SSH keys, the files of build secrets, and the `env_file`s and `secrets` of Compose files. One with a name like `.env`
   *   stays in, unless the image would serve it
   * - Terraform's files: `.terraform`, `*.tfstate*`, `*.tfvars*` unless they end in `.example` or `.sample`, `*.tfplan*`, `tfplan.json`,
   *   `.cluster-secrets`, and saved plans that have `plan` in their name or end in `.out`
   *
   * A line like `!.git` in `.dockerignore` includes one again, except for `cdktf.out`. Terraform's files may hold secrets, so name them
   * explicitly, like `!infra/test.tfstate`: `!infra` is not enough.
   *
   * @param folder with a Dockerfile; absolute, or relative to the project's folder
   * @returns a token, which only `image` can take
   */
  public static fromFolder(folder: string, options: FolderImageOptions = {}): string {
    return new ImageFolder(folder, options).asToken();
  }

  private constructor() {}
}

/** The arguments of `TaskImage.fromFolder`. The first task with the image checks them, so that errors have a construct path. */
export class ImageFolder implements IResolvable {
  /** The folder behind the `image` of a task, if it is one. */
  public static of(image: string): ImageFolder | undefined {
    const parts = Tokenization.reverseString(image);
    const token: unknown = parts.length === 1 ? parts.firstToken : undefined;
    return token instanceof ImageFolder ? token : undefined;
  }

  public readonly creationStack: string[] = [];
  /** The project's folder, in which cdktf runs the program. */
  public readonly project = resolve();

  /**
   * @param otherSecrets those of related builds with their ids, which must not get into this one either
   * @param users the settings of each service that runs the image, as far as they are known
   */
  constructor(
    public readonly folder: string,
    public readonly options: FolderImageOptions,
    public readonly otherSecrets: readonly (readonly [string, BuildSecret])[] = [],
    public readonly users: readonly ContainerSettings[] = [{}],
  ) {}

  /** The value for `image`. */
  public asToken(): string {
    return Token.asString(this, { displayHint: "image" });
  }

  public resolve({ scope }: IResolveContext): never {
    throw new ValidationError(
      scope,
      `TaskImage.fromFolder(${JSON.stringify(this.folder)}) must be the whole 'image' of a task or a job, got it in another value`,
    );
  }
}
