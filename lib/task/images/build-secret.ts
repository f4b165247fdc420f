/** Where a synth finds a secret. `value` is for one that a Compose file has looked up, and `fix` says how to set it. */
export type BuildSecretSource =
  | { readonly file: string; readonly isOfEnvironment?: boolean }
  | { readonly variable: string }
  | { readonly value?: string; readonly fix: string };

/**
 * A secret that only the build of an image gets, such as the token of a private package registry.
 *
 * Each synth copies it to a file in `cdktf.out` that only you can read. It may have 500 KiB. If it is missing, the synth warns, and only a
 * deploy that must build the image fails.
 *
 * A new value builds nothing. To run a step again with it, change a build argument that the Dockerfile declares before that step.
 */
export class BuildSecret {
  /**
   * The content of a file. The build's folder leaves that file out, so `COPY . .` cannot put it into the image.
   *
   * An `Environment` such as `staging` reads the same name with `.staging` at the end, unless the path has that word.
   *
   * @param path absolute, relative to the project's folder, or beginning with `~/`
   */
  public static fromFile(path: string): BuildSecret {
    return new BuildSecret({ file: path });
  }

  /**
   * The value of an environment variable of the shell that deploys.
   *
   * @param name like `NPM_TOKEN`
   */
  public static fromEnvironmentVariable(name: string): BuildSecret {
    return new BuildSecret({ variable: name });
  }

  /** @internal */
  public static _from(source: BuildSecretSource): BuildSecret {
    return new BuildSecret(source);
  }

  private constructor(
    /** @internal */
    public readonly _source: BuildSecretSource,
  ) {}
}
