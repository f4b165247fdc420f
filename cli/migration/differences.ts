/** Compares the tasks of an old cluster with those of the new program. */
import { provisionersIn } from "../../client/stacks/template";
import type { ContainerSpec } from "../../lib/contracts/container-spec";
import { LABELS, ARGUMENT_PREFIX } from "../../lib/contracts/definition-format";
import { sha256 } from "../../lib/contracts/hash";
import { RESTART_LABEL } from "../../machines/protocol/lifecycle-format";
import { isFolderImage } from "../../machines/protocol/pin-format";
import { shortHash } from "../../lib/contracts/short-hash";
import { resourcesOf, UNKNOWN } from "../deploy/summary/changes";
import {
  graceIn,
  imageIn,
  labelIn,
  memoryIn,
  SETTING_PREFIX,
  settingIn,
  variablesIn,
  OLD_LABELS,
  VALUES_MARK,
} from "./definitions";
import type { OldCluster, StoredTask } from "./facts";
import type { DeclaredTask } from "./program";

/** A task before and after the migration. */
export interface Pair {
  readonly old: StoredTask;
  readonly now: DeclaredTask;
}

/** A change of behaviour, with the tasks that it applies to. */
export interface Difference {
  readonly text: string;
  readonly names: readonly string[];
}

/** A database keeps the value with which it first started. */
const LOGIN = /PASS|SECRET|TOKEN|KEY|SALT|USER|DATABASE|_DB$/i;

/** Each gives the text of a difference, if that applies to a task. */
const RULES: readonly ((pair: Pair) => string | false)[] = [
  (pair) =>
    otherImage(pair) !== undefined &&
    `the image ${otherImage(pair)} instead of ${imageIn(pair.old.definition)}`,
  (pair) => (isUsersOwn(pair.now) || isOfCompose(pair.now)) && hasOtherCommand(pair) && "another command",
  ({ old, now }) =>
    old.policy.mode !== "enforce" &&
    now.amendment.policy?.mode === "enforce" &&
    "protection, which blocks connections that no link or Compose network declares. The migration looks for others, but cannot see " +
      "rare ones. To be sure, first set the cluster's 'protection' to REPORT",
  ({ now }) =>
    now.amendment.policy?.isOffline === true &&
    "no connections out of the cluster and no open ports, because all Compose networks of the service are 'internal'",
  ({ now }) =>
    (specOf(now).cpuLimit ?? specOf(now).processLimit) !== undefined &&
    "the Compose file's limits on CPUs and processes",
  ({ old, now }) => !old.hasFixedAddress && now.amendment.address !== undefined && "a fixed address",
  ({ old, now }) =>
    memoryIn(old.definition) !== memoryIn(now.definition) &&
    `${memoryIn(now.definition)} MiB of memory instead of ${memoryIn(old.definition)}`,
  ({ old, now }) =>
    graceIn(old.definition) !== graceIn(now.definition) &&
    `${graceIn(now.definition)} seconds to stop instead of ${graceIn(old.definition)}`,
  ({ old, now }) =>
    settingIn(old.definition, "ARGS") === undefined &&
    specOf(now).argumentCount !== undefined &&
    isUsersOwn(now) &&
    "'args' as in Docker: if the image has no entrypoint, they must be the whole command",
  ({ old, now }) =>
    [labelIn(old.definition, LABELS.user), specOf(now).user].every((one) => one === undefined) &&
    "the user that the image names instead of root. To keep root, set 'user: \"root\"'",
  (pair) =>
    wasGuessed(pair) &&
    "the Compose file is read as Docker reads it: mounts without :ro are writable, local files are uploaded into them, and " +
      "'restart' decides what follows an exit",
  (pair) =>
    lackedDockerRules(pair) &&
    "starts, restarts and updates as in Docker, with its seccomp filter. A plain 'depends_on' no longer waits for health",
  ({ now }) =>
    isUsersOwn(now) &&
    specOf(now).seccomp !== undefined &&
    "a seccomp filter, as in Docker. To run without it, set 'seccomp: false'",
  ({ old, now }) =>
    old.isJob &&
    !now.isJob &&
    mayComplete(now) &&
    "a service that may complete instead of a job. To keep a job, set 'job: true'",
  ({ old, now }) =>
    labelIn(old.definition, LABELS.routes) === undefined &&
    now.routes.length > 0 &&
    `new routes, open to the routers' clients: ${now.routes.join(", ")}`,
  (pair) =>
    !pair.now.amendment.policy?.isInternal &&
    changedVariables(pair).length > 0 &&
    `other values in ${changedVariables(pair).join(", ")}`,
];

/** The changes of behaviour that apply to some of these tasks. */
export function differences(pairs: readonly Pair[]): Difference[] {
  const found = new Map<string, string[]>();
  for (const rule of RULES)
    for (const pair of pairs) {
      const text = rule(pair);
      if (text) found.set(text, [...(found.get(text) ?? []), pair.now.name]);
    }
  return [...found].map(([text, names]) => ({ text, names }));
}

/** The reasons why an unchanged Compose file would now mean something harmful. */
export function misreadings(pair: Pair): string[] {
  const { old, now } = pair;
  const logins = wasGuessed(pair) ? changedVariables(pair).filter((name) => LOGIN.test(name)) : [];
  const [was, is] = [imageIn(old.definition), imageIn(now.definition)];
  const isPulledNow = lackedDockerRules(pair) && isFolderImage(was) && is !== UNKNOWN && !isFolderImage(is);
  return [
    ...logins.map(
      (name) =>
        `${now.name} would get another value in ${name}, because its Compose file is now read as Compose reads it; ` +
        "write the value that the task has now into your last Compose file, in quotes",
    ),
    ...(isPulledNow
      ? [
          `${now.name} would pull ${is} instead of building its image; write 'pull_policy: build' in the Compose file`,
        ]
      : []),
  ];
}

