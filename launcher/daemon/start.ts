import type { LauncherClient } from "../commands/command";
import { withoutLauncher } from "../system/control-socket";
import type { Host } from "../system/ports";

export function startLauncher(host: Host): LauncherClient {
  return withoutLauncher(host);
}
