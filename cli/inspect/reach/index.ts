export { halfOpenRules } from "./half-open";
export { reachPage } from "./page";
export { type Party, partiesOf } from "./parties";
export { isEverywhere } from "./ranges";
export { type Reach, reachability, reachText } from "./reachability";
export { networksOf, rulesOf } from "./rules";
export { accessText, taskLines, weaknessOf } from "./task-list";
export { answersOf, clustersWith, type Target } from "./task-question";
export { trafficText } from "./traffic";
