/** A problem with one resource, as Terraform shows it. */
export interface Problem {
  /** Summary in one line. */
  readonly summary: string;
  /** Explanation, and the fix. */
  readonly detail: string;
  /** Name of the argument it is about. */
  readonly attribute?: string;
}

/** Error with which a cloud's API refuses a request. */
export class CloudError extends Error {
  /**
   * @param code the API's own code for the refusal
   * @param message the API's message
   */
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(`api error ${code}: ${message}`);
    this.name = "CloudError";
  }
}

/** Turns any thrown value into a problem. `doing` names the action that failed. */
export function problemOf(doing: string, error: unknown): Problem {
  const text = error instanceof Error ? error.message : String(error);
  return {
    summary: `${doing}: ${text.split("\n", 1)[0] ?? ""}`,
    detail: text.split("\n").slice(1).join("\n"),
  };
}
