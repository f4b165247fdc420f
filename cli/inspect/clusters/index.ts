export { type Cluster, clustersOf } from "./clusters";
export { type Member, usesPolicies } from "./members";
export { readStacks, type Stack, stacksBeside } from "./read-stacks";
