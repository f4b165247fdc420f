import { describeCluster } from "../harness";
import { onEmptyCluster, stayUp } from "./definition";
import { SERVICE_EVENTS } from "./events";
import { scenariosFor } from "./scenarios";

describeCluster(stayUp("stay-up", 1), (drill) => {
  drill.each([...scenariosFor(1), ...SERVICE_EVENTS.filter(({ changes }) => !changes)].map(onEmptyCluster));
});

for (const row of SERVICE_EVENTS.filter(({ changes }) => changes))
  describeCluster(stayUp(`stay-up-${row.name}`, 1, row.changes), (drill) =>
    drill.each([onEmptyCluster(row)]),
  );
