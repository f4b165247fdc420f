/** The result of an action; undefined if it throws. */
export function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** Whether an action does not throw. */
export function succeeds(action: () => unknown): boolean {
  return attempt(() => (action(), true)) ?? false;
}

/** The value in a text; undefined if that is no JSON. */
export function parsed<T>(text = ""): T | undefined {
  return attempt(() => JSON.parse(text) as T | null) ?? undefined;
}
