/** Replaces the module `volume-lock` in tests that have no agent. No other operation ever runs. */
export function withVolumeLock<V, T>(
  _cluster: unknown,
  volume: V,
  _operation: unknown,
  work: (volume: V) => T,
): T {
  return work(volume);
}

export const withVolumeLocks = withVolumeLock;
