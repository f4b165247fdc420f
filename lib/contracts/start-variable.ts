import { type ContainerStart, START_VARIABLE } from "./container-spec";
import type { CommandInfo } from "./definition-format";

/** Adds the variable in which a container's spec reaches the agent. */
export function withStartVariable(command: CommandInfo, start: ContainerStart): CommandInfo {
  const own = Object.entries({ [START_VARIABLE]: JSON.stringify(start), ...asSettings(start) });
  const added = own.flatMap(([name, value]) => (value === undefined ? [] : { name, value }));
  const variables = [...(command.environment?.variables ?? []), ...added];
  const rename = (text: string) => text.replace(/^(\$\()?word /, "$1CDKTF_MESOS_WORD_");
  return {
    ...command,
    value: command.value && rename(command.value),
    arguments: command.arguments?.map(rename),
    environment: { variables: variables.map((one) => ({ ...one, name: rename(one.name) })) },
  };
}

/** The same for the agent's scripts, until they read the JSON. */
function asSettings(spec: ContainerStart): Record<string, string | undefined> {
  const { mounts, volumes, data, imageVolumes, identity, extraHosts, ulimits } = spec;
  const limit = (value: number) => (value < 0 ? "unlimited" : value);
  const lines = (list: typeof volumes = []) =>
    list
      .map((one) => [one.isReadOnly ? "RO" : "RW", one.folder, one.subPath, one.path].join("\t"))
      .join("\n") || undefined;
  const steps = mounts?.map((step, index) => {
    if (step.kind === "volume") return `volume\tv${index}\t-\t${step.path}`;
    if (step.kind !== "tmpfs") return [step.kind, step.name, step.owner ?? "-", step.path].join("\t");
    const { mode, sizeMiB, uid, gid, flags = [] } = step;
    const options = Object.entries({ mode, size: sizeMiB && `${sizeMiB}m`, uid, gid });
    const detail = options.flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
    return `tmpfs\t-\t${[...detail, ...flags].join()}\t${step.path}`;
  });
  const parts = data && [
    `archive:${data.archiveBytes}`,
    ...data.files.map(({ name, bytes }) => `${name}:${bytes}`),
  ];
  const settings = {
    USER: spec.user ?? "",
    WORKING_DIRECTORY: spec.workingDirectory,
    ARGS: spec.argumentCount,
    STOP_SIGNAL: spec.stopSignal,
    HEALTH_CHECK: spec.healthCheck,
    MAY_COMPLETE: spec.mayComplete,
    INIT: spec.init,
    OWN_NETWORK: identity && true,
    CONTAINER_NAME: identity?.containerName,
    NUMBERED_FROM: identity?.numberedFrom,
    AWS_ROLE: spec.role,
    EXTRA_HOSTS:
      extraHosts &&
      Object.entries(extraHosts)
        .map(([name, address]) => `${address} ${name}`)
        .join(),
    CPU_LIMIT: spec.cpuLimit,
    PROCESS_LIMIT: spec.processLimit,
    SECCOMP: spec.seccomp,
    READ_ONLY_ROOT: spec.readOnlyRoot,
    ULIMITS:
      ulimits &&
      Object.entries(ulimits)
        .map(([name, { soft, hard }]) => `${name}=${limit(soft)}:${limit(hard)}`)
        .join(" "),
    ADDED_CAPABILITIES: spec.addedCapabilities?.join(" "),
    DROPPED_CAPABILITIES: spec.droppedCapabilities?.join(" "),
    MOUNTS: steps?.join("\n"),
    FILES: data ? [data.mark.slice(1, -2), ...(parts ?? [])].join(" ") : spec.archive,
    KEPT_VOLUME: imageVolumes?.undeclared,
    UNKEPT_VOLUMES: imageVolumes?.unkept?.join("\n"),
    GUARDS_VOLUMES: imageVolumes?.isGuarded,
    VOLUMES: lines(volumes),
    BINDS: lines(volumes?.filter(({ isBind }) => isBind)),
    PROTECTED: spec.isProtected,
    HELD: spec.isHeld,
  };
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [`CDKTF_MESOS_${name}`, value?.toString()]),
  );
}
