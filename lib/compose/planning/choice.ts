/** Chooses the services and keys that are to run, and reports the keys that are not carried out. */
import type { ComposeServiceOptions } from "./compose-service-options";
import { FILE } from "../reading/file-keys";
import type { Finding, Findings } from "../reading/findings";
import { anything, type Shape } from "../reading/shapes";
import { find, mapServices, own, partsOf, type Path, type Tree, withMember } from "../reading/tree";

type Options = Readonly<Record<string, ComposeServiceOptions>>;

/** The project without the services and keys that the user leaves out. */
export function chosen(project: Tree, options: Options): Tree {
  return mapServices(project, (service, name) =>
    own(options, name)?.skip ? undefined : leftOut(own(options, name)).reduce(without, service),
  );
}

/** The options that only a task can have. */
const TASK_OPTIONS: readonly (keyof ComposeServiceOptions)[] = [
  ...(["routes", "publishedPorts", "healthCheck", "restartWhenUnhealthy", "replicas"] as const),
  ...([
    "autoscaling",
    "canary",
    "fixedAddress",
    "spread",
    "updateStrategy",
    "rollBackOnChangedData",
  ] as const),
];

/** Makes jobs of the services that are added for the command `run`. So they reserve no capacity, open no port, and `start` skips them. */
export function withJobs(options: Options, added: readonly string[]): Options {
  const jobs = added.map((name) => {
    const kept = Object.entries(own(options, name) ?? {}).filter(
      ([key]) => !TASK_OPTIONS.some((one) => one === key),
    );
    return [name, { ...Object.fromEntries(kept), job: true }] as const;
  });
  return { ...options, ...Object.fromEntries(jobs) };
}

/** Whether a finding is about something that the user leaves out. */
export function isLeftOut({ path: [top, name, ...rest] }: Finding, options: Options): boolean {
  const given = top === "services" ? own(options, String(name)) : undefined;
  return (
    given?.skip === true ||
    leftOut(given).some((segments) => segments.every((segment, index) => rest[index] === segment))
  );
}

function leftOut({ ignoreKeys = [], image }: ComposeServiceOptions = {}): string[][] {
  return [...ignoreKeys, ...(image === undefined ? [] : ["image", "build"])].map((key) => key.split("."));
}

function without(tree: Tree, [key = "", ...rest]: readonly string[]): Tree {
  const member = find(tree, key);
  return member === undefined
    ? tree
    : withMember(tree, key, rest.length === 0 ? undefined : without(member, rest));
}

/** Reports each key that has no effect or is refused, unless it is switched off or empty. */
export function reportFates(tree: Tree, findings: Findings, shape: Shape = FILE, path: Path = []): void {
  for (const [segment, part] of partsOf(tree)) {
    const key = own(shape.keys, String(segment));
    if (`${segment} ${typeof part.value === "string" ? part.value : ""}`.includes("TfToken["))
      findings.add(
        "refused",
        part.at,
        [...path, segment],
        'cdktf would take "TfToken[" for one of its own values; remove it',
      );
    if (key?.level === undefined) {
      reportFates(part, findings, key?.shape ?? shape.each ?? anything, [...path, segment]);
    } else if (typeof part.value === "object" ? partsOf(part).length > 0 : part.value)
      findings.add(key.level, part.at, [...path, segment], key.text);
  }
}
