import type { Command } from "../../../machines/launcher/commands/command";
import { awaitRoutes } from "../../../machines/launcher/commands/routes/await-routes";
import { leaveRoutes } from "../../../machines/launcher/routes/leaving";

/** The last part of the wait for a service, on its own. */
export const AWAIT_ROUTES: Command = {
  usage: "NAME",
  accepts: () => true,
  run: (context, [name = ""]) => awaitRoutes(context, name, ({ text }) => context.log(text)),
};

/** The first part of a planned stop, for the tasks with these ids, frameworks or agents. */
export const LEAVE_ROUTES: Command = {
  usage: "[TASK|FRAMEWORK|AGENT]…",
  accepts: () => true,
  run: (context, args) =>
    leaveRoutes(context, (task) => [task.id, task.framework, task.agent].some((id) => args.includes(id))),
};
