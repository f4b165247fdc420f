import { NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import type { UserDataFile } from "../../../client/stacks/user-data";
import { nodeEnv } from "../../../lib/machine/setup/machine-user-data";

/** The one file of user-data that makes a machine a node of a cluster. */
export function nodeFiles(settings: Record<string, string>): UserDataFile[] {
  return [{ path: NODE_ENV_PATH, permissions: "0644", content: nodeEnv(settings) }];
}
