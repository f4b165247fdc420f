/** The exit codes by which our scripts on machines report a cause. They avoid those of restic, which `volume-data` passes on. */

export const EXIT_CODES = {
  /** `volume-data`: the agent has no free space for a copy of the volume. */
  noSpace: 80,
  /** `volume-data`: it has none for the copy of any volume. */
  diskFull: 81,
  /** `volume-data`: an archive has ended before its end marker, so nothing was unpacked. */
  cutOff: 82,
  /** `volumes`: the folder of a deployed volume is gone. */
  missingVolume: 83,
  /** `check-host`: the host cannot become a node, and has none of our scripts. */
  unfitHost: 84,
  /** `volumes`: another stack has taken the volume over, so it was not removed. */
  takenVolume: 85,
  /** The provisioner `check-downloads`: a program has no source, and no machine has our scripts yet. */
  missingDownload: 86,
} as const;
