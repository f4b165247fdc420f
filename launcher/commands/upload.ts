/** The files that a deploy uploads for a service or a job. */
import { createHash } from "crypto";
import { parseJson, type TaskInfo, type Variable } from "../model/definition";
import { storeArchive } from "../model/task-files";
import type { Host } from "../system/ports";
import { Failure } from "./command";

export interface Upload {
  /** Of a service: one definition a line, with the name of its replica as the id of its task. */
  readonly definition: string;
  /** The values of secrets in base64, as a JSON object. */
  readonly secrets?: string;
  readonly routes?: string;
  /** The files that its tasks mount, as `task-files.ts` describes. */
  readonly archive?: string;
}

/** The exit code for a secret without a value. */
const NO_VALUE = 5;

/** Reads an upload and removes its files. Call it before the lock: another deploy may upload to the same place while this one waits. */
export function claimUpload({ files }: Pick<Host, "files">, name: string, path: string): Upload {
  const claim = (file: string): string | undefined => {
    const text = files.read(file);
    files.remove(file);
    return text;
  };
  const definition = claim(path);
  if (definition === undefined)
    throw new Failure(`${name}: ${path} is gone, another deploy took it; deploy again`);
  const base = path.replace(/\.json$/, "");
  return {
    definition,
    secrets: claim(`${base}.secrets`),
    routes: claim(`${base}.routes`),
    archive: claim(`${base}.files`),
  };
}

/** Definitions from standard input. A last line `end` shows that the connection has not broken before. */
export function pipedUpload(name: string, input: string): Upload {
  const definition = input.replace(/\nend\n?$/, "");
  if (definition === input) throw new Failure(`${name}: the uploaded definition is damaged; deploy again`);
  return { definition };
}

/** Gives a definition the uploaded values of its secrets. Secrets that AWS keeps remain references, which `fetch-secrets` resolves. */
export function withSecrets(definition: TaskInfo, upload: Upload): TaskInfo {
  const { command } = definition;
  if (command?.environment?.variables === undefined) return definition;
  const values = new Map(Object.entries(parseJson<Record<string, string>>(upload.secrets) ?? {}));
  const variables = command.environment.variables.map((variable): Variable => {
    if (variable.type !== "SECRET" || variable.secret !== undefined) return variable;
    const data = values.get(variable.name);
    if (typeof data !== "string")
      throw new Failure(
        `the deploy uploaded no value for the secret ${variable.name}; deploy again`,
        NO_VALUE,
      );
    return { ...variable, secret: { type: "VALUE", value: { data } } };
  });
  return { ...definition, command: { ...command, environment: { ...command.environment, variables } } };
}

/** Stores the files that the tasks of a definition mount. */
export function installFiles(
  host: Host,
  name: string,
  definition: TaskInfo | undefined,
  upload: Upload,
): void {
  if (!storeArchive(host, name, definition, upload.archive))
    throw new Failure(`${name}: the uploaded files are missing or damaged; deploy again`);
}

export function sha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
