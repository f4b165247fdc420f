// Needed by releases up to 300c2799, which exported these under other names.
export { replicaNames as copyNames } from "../mesos/workloads/task-definitions/task-info";
