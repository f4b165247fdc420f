import { fullName } from "../cluster-client/service-names";
import { readManifest } from "../stacks/manifest";
import { readStack, stackFolder } from "../stacks/stack-files";
import type { Template } from "../stacks/template";
import { matches } from "./chosen-stacks";
import { labelOf } from "./summary/settings";
import { tasksOf } from "./summary/tasks";
import { resourcesOf } from "./unfinished-moves";

/** The stacks and services that a command line names. */
export interface Choice {
  /** Names or patterns; none means all. */
  readonly stacks: readonly string[];
  /** Full names of services and jobs, for each stack of which only these are meant. */
  readonly services: ReadonlyMap<string, readonly string[]>;
}

/** The choice in the synthesized project of the current folder. */
export function readChoice(names: readonly string[]): Choice {
  const stacks = readManifest(process.cwd()).map(({ name }) => name);
  return choiceOf(names, stacks, (stack) => readStack(stackFolder(process.cwd(), stack)));
}

/**
 * A name means a stack if it can, and otherwise a service or a job. `STACK/NAME` always means a service or a job.
 *
 * @throws Error that lists the choices, if a name means nothing or several things
 */
export function choiceOf(
  names: readonly string[],
  stacks: readonly string[],
  templateOf: (stack: string) => Template,
): Choice {
  const whole = names.filter((name) => name.includes("*") || stacks.includes(name));
  const declared =
    whole.length === names.length ? [] : stacks.flatMap((stack) => declaredIn(stack, templateOf(stack)));
  const services = new Map<string, string[]>();
  if (declared.length === 0) return { stacks: names, services };
  for (const typed of names.filter((name) => !whole.includes(name))) {
    const [, within, short = typed] = /^(.*)\/(.*)$/.exec(typed) ?? [];
    const known = declared.filter(({ stack }) => (within ?? stack) === stack);
    const name = fullName(short, known);
    const [stack, ...more] = new Set(known.flatMap((one) => (one.service === name ? one.stack : [])));
    if (name === undefined || stack === undefined) {
      throw new Error(
        `there is no stack or service ${JSON.stringify(typed)}; the project has these stacks: ${stacks.join(", ")}; ` +
          `and these services and jobs: ${[...new Set(declared.map(({ service }) => service))].sort().join(", ")}`,
      );
    }
    if (more.length > 0)
      throw new Error(
        `several stacks have ${name}; name ${[stack, ...more].map((one) => `${one}/${short}`).join(" or ")}`,
      );
    if (!whole.some((pattern) => matches(stack, pattern)))
      services.set(stack, [...(services.get(stack) ?? []), name]);
  }
  return { stacks: [...whole, ...services.keys()], services };
}

function declaredIn(stack: string, template: Template) {
  const { services, jobs } = tasksOf(resourcesOf(template), [], new Map());
  return [...services, ...jobs].map(({ name, definition }) => ({
    stack,
    service: name,
    application: labelOf(definition.info, "names")?.split(" ")[0],
  }));
}
