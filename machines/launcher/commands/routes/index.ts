import { leaveRoutes } from "../../routes/leaving";
import type { Commands } from "../command";

export const ROUTE_COMMANDS: Commands = {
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
