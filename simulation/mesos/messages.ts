/**
 * Every text that mesos-execute, the master, the agent and the executor print or return. Recorded from a real cluster
 * unless a comment names another source.
 */
export const MESSAGES = {
  // errors while flags are read
  unknownFlag: (name: string) => `Failed to load unknown flag '${name}'`,
  unknownNegatedFlag: (name: string) => `Failed to load unknown flag '${name}' via 'no-${name}'`,
  negatedNonBoolean: (name: string) => `Failed to load non-boolean flag '${name}' via 'no-${name}'`,
  negatedWithValue: (name: string, value: string) =>
    `Failed to load boolean flag '${name}' via 'no-${name}' with value '${value}'`,
  repeatedFlag: (name: string, via: string) => `Flag '${name}' is already loaded via name '${via}'`,
  missingValue: (name: string) => `Failed to load non-boolean flag '${name}': Missing value`,
  requiredFlag: (name: string) => `Flag '${name}' is required, but it was not provided`,
  badValue: (name: string, value: string, why: string) =>
    `Failed to load flag '${name}': Failed to load value '${value}': ${why}`,
  unreadable: (file: string, why: string) => `Error reading file '${file}': ${why}`,
  notBoolean: "Expecting a boolean (e.g., true or false)",
  notJson: (line: number, near: string) => `syntax error at line ${line} near: ${near}`,
  notString: (key: string, json: string) => `The value of key '${key}' in '${json}' is not a string`,
  unexpectedType: (type: string, field: string) => `Not expecting a JSON ${type} for field '${field}'`,
  missingFields: (fields: readonly string[]) => `Missing required fields: ${fields.join(", ")}`,
  badDuration: (value: string) => `Invalid duration '${value}'`,

  // errors after that, with the line of execute.cpp that prints each
  taskAndGroup: {
    line: 948,
    text: "Either task or task group should be set but not both. Provide either '--task' OR '--task_group'",
  },
  missingName: { line: 953, text: "Missing required option --name" },
  missingCommand: { line: 957, text: "Missing required option --command" },
  onlyWithoutTask: {
    line: 967,
    text:
      "'--name, --command, --env, --appc_image, --docker_image, --volumes' can only be set when both '--task' " +
      "and '--task_group' are not set",
  },
  networksWithTask: { line: 974, text: "'--networks' can only be set when '--task' is not set" },
  twoImages: { line: 983, text: "Flags '--docker-image' and '--appc-image' are both set" },
  badMaster: (master: string) => ({
    line: 1085,
    text: `Failed to create a master detector: Failed to parse '${master}'`,
  }),
  badResources: (resources: string, name: string, value: string) => ({
    line: 1165,
    text: `Failed to parse resources '${resources}': Bad type for resource ${name} value ${value} type TEXT`,
  }),
  badContainerizer: (containerizer: string) => ({
    line: 1213,
    text: `Unsupported containerizer: ${containerizer}`,
  }),
  exit: (text: string) => `EXIT with status 1: ${text}`,

  // while mesos-execute runs
  loopback: [
    "",
    "*".repeat(50),
    "Scheduler driver bound to loopback interface! Cannot communicate with remote master(s). " +
      "You might want to set 'LIBPROCESS_IP' environment variable to use a routable IP address.",
    "*".repeat(50),
  ].join("\n"),
  version: "Version: 1.12.0",
  authenticatee: "Using default 'basic' HTTP authenticatee",
  masterDetected: (master: string) => `New master detected at master@${master}`,
  subscribed: (framework: string) => `Subscribed with ID ${framework}`,
  submitted: (name: string, agent: string) => `Submitted task '${name}' to agent '${agent}'`,
  update: (state: string, id: string) => `Received status update ${state} for task '${id}'`,

  endOfFile: "End-Of-File received from master. The master closed the event stream",
  brokenStream: "Failed to decode the stream of events: Pipe::Reader failure: failed to decode body",
  redetecting: "Re-detecting master",
  errorEvent: (text: string) => `Received an ERROR event: ${text}`,
  frameworkRemoved: "Framework has been removed",
  failedOver: "Framework failed over",
  otherPrincipal: "Changing framework's principal is not allowed.",
  noSuchFramework: "Framework cannot be found",
  notSubscribed: "Framework is not subscribed",
  noStream: "All non-subscribe calls should include the 'Mesos-Stream-Id' header",
  needlessStream: "Subscribe calls should not include the 'Mesos-Stream-Id' header",
  otherStream: (stream: string, framework: string) =>
    `The stream ID '${stream}' included in this request didn't match the stream ID currently associated with framework ID ${framework}`,
  incompleteSchedulerCall: (field: string) =>
    `Failed to validate scheduler::Call: Expecting '${field}' to be present`,

  // in status updates
  removed: (framework: string) => `Framework ${framework} removed`,
  agentSilent: "health check timed out",
  killedEarly: "Killed before delivery to the executor", // read in the source
  taskUnknown: "Reconciliation: task unknown to the agent", // read in the source
  agentGone: "Agent has been marked gone", // read in the source
  agentUnregistered: (agent: string) => `Agent ${agent} removed: the agent unregistered`, // read in the source
  agentDisconnected: (agent: string) => `Agent ${agent} disconnected`, // read in the source
  invalidOffer: (offer: string) => `Task launched with invalid offers: Offer ${offer} is no longer valid`, // read in the source
  tooLittle: (task: string) => `Task ${task} uses more resources than it was offered`, // our own words
  // for lack of permission, read in the source
  unauthorizedAgent: (resources: string, principal: string | undefined) =>
    `Not authorized to register agent providing resources '${resources}' ` +
    (principal === undefined ? "without a principal" : `with principal '${principal}'`),
  unauthorizedFramework: (framework: string | undefined, role: string) =>
    `Not authorized to register framework ${framework ?? ""} with roles { ${role} }`,
  unauthorizedTask: (task: string, framework: string, user: string) =>
    `Not authorized to launch task ${task} of framework ${framework} under user '${user}'`,
  unauthorizedOnAgent: (task: string, framework: string) =>
    `Framework ${framework} is not authorized to launch task ${task}`,
  // With version 2 of control groups: read in the source of m3scluster/clusterd 0.7.1. A real kernel would show counts.
  limitBelowRequest: "The memory limit must be greater than or equal to the memory request",
  memoryExceeded: "Memory limit exceeded: \nMEMORY STATISTICS post-OOM: \nanon: 0\nfile: 0\nkernel: 0\n",
  memoryViolation: (limitMiB: number) =>
    `resource limit violation: [{"name":"mem","scalar":{"value":${limitMiB.toFixed(1)}},"type":"SCALAR"}]`,
  exitedWith: (code: number) => `Command exited with status ${code}`,
  terminatedBy: (signal: string) => `Command terminated with signal ${signal}`,
  invalidId: (id: string) => `'${id}' contains invalid characters`,
  noResources: "Task uses no resources",
  negativeGrace: "Task's 'kill_policy.grace_period' must be non-negative",
  launchFailed: (why: string) => `Failed to launch container: ${why}`,
  imageMissing: (image: string) =>
    `Failed to find archive for image '${image}' at '/srv/images/${image}.tar'`,
  unknownNetwork: (network: string) => `Unknown CNI network '${network}'`,
  noExecutable: "No executable is found",
  noCommand: "Command is not specified",
  tooManyPulls: "Unexpected HTTP response '429 Too Many Requests' when trying to get the manifest", // reported by users
  notInRegistry: "Unexpected HTTP response '404 Not Found' when trying to get the manifest", // reported by users
  // seen when images that share a layer were pulled at the same time on one agent
  layerBroughtMeanwhile: (layer: string) =>
    `Failed to remove '/var/lib/mesos/store/docker/staging/pull/sha256:${layer}-archive' after extraction: ` +
    "No such file or directory",
  // HTTP answers of masters and agents; read in the source unless marked as recorded
  unknownFramework: "No framework found with specified ID", // recorded
  noFrameworkId: "Missing 'frameworkId' query parameter in the request body",
  noLeader: "No leader elected",
  methodNotAllowed: (allowed: string, method: string) =>
    `405 Method Not Allowed. Expecting one of { '${allowed}' }, but received '${method}'.`,
  noContentType: "Expecting 'Content-Type' to be present",
  badContentType: "Expecting 'Content-Type' of application/json or application/x-protobuf",
  badCall: (why: string) => `Failed to parse body into JSON: ${why}`,
  incompleteCall: (field: string) => `Failed to validate master::Call: Expecting '${field}' to be present`,
  unknownAgent: (agent: string) => `Agent '${agent}' not found`,
  unregisteredAgent: "Unknown agent",
  notDeactivated: "Agent is not deactivated",
  stillDraining: "Agent is still in the DRAINING state",
  agentRemovedMeanwhile: "Agent removed while processing the call",
  noPath: "Expecting 'path=value' in query.\n",
  isDirectory: "Cannot read a directory.\n",
  badNumber: (name: string, value: string) =>
    `Failed to parse ${name}: Failed to convert '${value}' to number.\n`,

  // our own words
  plannedFault: "a fault planned for this rehearsal",
} as const;
