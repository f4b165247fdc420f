import type { Command } from "../../../machines/launcher/commands/command";
import { awaitRoutes } from "../../../machines/launcher/commands/routes/await-routes";

/** The last part of the wait for a service, on its own. */
export const AWAIT_ROUTES: Command = {
  usage: "NAME",
  accepts: () => true,
  run: (context, [name = ""]) => awaitRoutes(context, name, ({ text }) => context.log(text)),
};
