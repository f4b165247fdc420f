import type { ArtifactRoute } from "../contracts/artifact-route";

/** A package from an apt repository, for `ArtifactSource.apt`. */
export interface AptPackage {
  /** Name of the package. */
  readonly packageName: string;
  /**
   * Version of the package, in apt's syntax; it may end in `*`, which matches any ending.
   *
   * @default - the newest
   */
  readonly version?: string;
  /**
   * URL of the repository. Unless it ends in a slash, the code name of the machine's distribution is appended to it:
   * `…/Ubuntu` becomes `…/Ubuntu/noble`. If the repository has no package for Debian 13 or Ubuntu 26.04, machines with these systems
   * take the one for Ubuntu 24.04.
   */
  readonly url: string;
  /** URL of the key that signs the repository. */
  readonly keyUrl: string;
  /** Fingerprint of that key, 40 hexadecimal digits. Machines refuse any other key, even if it comes from `keyUrl`. */
  readonly keyFingerprint: string;
}

/** Verification of a download, for `ArtifactSource.download`. */
export interface DownloadOptions {
  /**
   * SHA-256 checksum of the file, 64 hexadecimal digits as `sha256sum` prints them. If the file has another one, the boot of
   * the machine fails.
   *
   * @default - the first deploy downloads the file, and records its checksum for all machines
   */
  readonly sha256?: string;
  /**
   * Whether the file may come over plain HTTP without a checksum. Anyone between its server and the machines can then change
   * what runs on them.
   *
   * @default false
   */
  readonly allowUnverified?: boolean;
}

/**
 * A source from which machines install a component, such as Mesos or ZooKeeper.
 *
 * Machines reach hosts outside the cluster on ports 80 and 443 only.
 */
export class ArtifactSource {
  /** A package from the machine's own distribution, in the version that the distribution has. */
  public static distribution(packageName: string): ArtifactSource {
    return new ArtifactSource({ kind: "distribution", package: packageName });
  }

  /** A package from another apt repository. */
  public static apt(props: AptPackage): ArtifactSource {
    // A route without a key would be trusted, and programs in JavaScript have no type check.
    const { packageName, version, url, keyUrl = "" } = props;
    const keyFingerprint = `${props.keyFingerprint}`.replace(/ /g, "").toUpperCase();
    return new ArtifactSource(
      { kind: "apt", package: packageName, version, url, keyUrl, keyFingerprint },
      props,
    );
  }

  /** A file to download: a `.deb`, or the program itself. */
  public static download(url: string, options: DownloadOptions = {}): ArtifactSource {
    const allowUnverified = options.allowUnverified === true ? true : undefined;
    return new ArtifactSource({ kind: "download", url, sha256: options.sha256, allowUnverified }, options);
  }

  /** A container image in a Docker registry, with a tag or a digest. */
  public static image(image: string): ArtifactSource {
    return new ArtifactSource({ kind: "image", image });
  }

  /** Nothing to download: the machine image contains the component already. */
  public static onImage(): ArtifactSource {
    return new ArtifactSource({ kind: "onImage" });
  }

  private constructor(
    /** @internal */
    public readonly _route: ArtifactRoute,
    /**
     * The options as they were given, which the cluster checks for unknown properties.
     *
     * @internal
     */
    public readonly _options?: AptPackage | DownloadOptions,
  ) {}
}
