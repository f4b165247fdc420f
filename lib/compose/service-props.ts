import type { ImageVolumeRules } from "../contracts/container-spec";
import { CONTAINER, SPEC } from "../task/properties/task-rules";
import { TRAITS } from "../task/definition/render-spec";
import { TaskFile } from "../task/properties/task-file";
import type { TaskVolume } from "../task/properties/task-volume";
import { storeMount, storeRules } from "../workloads/image-volumes/store";
import type { IVolume } from "../task/volumes/volume";
import { withDockerLifecycle } from "./lifecycle";
import { ComposeMount, type ComposeServiceOptions } from "./planning/compose-service-options";
import type { PlannedFile } from "./planning/contents";
import type { PlannedService } from "./planning/plan";
import { mostReplicasOf, replicasOf } from "./planning/resources";
import { defined, type Properties } from "./planning/service";
import { taskRoutes } from "./proxies/task-routes";
import type { SecretFiles } from "./secret-files";

/** Options that the plan has used, and that no task gets as they are. */
const PLANNED: readonly (keyof ComposeServiceOptions)[] = [
  ...(["skip", "ignoreKeys", "job", "mounts", "plainVariables", "restartWhenUnhealthy"] as const),
  ...(["allowConcurrentWriters", "command", "args", "links", "ulimits"] as const),
  "keepImageVolumes",
];

/**
 * The properties of a service's task or job, apart from its name and its cluster: those from the file, with the user's over them.
 *
 * @param volume that of the application, if it has one
 */
export function serviceProps(
  planned: PlannedService,
  secretFiles: SecretFiles,
  volume: IVolume | undefined,
): Properties {
  const { service, properties, mounts } = planned;
  const { options } = service;
  const secrets = [...planned.secrets].map(([name, value]) => [
    name,
    secretFiles.add(planned, name, Buffer.from(value)),
  ]);
  const files = [
    ...mounts
      .filter(({ kind }) => kind === ComposeMount.FILES)
      .map(({ path, source, isSecret }) => [path, TaskFile._fromMount(source, isSecret)]),
    ...planned.files.map((file) => [file.path, taskFile(file, planned, secretFiles)]),
  ];
  const routes = taskRoutes(planned.routes, (name, value) => secretFiles.add(planned, name, value));
  const given = Object.entries(defined(options)).filter(
    ([name]) => !PLANNED.includes(name as keyof ComposeServiceOptions),
  );
  const all = defined({
    [SPEC]: { secretsHash: secretFiles.hashOf(service) },
    ...properties,
    routes,
    // The application has planned that.
    keepImageVolumes: false,
    ...Object.fromEntries(given),
    environment: { ...properties.environment, ...options.environment },
    [CONTAINER]: { ...properties[CONTAINER], imageVolumes: imageRules(planned) },
    secrets: { ...Object.fromEntries(secrets), ...options.secrets },
    files: { ...Object.fromEntries(files), ...options.files },
    volumes: [...(volume === undefined ? [] : taskVolumes(planned, volume)), ...(options.volumes ?? [])],
  });
  return withDockerLifecycle(planned, all);
}

function taskFile(
  { path, content, options }: PlannedFile,
  planned: PlannedService,
  secretFiles: SecretFiles,
): TaskFile {
  if ("secret" in content)
    return TaskFile.fromSecret(secretFiles.add(planned, path, content.secret), options);
  return "text" in content
    ? TaskFile.fromText(content.text, options)
    : TaskFile.fromPath(content.source, options);
}

function taskVolumes(
  { service, mounts, imageVolumes: store }: PlannedService,
  volume: IVolume,
): TaskVolume[] {
  const {
    allowConcurrentWriters = replicasOf(service) > 1 ||
      service.keys.deploy?.update_config?.order === "start-first",
  } = service.options;
  const own = mounts
    .filter(({ kind }) => kind === ComposeMount.VOLUME)
    .map(({ path, source, isReadOnly, traits }) => ({
      ...(traits && { [TRAITS]: traits }),
      volume,
      path,
      subPath: source,
      readOnly: isReadOnly,
      allowConcurrentWriters,
    }));
  return store ? [...own, storeMount(volume, store.folder, mostReplicasOf(service))] : own;
}

function imageRules({
  service,
  properties,
  imageVolumes: store,
  disposable,
}: PlannedService): ImageVolumeRules {
  const { keepImageVolumes, readOnlyRoot = properties.readOnlyRoot } = service.options;
  const isGuarded = keepImageVolumes !== false && !readOnlyRoot;
  return storeRules(store?.unkept ?? ((isGuarded && disposable) || []), isGuarded, store?.undeclared);
}
