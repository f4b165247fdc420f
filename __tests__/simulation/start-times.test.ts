import { StartTimes } from "../../simulation/project/start-times";
import { stepLine } from "../cli/deploy/progress/step-lines";

it("measures a replica from the start of its own resource to its first TASK_RUNNING", () => {
  const times = new StartTimes();

  times.hear("null_resource.web: Creating...", 1000);
  times.hear("null_resource.db: Creating...", 2000);
  times.hear(`null_resource.db (local-exec): ${stepLine({ step: "starting" })}`, 2100);
  for (const now of [2420, 9000])
    times.hear(`null_resource.web (local-exec): ${stepLine({ running: "web-1" })}`, now);

  expect([...times.seconds]).toEqual([["web-1", 1.4]]);
});
