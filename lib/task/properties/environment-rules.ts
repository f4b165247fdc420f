/** Keeps the tasks of an environment apart from those of others on the same cluster. */
import { Construct } from "constructs";
import { declaredName, guestOn, nameOn, requireOwnName } from "../../private/environments";
import { invalid, known } from "../../private/value-checks";
import type { MesosTaskProps } from "./mesos-task-props";
import { ORDER_LISTS, taskNameOf, type WithNames } from "./task-names";
import type { CompleteTask } from "./task-rules";

const DECLARED = ["taskName", "jobName", "application"] as const;

type Names = Pick<MesosTaskProps, "cluster" | "links" | (typeof ORDER_LISTS)[number]> &
  Partial<Record<(typeof DECLARED)[number], string>>;

/**
 * The props of a task or a job, with the names that it and the tasks that it mentions have on its cluster. Values of the wrong kind stay.
 *
 * @throws ValidationError if production takes a name that belongs to another environment, or as `taskNameOf` does
 */
export function withOwnNames<Props extends Names>(scope: Construct, props: Props): WithNames<Props> {
  const { cluster, links } = props ?? {};
  if (!Construct.isConstruct(cluster)) return props as WithNames<Props>;
  const declared = DECLARED.flatMap((key) => {
    const name = props[key];
    return name === undefined ? [] : [[key, declaredName(scope, cluster, key, name)]];
  });
  const own = (property: string, task: unknown) =>
    nameOn(cluster, taskNameOf(scope, cluster, property, task));
  const mentioned = ORDER_LISTS.flatMap((key) =>
    Array.isArray(known(props[key])) ? [[key, props[key]?.map((task) => own(key, task))]] : [],
  );
  return {
    ...props,
    ...Object.fromEntries([...declared, ...mentioned]),
    ...(Array.isArray(links) && {
      links: links.map((link) =>
        link?.taskName ? { ...link, taskName: own("links", link.taskName) } : link,
      ),
    }),
  } as WithNames<Props>;
}

/** @throws ValidationError if a task on a shared cluster could get production's requests */
export function validateGuest(scope: Construct, { cluster, routes, hostPorts }: CompleteTask): void {
  const guest = guestOn(cluster);
  if (guest === undefined) return;
  const where = `in the environment ${guest}, which shares its cluster`;
  if (hostPorts.length > 0) throw invalid(scope, "hostPorts", `be empty ${where}`, hostPorts, "use a route");
  for (const route of routes) {
    if (route.host !== undefined) requireOwnName(scope, "routes.host", route.host);
    else
      throw invalid(
        scope,
        "routes",
        `have a 'host' ${where}`,
        route.path ?? "/",
        `add one like "${guest}.example.com"`,
      );
  }
}
