/** Compares what the plans of a deploy have said with what has happened. It has no rules about what a deploy does. */
import { imageOf } from "../../../../machines/runtime/model/definition";
import { startIn } from "../../../../lib/contracts/container-spec";
import { IMAGE_VOLUMES_PATH } from "../../../../lib/contracts/definition-format";
import type { Summary } from "../../../../cli/deploy/summary";
import type { ServiceItem } from "../../../../cli/deploy/summary/summary";
import type { Task } from "../../../launcher/simulation/mesos/task";
import { PASSWORD, type Step } from "./play";

/** The possible outcomes for the tasks of a service. */
export type Fate = "start" | "restart" | "scale" | "stop" | "nothing";

/** The fates that make each action true. */
const TRUE_IF: Readonly<Record<ServiceItem["action"], readonly Fate[]>> = {
  create: ["nothing"],
  start: ["start"],
  restart: ["restart"],
  "may-restart": ["restart", "scale", "nothing"],
  scale: ["scale"],
  check: ["nothing"],
  stop: ["stop"],
  forget: ["nothing"],
};

/** The plans of all stacks as one. */
interface Claims extends Pick<Summary, "services" | "jobs" | "access" | "data"> {
  /** Whether the masters have answered, so that it must name old and new values. */
  readonly isFull: boolean;
}

/** The false claims and the omissions in all plans of a step. */
export function falseClaims(step: Step): string[] {
  return Object.entries(step.plans).flatMap(([command, plans]) => {
    if (plans === undefined) return [];
    const claims: Claims = {
      // A task that moves is in two plans. The stack that it leaves has no effect on it.
      services: plans
        .flatMap(({ services }) => services)
        .sort((a, b) => Number(a.action === "forget") - Number(b.action === "forget")),
      jobs: plans.flatMap(({ jobs }) => jobs),
      access: plans.flatMap(({ access }) => access),
      data: plans.flatMap(({ data }) => data),
      isFull: command !== "unanswered",
    };
    const shown = new RegExp(`covert|${PASSWORD}|${btoa(PASSWORD)}`).exec(JSON.stringify(plans));
    const rules = step.hasSucceeded ? [services, jobs, protections, volumes] : [afterFailure];
    const faults = [
      ...rules.flatMap((rule) => [...rule(step, claims)]),
      ...(shown ? [`secret: it shows ${shown[0]}`] : []),
    ];
    return faults.map(
      (fault) => `seed ${step.seed}, after ${step.edits.join(" and ")}, in ${command}: ${fault}`,
    );
  });
}

export function serviceNames({ before, after }: Step): string[] {
  return [...new Set([...before.tasks, ...after.tasks].map(({ id }) => id.service))];
}

function tasksOf({ before, after }: Step, name: string): [before: Task[], after: Task[]] {
  const own = ({ id }: Task) => id.service === name;
  return [before.tasks.filter(own), after.tasks.filter(own)];
}

export function fateOf(step: Step, name: string): Fate {
  const [old, now] = tasksOf(step, name);
  if (old.length === 0 || now.length === 0)
    return old.length > 0 ? "stop" : now.length > 0 ? "start" : "nothing";
  if (old.some((task) => !now.includes(task) && task.id.number <= now.length)) return "restart";
  return old.length === now.length ? "nothing" : "scale";
}

/** Whether there was a time without a task of a service, under its old name or its new one. */
export function wasDown(step: Step, name: string): boolean {
  const former = step.renamed.get(name) ?? name;
  return tasksOf(step, former)[0].length > 0 && step.events.returns.get(name)?.has(former) === false;
}

function* services(step: Step, claims: Claims): Generator<string> {
  for (const name of new Set([...serviceNames(step), ...claims.services.map((item) => item.name)])) {
    const item = claims.services.find((one) => one.name === name);
    const said = `${name} is ${item ? `"${item.action}: ${item.detail}"` : "not listed"}`;
    const [fate, isDown, [old, now]] = [fateOf(step, name), wasDown(step, name), tasksOf(step, name)];
    // It was stopped by hand, or has never started: then it can only start, or be removed.
    if (old.length === 0 && (step.before.protections.has(name) || !claims.isFull) && item !== undefined) {
      const isRemoved = !step.after.protections.has(name);
      if (isRemoved ? item.action !== "stop" : (fate === "start") !== item.action.endsWith("start"))
        if (claims.isFull) yield `action: ${said}, but its fate is ${fate}`;
      continue;
    }
    if (!TRUE_IF[item?.action ?? "check"].includes(fate)) yield `action: ${said}, but its fate is ${fate}`;
    if (isDown && item?.hasDowntime !== true) yield `downtime: ${said}, but it was down`;
    if (!isDown && item?.hasDowntime && item.action === "restart")
      yield `downtime: ${said}, but it stayed up`;
    const isLost = claims.data.some((one) => one.name === name && one.action === "may-lose");
    const loses = old.some(
      (task) => !now.includes(task) && task.volumes.length === 0 && /^redis/.test(`${imageOf(task.info)}`),
    );
    if (claims.isFull && (loses ? !isLost : isLost && item?.action !== "may-restart"))
      yield `data: ${name} has ${loses ? "lost" : "kept"} the data in its containers`;
    if (!claims.isFull || old[0] === undefined || now[0] === undefined) continue;
    const words = [
      ...changed(facts(old[0]), facts(now[0])),
      ...(old.length === now.length ? [] : [`from ${old.length} to ${now.length} replica`]),
      ...(step.rolledBack.has(name) && imageOf(old[0].info) !== imageOf(now[0].info) ? ["rollback"] : []),
    ];
    for (const word of words) if (!item?.detail.includes(word)) yield `detail: ${said}, which lacks ${word}`;
  }
}

