/** Compares the tasks of an old cluster with those of the new program. */
import {
  ARGS_VARIABLE,
  COMPLETE_VARIABLE,
  LABELS,
  USER_VARIABLE,
  VALUES_MARK,
  VARIABLE_PREFIX,
} from "../../lib/contracts/definition-format";
import { RESTART_LABEL } from "../../lib/contracts/lifecycle-format";
import { isFolderImage } from "../../lib/contracts/pin-format";
import { UNKNOWN } from "../deploy/summary/definitions";
import { graceIn, imageIn, labelIn, memoryIn, variableIn, variablesIn } from "./definitions";
import type { StoredTask } from "./facts";
import { type DeclaredTask, sha256 } from "./program";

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
  ({ old, now }) =>
    old.policy.mode !== "enforce" &&
    now.amendment.policy?.mode === "enforce" &&
    "accept only the connections that links or Compose networks declare. The migration has found no others, but it cannot see " +
      "rare ones. To be sure, first give the cluster 'protection: Protection.REPORT'",
  ({ old, now }) => !old.hasFixedAddress && now.amendment.address !== undefined && "get fixed addresses",
  ({ old, now }) =>
    memoryIn(old.definition) !== memoryIn(now.definition) &&
    `reserve ${memoryIn(now.definition)} MiB instead of ${memoryIn(old.definition)}`,
  ({ old, now }) =>
    graceIn(old.definition) !== graceIn(now.definition) &&
    `get ${graceIn(now.definition)} seconds to stop instead of ${graceIn(old.definition)}`,
  ({ old, now }) =>
    variableIn(old.definition, ARGS_VARIABLE) === undefined &&
    variableIn(now.definition, ARGS_VARIABLE) !== undefined &&
    isUsersOwn(now) &&
    "get their 'args' as in Docker: if the image has no entrypoint, they must be the whole command",
  ({ old, now }) =>
    [labelIn(old.definition, LABELS.user), variableIn(now.definition, USER_VARIABLE)].every(
      (one) => one === undefined,
    ) && "run as the user that their image names, and no longer as root. To keep root, set 'user: \"root\"'",
  (pair) =>
    wasGuessed(pair) &&
    "follow their Compose file as Docker does: mounts without :ro are writable, local files are uploaded into them, and " +
      "'restart' decides what follows an exit",
  (pair) =>
    lackedDockerRules(pair) &&
    "start, restart and update as in Docker, and get its seccomp filter. A plain 'depends_on' no longer waits for health",
  ({ old, now }) =>
    old.isJob &&
    !now.isJob &&
    mayComplete(now) &&
    "become services that may complete. To keep a job, set 'job: true'",
  ({ old, now }) =>
    labelIn(old.definition, LABELS.routes) === undefined &&
    now.routes.length > 0 &&
    `get routes that open them to the routers' clients: ${now.routes.join(", ")}`,
  (pair) =>
    !pair.now.amendment.policy?.isInternal &&
    changedVariables(pair).length > 0 &&
    `get other values in ${changedVariables(pair).join(", ")}`,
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
  return variableIn(definition, COMPLETE_VARIABLE) !== undefined;
}

/** Whether a job or a one-time step has the image, the words and the values with which it has run. */
export function doesTheSame(pair: Pair): boolean {
  const { old, now } = pair;
  const image = imageIn(now.definition);
  const words = ({ command }: StoredTask["definition"]) =>
    [command?.value ?? [], command?.arguments ?? []].flat();
  const [before, after] = [words(old.definition), words(now.definition)];
  // Words that are known only to Terraform or are secret stand for any others.
  const isHidden = after.some((word) => word === UNKNOWN || word.includes(`$(${VARIABLE_PREFIX}`));
  const hasSameWords = isHidden || before.every((word) => after.includes(word));
  const hasSameImage = [UNKNOWN, old.pin?.tag, imageIn(old.definition)].includes(image);
  return hasSameImage && hasSameWords && changedVariables(pair).length === 0;
}

/** The names of the user's variables and secrets that have another value now. */
function changedVariables({ old, now }: Pair): string[] {
  return variablesIn(old.definition).flatMap(({ name, value, secret }) => {
    const before =
      secret?.type === "VALUE" ? secret.value.data : value === undefined ? undefined : sha256(value);
    const after = now.values.get(name);
    return name.startsWith(VARIABLE_PREFIX) || !before || !after || before === after ? [] : name;
  });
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
  const isMarked = (definition: StoredTask["definition"]) =>
    labelIn(definition, LABELS.secrets)?.includes(VALUES_MARK);
  const hasTraits = (definition: StoredTask["definition"]) =>
    definition.container?.volumes?.some((one) => one.is_bind);
  return (
    isOfCompose(now) && [isMarked, hasTraits].some((sign) => sign(now.definition) && !sign(old.definition))
  );
}

/** Version 11 of the defaults brought this label. */
function lackedDockerRules({ old, now }: Pair): boolean {
  const [before, after] = [old, now].map(({ definition }) => labelIn(definition, RESTART_LABEL));
  return isOfCompose(now) && before === undefined && after !== undefined;
}
