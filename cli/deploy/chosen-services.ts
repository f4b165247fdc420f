import { fullName, membersOf, type Named } from "../../client/cluster/service-names";
import { composeServices, type Template } from "../../client/stacks/template";
import { readManifest } from "../../client/stacks/manifest";
import { projectEnvironments, readStack, stackFolder, stackNamed } from "../../client/stacks/stack-files";
import { COMMAND } from "../../client/terminal/print";
import { environmentsText, matches } from "./chosen-stacks";
import { resourcesOf } from "./summary/changes";
import { tasksOf } from "./summary/tasks";

/** The stacks and services that a command line names. */
export interface Choice {
  /** Names or patterns; none means all. */
  readonly stacks: readonly string[];
  /** Full names of services and jobs, for each stack of which only these are meant. */
  readonly services: ReadonlyMap<string, readonly string[]>;
  /** The applications that it names in each of those stacks, if any. `services` has their members. */
  readonly applications?: ReadonlyMap<string, readonly string[]>;
}

/** A service or a job of the program. */
interface Declared extends Named {
  readonly stack: string;
}

/** The choice in the synthesized project of the current folder. */
export function readChoice(names: readonly string[]): Choice {
  const stacks = readManifest(process.cwd()).map(({ name }) => name);
  const meant = names.map((name) => name.replace(/^[^/]+/, (stack) => stackNamed(process.cwd(), stack)));
  const templateOf = (stack: string) => readStack(stackFolder(process.cwd(), stack));
  return choiceOf(meant, stacks, templateOf, projectEnvironments(process.cwd())?.names);
}

/**
 * A name means a stack if it can, then a service or a job, and then an application. `STACK/NAME` never means a stack.
 *
 * @throws Error that lists the choices, if a name means nothing or several things
 */
export function choiceOf(
  names: readonly string[],
  stacks: readonly string[],
  templateOf: (stack: string) => Template,
  environments: readonly string[] = [],
): Choice {
  const whole = names.filter((name) => name.includes("*") || stacks.includes(name));
  const declared =
    whole.length === names.length ? [] : stacks.flatMap((stack) => declaredIn(stack, templateOf(stack)));
  const [services, applications] = [new Map<string, string[]>(), new Map<string, string[]>()];
  if (declared.length === 0) return { stacks: names, services };
  const add = (chosen: Map<string, string[]>, stack: string, name: string): void => {
    if (!whole.some((pattern) => matches(stack, pattern)))
      chosen.set(stack, [...new Set([...(chosen.get(stack) ?? []), name])]);
  };
  for (const typed of names.filter((name) => !whole.includes(name))) {
    const [, within, short = typed] = /^(.*)\/(.*)$/.exec(typed) ?? [];
    const known = declared.filter(({ stack }) => (within ?? stack) === stack);
    const members = membersOf(short, known);
    const name = members.length > 0 ? short : fullName(short, known);
    if (name === undefined)
      throw new Error(
        inactiveName(short, stacks.map(templateOf)) ??
          unknownName(typed, stacks, declared) + environmentsText(environments),
      );
    const meant = members.length > 0 ? members : known.filter(({ service }) => service === name);
    const choices = new Set(meant.map(({ stack }) => `${stack}/${short}`));
    if (choices.size > 1) throw new Error(`several stacks have ${name}; name ${[...choices].join(" or ")}`);
    for (const { stack, service } of meant) add(services, stack, service);
    for (const { stack } of members) add(applications, stack, name);
  }
  return { stacks: [...whole, ...services.keys()], services, ...(applications.size > 0 && { applications }) };
}

function inactiveName(typed: string, templates: readonly Template[]): string | undefined {
  const inactive = templates.flatMap(composeServices).filter(({ isInactive }) => isInactive);
  const name = fullName(typed, inactive);
  if (name === undefined) return undefined;
  return (
    `${name} is in a profile that is not active. To deploy it, add that to 'profiles' of its ComposeApplication. ` +
    `To run it once: npx ${COMMAND} run --deps ${name}`
  );
}

function unknownName(typed: string, stacks: readonly string[], declared: readonly Declared[]): string {
  const listed = (key: keyof Named) =>
    [...new Set(declared.flatMap((one) => one[key] ?? []))].sort().join(", ");
  const applications = listed("application");
  return (
    `there is no stack or service ${JSON.stringify(typed)}; the project has these stacks: ${stacks.join(", ")}; ` +
    `${applications && `these applications: ${applications}; `}and these services and jobs: ${listed("service")}`
  );
}

/** @throws Error with the fix, if this name, which is that of no stack, means an application of the project in the current folder */
export function refuseApplication(name: string): void {
  const declared = readManifest(".").flatMap((stack) =>
    declaredIn(stack.name, readStack(stackFolder(".", stack.name))),
  );
  if (!declared.some(({ application }) => application === name)) return;
  throw new Error(
    `${name} is an application, and destroy takes only stacks; nothing was changed. To remove it, delete it from your program ` +
      `and deploy. To stop its services: npx ${COMMAND} stop ${name}`,
  );
}

function declaredIn(stack: string, template: Template): Declared[] {
  const { all } = tasksOf(resourcesOf(template));
  return all.map(({ name, spec }) => ({ stack, service: name, application: spec.application }));
}
