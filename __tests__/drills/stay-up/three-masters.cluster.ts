import { describeCluster } from "../harness";
import { onEmptyCluster, stayUp } from "./definition";
import { SERVICE_EVENTS } from "./events";
import { LOST_MASTERS_EVENTS } from "./lost-masters-events";
import { scenariosFor } from "./scenarios";

describeCluster(stayUp("stay-up-three-masters", 3), (drill) => {
  drill.each(scenariosFor(3).map(onEmptyCluster));
  drill.each(SERVICE_EVENTS.filter(({ ofMasters }) => ofMasters).map(onEmptyCluster));
  drill.each(LOST_MASTERS_EVENTS.map((row) => onEmptyCluster({ ...row, masters: 3 })));
});
