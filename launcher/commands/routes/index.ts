import { leaveRoutes } from "../../routes/leaving";
import { type Commands, requireName } from "../command";
import { awaitRoutes } from "./await-routes";

export const ROUTE_COMMANDS: Commands = {
  "await-routes": {
    usage: "NAME",
    accepts: (args) => args.length === 1,
    run: (context, [name]) => awaitRoutes(context, requireName(name)),
  },
  "leave-routes": {
    usage: "[TASK|FRAMEWORK|AGENT]…",
    accepts: () => true,
    run(context, args) {
      const named = new Set(args);
      return leaveRoutes(context, (task) =>
        [task.id, task.framework, task.agent].some((id) => named.has(id)),
      );
    },
  },
};
