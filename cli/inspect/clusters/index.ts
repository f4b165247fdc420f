export { type Cluster, clustersOf, type Member, usesPolicies } from "./clusters";
export { readStacks, type Stack, stacksBeside } from "./read-stacks";
