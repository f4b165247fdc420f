/** Version and capabilities of the simulated Mesos release. */
export const MESOS_RELEASE = {
  version: "1.12.0",
  gitBranch: "refs/heads/master",
  masterCapabilities: ["AGENT_UPDATE", "AGENT_DRAINING", "QUOTA_V2"],
  agentCapabilities: [
    "MULTI_ROLE",
    "HIERARCHICAL_ROLE",
    "RESERVATION_REFINEMENT",
    "RESOURCE_PROVIDER",
    "RESIZE_VOLUME",
    "AGENT_OPERATION_FEEDBACK",
    "AGENT_DRAINING",
    "TASK_RESOURCE_LIMITS",
  ],
  executeCapabilities: ["RESERVATION_REFINEMENT", "TASK_KILLING_STATE", "REVOCABLE_RESOURCES"],
} as const;

/** The name under which every mesos-execute registers. */
export const EXECUTE_NAME = "mesos-execute instance";

export const MASTER_PORT = 5050;

export const AGENT_PORT = 5051;
