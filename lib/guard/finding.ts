/** Checks that a `SecurityGuard` makes. */
export enum SecurityCheck {
  /**
   * Ports for administrators, ports that machines of a cluster use among themselves, and published ports of databases must not be open to everybody.
   *
   * Administrators' ports are those of SSH, RDP and Docker's API. A port is open to everybody if its network is larger than a /8. If the
   * network is a variable, the guard checks its default.
   */
  OPEN_PORT = "open-port",
  /** Volumes must be encrypted. */
  VOLUME_ENCRYPTION = "volume-encryption",
  /** The metadata service of instances must require a token (IMDSv2). */
  METADATA_SERVICE = "metadata-service",
  /**
   * Software of machines and images of tasks and jobs must have a fixed version.
   *
   * It refuses images with `latest` or no version, and `artifacts` without a version, a checksum or `allowUnverified`.
   */
  UNPINNED_ARTIFACT = "unpinned-artifact",
  /** A `TaskRole` without a permissions boundary must not allow all actions, or all of IAM, on all resources. */
  ADMINISTRATOR_ROLE = "administrator-role",
}

/** A problem that a `SecurityGuard` found. */
export interface Finding {
  readonly check: SecurityCheck;
  /** Path of the construct. */
  readonly path: string;
  /** Description of the problem, without the path. */
  readonly problem: string;
}
