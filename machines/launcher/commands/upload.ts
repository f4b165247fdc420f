/** The content that a deploy uploads for a service or a job. */
import { sha256 } from "../../../lib/contracts/hash";
import type { Installation, Secrets, Upload } from "../../protocol/requests/deploys";
import type { Owner } from "../../../lib/contracts/owner";
import { parseJson, type TaskInfo, type Variable } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import type { Handler } from "../api/handler";
import { storeArchive } from "../model/task-files";
import { withTaskLock, Failure, requireName } from "./command";

interface Sender {
  readonly name: string;
  readonly owner?: Owner;
}

/** Two stacks may deploy the same task at once. The extension is a former name, as a launcher may be updated between two requests. */
function stagedFile({ paths }: Host, { name, owner }: Sender): string {
  return `${paths.run}/${requireName(name)}.${sha256(owner?.id ?? "").slice(0, 16)}.held`;
}

export const stageSecrets: Handler<"stage-secrets"> = {
  isHosted: () => true,
  async run(context, params) {
    context.files.makeFolder(context.paths.run, 0o755);
    const { secrets, piece: { offset, text } = { offset: 0, text: "{}" } } = params;
    const more = (readStaged(context, params)?.more ?? "").slice(0, offset) + text;
    context.files.write(stagedFile(context, params), JSON.stringify({ secrets, more }), 0o600);
  },
};

function readStaged(host: Host, sender: Sender): { secrets: Secrets; more: string } | undefined {
  return parseJson(host.files.read(stagedFile(host, sender)));
}

/** Undefined unless all pieces are there. */
export function stagedSecrets(host: Host, sender: Sender): Secrets | undefined {
  const staged = readStaged(host, sender);
  const more = parseJson<Secrets>(staged?.more);
  return staged && more && { ...staged.secrets, ...more };
}

/** An interrupted deploy may have left one. */
export function dropStagedSecrets(host: Host, sender: Sender): void {
  host.files.remove(stagedFile(host, sender));
}

/** Runs an installation with the lock of its task. It gets a function that returns the whole upload. */
export function withUpload(
  host: Host,
  installation: Installation & Sender,
  install: (upload: () => Upload) => Promise<void>,
): Promise<void> {
  const { name, upload, hasHeldSecrets } = installation;
  const whole = (): Upload => {
    const staged = hasHeldSecrets ? stagedSecrets(host, installation) : {};
    if (staged === undefined)
      throw new Failure(`${name}: this master has lost its secrets, as at a reboot; deploy again`);
    return { ...upload, secrets: { ...upload.secrets, ...staged } };
  };
  return withTaskLock(host, name, () => install(whole).finally(() => dropStagedSecrets(host, installation)));
}

export function requireGeneration(generation: number): number {
  if (!/^\d{14}$/.test(`${generation}`))
    throw new Failure(`a generation is a time like 20261224020000, got ${JSON.stringify(generation)}`);
  return generation;
}

/** Gives a definition the uploaded values of its secrets. Secrets that AWS keeps remain references, which `fetch-secrets` resolves. */
export function withSecrets(definition: TaskInfo, upload: Upload): TaskInfo {
  const { command } = definition;
  if (command?.environment?.variables === undefined) return definition;
  const values = new Map(Object.entries(upload.secrets ?? {}));
  const variables = command.environment.variables.map((variable): Variable => {
    if (variable.type !== "SECRET" || variable.secret !== undefined) return variable;
    const data = values.get(variable.name);
    if (typeof data !== "string")
      throw new Failure(`the deploy uploaded no value for the secret ${variable.name}; deploy again`);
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
