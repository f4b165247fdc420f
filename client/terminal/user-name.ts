import * as os from "node:os";

/** The user of a container may have no name. */
export function userName(): string {
  try {
    return os.userInfo().username;
  } catch {
    return "somebody";
  }
}
