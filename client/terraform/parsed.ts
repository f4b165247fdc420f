/** Undefined if the text is no JSON. An override of the user's may have changed it, and that must not stop a deploy. */
export function parsed<T>(text = ""): T | undefined {
  try {
    return (JSON.parse(text) as T | null) ?? undefined;
  } catch {
    return undefined;
  }
}
