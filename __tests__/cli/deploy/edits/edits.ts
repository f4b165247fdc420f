/** The edits that a seed makes to a program. Each returns whether it could be made. */
import { Protection } from "../../../../lib/task/properties/protection-options";
import type { Random } from "../../../launcher/simulation/world/random";
import { type Program, STACKS, type Task } from "./program";

/** Edits one of these tasks, or the program as a whole. */
type Edit = (program: Program, task: Task, random: Random) => boolean;

const MOST_TASKS = 5;

/** A tag like this is that of an image from a folder, which `rollback` can change. The simulated agents run all tags but `missing…`. */
export function folderTag(number: number): string {
  return `${number}`.padStart(16, "a");
}

export function hasFolderImage({ image }: Task): boolean {
  return /:[0-9a-f]{16}$/.test(image);
}

export function isBroken({ image }: Task): boolean {
  return image.includes(":missing");
}

export function newProgram(random: Random): Program {
  const protection = random.pick([Protection.OFF, Protection.ENFORCE]);
  const start = { protection, repair: "", covert: "covert-0", count: 0 };
  const program: Program = { ...start, masters: random.pick([1, 1, 3]), tasks: [], volumes: new Map() };
  for (let left = 3; left > 0; left--) add(program, random);
  return program;
}

function add(program: Program, random: Random): boolean {
  if (program.tasks.length >= MOST_TASKS) return false;
  const key = ++program.count;
  const isJob = random.chance(0.2);
  const task: Task = {
    key,
    id: `Task${key}`,
    name: `task-${key}x`,
    stack: random.pick(STACKS),
    isJob,
    level: "l0",
    image: random.pick([`redis:good-${key}`, `web:good-${key}`, `site:${folderTag(key)}`]),
    replicas: isJob ? 1 : random.pick([1, 1, 2, 3]),
    stopsFirst: random.chance(0.4),
    isChecked: random.chance(0.6),
    hasSecrets: random.chance(0.3),
  };
  program.tasks.push(task);
  if (random.chance(0.3)) EDITS.mount(program, task, random);
  if (random.chance(0.3)) EDITS.follow(program, task, random);
  return true;
}

function newVolume(program: Program, random: Random): string {
  const name = `disk-${++program.count}x`;
  program.volumes.set(name, random.chance(0.5));
  return name;
}

/** Assigns properties, and so makes an edit. */
function set<T extends object>(target: T, values: Partial<T>): boolean {
  Object.assign(target, values);
  return true;
}

function withTag({ image }: Task, tag: string): Partial<Task> {
  return { image: image.replace(/:.*/, `:${tag}`) };
}

export const EDITS = {
  add: (program, _, random) => add(program, random),
  remove: (program, task) =>
    program.tasks.length > 1 && set(program, { tasks: program.tasks.filter((one) => one !== task) }),
  rename: (program, task) => set(task, { name: `task-${++program.count}x` }),
  "construct id": (program, task) => set(task, { id: `Task${++program.count}` }),
  move: (_, task) => set(task, { stack: task.stack === "base" ? "apps" : "base" }),
  scale: (_, task, random) =>
    !task.isJob &&
    task.mount === undefined &&
    set(task, { replicas: random.pick([1, 2, 3].filter((count) => count !== task.replicas)) }),
  image: (program, task) =>
    set(
      task,
      withTag(task, task.image.startsWith("site") ? folderTag(++program.count) : `good-${++program.count}`),
    ),
  "missing image": (program, task) => !task.isJob && set(task, withTag(task, `missing-${++program.count}`)),
  variable: (program, task) => set(task, { level: `l${++program.count}` }),
  "sensitive value": (program) => set(program, { covert: `covert-${++program.count}` }),
  mount: (program, task, random) =>
    set(task, { replicas: 1, mount: { volume: newVolume(program, random), path: "/data" } }),
  "mount path": (program, task) =>
    task.mount !== undefined && set(task, { mount: { ...task.mount, path: `/data${++program.count}` } }),
  unmount: (_, task) => task.mount !== undefined && set(task, { mount: undefined }),
  "remove volume": (program, task) => {
    const unused = [...program.volumes.keys()].find((name) =>
      program.tasks.every(({ mount }) => mount?.volume !== name),
    );
    const name = unused ?? task.mount?.volume;
    if (unused === undefined) task.mount = undefined;
    return name !== undefined && program.volumes.delete(name);
  },
  follow: ({ tasks }, task, random) => {
    const leaders = tasks.filter((one) => one.key < task.key && one.stack === task.stack && !one.isJob);
    return !task.isJob && leaders.length > 0 && set(task, { follows: random.pick(leaders).key });
  },
  protection: (program, _, random) => {
    const others = [Protection.OFF, Protection.REPORT, Protection.ENFORCE].filter(
      (one) => one !== program.protection,
    );
    return set(program, { protection: random.pick(others) });
  },
  repair: (program) => set(program, { repair: `${++program.count}` }),
} satisfies Record<string, Edit>;

export type EditName = keyof typeof EDITS;

/** Those that the test is mainly about are made twice as often. */
const FREQUENT: readonly EditName[] = ["rename", "move", "scale", "image", "mount", "remove volume"];

/** Makes one to three edits, often to the same task. After a failed deploy, it also corrects the image. */
export function edit(program: Program, random: Random, hasFailed: boolean): EditName[] {
  const made: EditName[] = [];
  for (const task of program.tasks.filter(isBroken)) if (EDITS.image(program, task)) made.push("image");
  let task = random.pick(program.tasks);
  for (let left = random.pick([1, 1, 2, 3]); left > 0;) {
    const name = random.pick([...(Object.keys(EDITS) as EditName[]), ...FREQUENT]);
    if (!program.tasks.includes(task) || random.chance(0.5)) task = random.pick(program.tasks);
    // A new name cannot get its volume while a later stack still has the old name, so such a deploy fails.
    const all = [...made, name];
    if (all.includes("move") && (hasFailed || all.includes("rename"))) continue;
    if (!EDITS[name](program, task, random)) continue;
    made.push(name);
    left--;
  }
  return made;
}
