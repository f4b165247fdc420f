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

/** Whether a value is a JSON object, and not a list. */
export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The members of a JSON value; none if it is no object. */
export function objectOf(value: unknown): Record<string, unknown> {
  return isObject(value) ? { ...value } : {};
}
