/** A package from another apt repository, verified by the fingerprint of the repository's key, or without one by HTTPS alone. */
export interface AptRoute {
  readonly kind: "apt";
  readonly package: string;
  /** Versions in apt's syntax, with blanks between them, of which the first that exists is installed; absent for the newest. */
  readonly version?: string;
  /** URL of the repository, to which the distribution's code name is appended, unless it ends in a slash. */
  readonly url: string;
  /** Code name to use instead of the machine's own; only for a repository without a key. */
  readonly codename?: string;
  readonly keyUrl?: string;
  /** 40 hexadecimal digits. */
  readonly keyFingerprint?: string;
}

/** A file to download. */
export interface DownloadRoute {
  readonly kind: "download";
  readonly url: string;
  /** 64 hexadecimal digits; absent for defaults that we have not downloaded ourselves, and where the user gives none. */
  readonly sha256?: string;
  /** Whether the file may come over plain HTTP without a checksum. */
  readonly allowUnverified?: true;
}

/** A source of an artifact, as machines read it from `artifacts.json`. */
export type ArtifactRoute =
  // verified by the signed indexes of the machine's own distribution
  | { readonly kind: "distribution"; readonly package: string }
  | AptRoute
  | DownloadRoute
  | { readonly kind: "image"; readonly image: string }
  // nothing to download: the machine image contains it already
  | { readonly kind: "onImage" };