/** The values that a plan must name if they come or go. An old variable may have been a secret, so only the new one must be named. */
function facts({ info }: Task): { all: string[]; level?: string } {
  const variables = info.command.environment?.variables ?? [];
  // With the folder for its image's VOLUME, the agent makes all mounts instead of Mesos.
  const ofAgent =
    startIn(Object.fromEntries(variables.map(({ name, value }) => [name, value])))?.volumes ?? [];
  const ofMesos = (info.container.volumes ?? []).map((one) => ({
    folder: one.host_path,
    path: one.container_path,
  }));
  const mounts = [...ofMesos, ...ofAgent]
    .filter(({ path }) => path !== IMAGE_VOLUMES_PATH)
    .map(({ folder, path }) => `${folder?.split("/").at(-2)} at ${path}`);
  const level = variables.find(({ name }) => name === "LEVEL")?.value;
  return { all: [`${imageOf(info)}`, ...mounts], level };
}

function changed(old: ReturnType<typeof facts>, now: ReturnType<typeof facts>): string[] {
  const others = [...old.all, ...now.all].filter((one) => old.all.includes(one) !== now.all.includes(one));
  return old.level === now.level ? others : [...others, `to "${now.level}"`];
}

function* jobs({ before, after, events, rolledBack }: Step, claims: Claims): Generator<string> {
  const names = [...before.jobs.keys(), ...after.jobs.keys(), ...claims.jobs.map(({ name }) => name)];
  for (const name of new Set(names)) {
    const items = claims.jobs.filter((one) => one.name === name);
    const said = `${name} is ${items.map(({ action, detail }) => `"${action}: ${detail}"`).join(" and ") || "not listed"}`;
    const says = (action: string) => items.some((one) => one.action === action);
    const [old, now] = [before.jobs.get(name), after.jobs.get(name)];
    if (says("run") !== events.runs.has(name))
      yield `job: ${said}, but it has ${says("run") ? "not " : ""}run`;
    if (!claims.isFull) continue;
    if (old !== undefined && says("remove") !== (now === undefined))
      yield `job: ${said}, but its image is ${now} afterwards`;
    if (!says("run") && says("add") !== (old === undefined && now !== undefined))
      yield `job: ${said}, but its image was ${old}`;
    if (old === undefined || now === undefined || old === now) continue;
    for (const word of [`from ${old} to ${now}`, ...(rolledBack.has(name) ? ["rollback"] : [])])
      if (!said.includes(word)) yield `detail: ${said}, which lacks ${word}`;
  }
}

function* protections({ before, after }: Step, claims: Claims): Generator<string> {
  for (const [name, old] of before.protections) {
    const now = after.protections.get(name) ?? old;
    const detail = claims.access.find((one) => one.name === name)?.detail ?? "";
    const said = /protection from \w+ to \w+/.exec(detail)?.[0];
    const truth = old === now ? undefined : `protection from ${old} to ${now}`;
    if (said !== truth && (claims.isFull || said !== undefined))
      yield `protection: ${name} has "${said}", not "${truth}"`;
  }
}

function* volumes({ before, after }: Step, { data }: Claims): Generator<string> {
  for (const name of before.folders) {
    const isAnnounced = data.some((one) => one.name === name && one.action === "delete");
    if (isAnnounced === after.folders.has(name))
      yield `data: the volume ${name} is ${isAnnounced ? "kept" : "deleted"}`;
  }
}

/** A failed deploy does only a part of its plan, but it must do nothing else. */
function* afterFailure(step: Step, claims: Claims): Generator<string> {
  for (const name of serviceNames(step)) {
    const action = claims.services.find((one) => one.name === name)?.action ?? "check";
    if (TRUE_IF[action].join() === "nothing" && fateOf(step, name) !== "nothing")
      yield `action: ${name} was to keep running, but its fate is ${fateOf(step, name)}`;
  }
  for (const name of step.before.folders)
    if (
      !step.after.folders.has(name) &&
      !claims.data.some((one) => one.name === name && one.action === "delete")
    )
      yield `data: the volume ${name} is deleted`;
}
