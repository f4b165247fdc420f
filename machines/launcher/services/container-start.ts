/** The last changes to a definition, just before `mesos-execute` gets it. */
import { withStartVariable } from "../../protocol/start-variable";
import { parseJson, type TaskInfo } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";
import { withFiles } from "../model/task-files";
import { readPolicy } from "../protection/policies";

/**
 * A definition as Mesos gets it: with the content of its files, and with the container's spec in a variable.
 *
 * @param name of the service or job
 * @param text the definition as JSON, with the values of all secrets
 */
export function forMesos(host: Store, name: string, text: string): { json: string; hasFiles: boolean } {
  const definition = parseJson<TaskInfo>(text);
  if (definition?.container_spec === undefined)
    return {
      json: definition?.spec ? JSON.stringify({ ...definition, spec: undefined }) : text,
      hasFiles: false,
    };
  const { container_spec: spec, ...info } = withFiles(host, name, definition);
  const isProtected = readPolicy(host, name)?.mode === "enforce" || undefined;
  const command = withStartVariable(info.command, { ...spec, isProtected });
  return { json: JSON.stringify({ ...info, spec: undefined, command }), hasFiles: info.data !== undefined };
}
