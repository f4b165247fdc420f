import type { Session } from "../session";

/** Prints the URLs of what is deployed. */
export async function printUrls(_session: Session): Promise<void> {
  return Promise.resolve();
}
