/** The exit codes by which our scripts on machines report a cause. */

export const EXIT_CODES = {
  /** `volume-data`: the agent has no room for a copy of the volume. */
  noRoom: 10,
  /** `volume-data`: it has none for the copy of any volume. */
  diskFull: 11,
  /** `volume-data`: an archive has ended before its end marker, so nothing was unpacked. */
  cutOff: 12,
  /** `volumes`: the folder of a deployed volume is gone. */
  missingVolume: 13,
  /** `check-host`: the host cannot become a node, and has none of our scripts. */
  unfitHost: 14,
} as const;
