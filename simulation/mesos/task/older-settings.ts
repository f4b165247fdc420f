/** Formats 1 to 6 had a variable for each setting of a container. The simulators still run such clusters, for the migration. */
import type { ContainerStart } from "../../../lib/contracts/container-spec";

type Variables = Readonly<Record<string, string | undefined>>;

const PREFIX = "CDKTF_MESOS_";

export const OLDER_PROTECTION = `${PREFIX}PROTECTED`;

/** Those that make no difference to a simulated image. */
const WITHOUT_EFFECT =
  /^(GUARDS_VOLUMES|UNKEPT_VOLUMES|HEALTH_CHECK|INIT|SECCOMP|ADDED_CAPABILITIES|OWN_NETWORK|CONTAINER_NAME|NUMBERED_FROM)$/;

export function isOlderSetting(name: string): boolean {
  return name.startsWith(PREFIX);
}

/** The parts of a spec that the simulators themselves read. */
export function olderStart(variables: Variables): ContainerStart | undefined {
  const user = variables[`${PREFIX}USER`];
  if (user === undefined) return undefined;
  return {
    ...(user !== "" && { user }),
    ...(OLDER_PROTECTION in variables && { isProtected: true }),
    ...(variables[`${PREFIX}HEALTH_CHECK`] === "watch" && { healthCheck: "watch" }),
  };
}

/** Whether the agent's scripts would change how a task of a simulated image starts. */
export function hasOlderSettings(variables: Variables): boolean {
  return Object.entries(variables).some(
    ([name, value]) =>
      isOlderSetting(name) && value !== "" && !WITHOUT_EFFECT.test(name.slice(PREFIX.length)),
  );
}
