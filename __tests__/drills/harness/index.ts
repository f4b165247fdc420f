export { type DeclareDrill, describeCluster } from "./describe-cluster";
export { describeStory, type Steps } from "./describe-story";
export type { ClusterDefinition, ClusterSize, Drill, Machines, RunOptions, Step } from "./drill";
export { lab } from "./lab";
