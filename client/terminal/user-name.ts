import * as os from "node:os";
import { attempt } from "../../lib/contracts/attempt";

/** The user of a container may have no name. */
export function userName(): string {
  return attempt(() => os.userInfo().username) ?? "somebody";
}