/** Whether a task may exit with 0 for good. */
export function mayComplete({ definition }: DeclaredTask): boolean {
  return definition.container_spec?.mayComplete !== undefined;
}

/** Whether a job or a one-off task has all with which it has run. In doubt it has not, and runs again. */
export function doesTheSame(pair: Pair): boolean {
  const { old, now } = pair;
  const hasSame = (of: (definition: StoredTask["definition"]) => unknown) =>
    of(old.definition) === of(now.definition);
  const names = (definition: StoredTask["definition"]) =>
    variablesIn(definition).flatMap(({ name }) => (isOurs(name) ? [] : name));
  const isKnown = imageIn(pair.now.definition) !== UNKNOWN || pair.now.build !== undefined;
  return (
    hasSame((definition) => JSON.stringify(names(definition).sort())) &&
    hasSame((definition) => filesIn(definition, now.name)) &&
    labelIn(old.definition, OLD_LABELS.uploads) === now.spec.uploads &&
    (labelIn(old.definition, LABELS.secrets)?.split(VALUES_MARK)[0] ?? "") ===
      (now.spec.secretsVersion ?? "") &&
    isKnown &&
    !otherImage(pair) &&
    !hasOtherCommand(pair) &&
    changedVariables(pair).length === 0
  );
}

/** The hash of a task's files. Release 0.5.0 and earlier ones wrote the whole SHA-256. */
function filesIn(definition: StoredTask["definition"], name: string): string | undefined {
  const hash = definition.container_spec?.archive ?? settingIn(definition, "FILES");
  return hash?.length === 64 ? shortHash(hash, name) : hash;
}

/** The new image, if it is known to be another one. That of a folder may be in a registry whose address only Terraform knows. */
function otherImage({ old, now }: Pair): string | undefined {
  const [was, is] = [imageIn(old.definition), imageIn(now.definition)];
  if (now.build !== undefined) return was.endsWith(`/${now.build}`) ? undefined : now.build;
  return [UNKNOWN, old.pin?.tag, was].includes(is) ? undefined : is;
}

/** The defaults have moved tokens between the program and its arguments, and into secrets. */
function hasOtherCommand({ old, now }: Pair): boolean {
  const [before = [], after = []] = [old, now].map(({ definition: { command } }) =>
    [command?.value ?? [], command?.arguments ?? []].flat(),
  );
  const isHidden = (token: string) => token === UNKNOWN || token.includes(`$(${ARGUMENT_PREFIX}`);
  const isAdded = after.some((token) => !isHidden(token) && !before.includes(token));
  return isAdded || (!after.some(isHidden) && before.some((token) => !after.includes(token)));
}

/** The names of the user's variables and secrets that have another value now. */
function changedVariables({ old, now }: Pair): string[] {
  return variablesIn(old.definition).flatMap(({ name, value, secret }) => {
    const before =
      secret?.type === "VALUE" ? secret.value.data : value === undefined ? undefined : sha256(value);
    const after = now.values.get(name);
    return isOurs(name) || !before || !after || before === after ? [] : name;
  });
}

function specOf({ definition }: DeclaredTask): ContainerSpec {
  return definition.container_spec ?? {};
}

/** Whether a variable is a setting of an old definition, or a secret argument. */
function isOurs(name: string): boolean {
  return name.startsWith(SETTING_PREFIX) || name.startsWith(ARGUMENT_PREFIX);
}

/** Whether the user has declared it, and no construct of ours. */
function isUsersOwn({ amendment: { policy } }: DeclaredTask): boolean {
  return policy?.origin === undefined && !policy?.isInternal;
}

function isOfCompose({ amendment }: DeclaredTask): boolean {
  return amendment.policy?.origin?.composeName !== undefined;
}

/** Before version 10 of the defaults, an application guessed from names. Since then, a hash of its values marks each service. */
function wasGuessed({ old, now }: Pair): boolean {
  const wasMarked = labelIn(old.definition, LABELS.secrets)?.includes(VALUES_MARK);
  const [hadBinds, hasBinds] = [old, now].map(({ definition }) =>
    definition.container?.volumes?.some((one) => one.is_bind),
  );
  return (
    isOfCompose(now) &&
    ((now.spec.secretsHash !== undefined && !wasMarked) || (hasBinds === true && !hadBinds))
  );
}

/** Version 11 of the defaults brought this label. */
function lackedDockerRules({ old, now }: Pair): boolean {
  const [before, after] = [old, now].map(({ definition }) => labelIn(definition, RESTART_LABEL));
  return isOfCompose(now) && before === undefined && after !== undefined;
}

/** Whether the migration turns TLS on, which is now the default on AWS. */
export function getsTls({ name, renewal, facts, stacks }: OldCluster): boolean {
  const joins = stacks
    .flatMap(({ template }) => resourcesOf(template))
    .flatMap((one) => (one.cluster === name ? provisionersIn(one.block, "file") : []))
    .filter(({ destination }) => String(destination).endsWith("/join.env"));
  const hasKey = joins.some(({ content }) => String(content).includes("TLS_AUTHORITY_KEY="));
  return renewal === "machines" && !facts.hasTls && hasKey;
}

/** A refusal if some machines cannot follow. They keep their package of Mesos, so they would not join again. */
export function tlsRefusals(cluster: OldCluster): string[] {
  const hosts = cluster.facts.builtWithoutTls;
  if (hosts.length === 0 || !getsTls(cluster)) return [];
  return [
    `the Mesos on ${hosts.join(", ")} was built without TLS, which the cluster would get; set 'tls' to false`,
  ];
}
