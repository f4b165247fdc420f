/** Finds the host names in the settings of a task. */
import { LABELS, type TaskInfo } from "../../lib/contracts/definition-format";
import { labelIn } from "./definitions";

const FULL_NAME = /(?<![\w.-])(?:tasks\.)?([a-z][a-z0-9-]*)\.mesos-executeinstance\b/g;

/** A name without a domain is also an ordinary word, so it counts only where a host is expected. */
const SHORT_NAMES = [
  // in a URL, or after its login
  /:\/\/(?:[^\s/]*@)?([a-z][a-z0-9-]*)(?![\w.@-]|:[^\s/]*@)/g,
  // before a port
  /(?<![\w./:-])([a-z][a-z0-9-]*):\d{2,5}(?![\w.@-])/g,
  // as the value of DB_HOST, host= or --host
  /(?:(?:HOST(?:NAME)?|ADDR(?:ESS)?|SERVER|\bhost)=|(?<!\S)(?:-h|--host) )([a-z][a-z0-9-]*)(?![\w.-])/g,
];

/**
 * The names of the tasks that a task may connect to. Some may be no task's.
 *
 * @param variables the values of its variables and secrets, by their names
 */
export function mentionedHosts(
  definition: Partial<TaskInfo>,
  variables: ReadonlyMap<string, string>,
): string[] {
  const { value = [], arguments: args = [] } = definition.command ?? {};
  const own = [...variables].filter(([name]) => !/^no_proxy$/i.test(name));
  const text = [[value, args].flat().join(" "), ...own.map((variable) => variable.join("="))].join("\n");
  // In an application, a short name is that of one of its own services.
  const patterns = [FULL_NAME, ...(labelIn(definition, LABELS.names) === undefined ? SHORT_NAMES : [])];
  return [
    ...new Set(patterns.flatMap((pattern) => [...text.matchAll(pattern)].map(([, name = ""]) => name))),
  ];
}
