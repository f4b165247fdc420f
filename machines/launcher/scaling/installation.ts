/** The part of `install-service` that concerns scales. The caller holds the lock of the service. */
import type { LoadPolicy } from "../../../lib/contracts/task-spec";
import type { Context } from "../commands/command";
import type { Service } from "../model/declared";
import { writeScale } from "../model/scale";
import { deployedScale } from "./choices";
import { serveScales } from "./commands";

export async function installPolicy(
  context: Context,
  service: Service,
  policy: LoadPolicy,
  most: number,
): Promise<void> {
  await serveScales(context);
  const { tasks } = await context.launcher.view(context.periods.VIEW_SEC, service.name);
  writeScale(context, service.name, deployedScale(service, policy, most, tasks));
}
