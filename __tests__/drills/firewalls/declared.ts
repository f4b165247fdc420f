/** Port that the cluster publishes. */
export const PUBLISHED_PORT = 31080;

/** Name and port of the task, which has a replica on each agent. */
export const TASK = { name: "web", port: 8080 } as const;
