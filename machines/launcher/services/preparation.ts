import { hasStoredSecrets, type TaskInfo } from "../../runtime/model/definition";
import type { Finished, Host } from "../../runtime/system/ports";
import { roleOf } from "../roles/definition";

type Fetched = { readonly definition: string } | { readonly problem: string };

/** The last fetch of each host. One runs at a time: each needs a process, and AWS refuses too many requests at once. */
const lastFetches = new WeakMap<Host, Promise<unknown>>();

/**
 * A definition as JSON, with the current values of its secrets in AWS and with its IAM role, or the reason why AWS refuses them.
 *
 * @param name of the task or job, for messages
 */
export async function withStoredSecrets(host: Host, name: string, definition: TaskInfo): Promise<Fetched> {
  if (!hasStoredSecrets(definition) && roleOf(definition) === undefined)
    return { definition: JSON.stringify(definition) };
  const fetched = (lastFetches.get(host) ?? Promise.resolve()).then(() =>
    fetchSecrets(host, name, definition),
  );
  lastFetches.set(
    host,
    fetched.catch(() => undefined),
  );
  return fetched;
}

/** By its entry point, which a rehearsal replaces. */
export function runFetchSecrets({ processes, paths }: Host, name: string, file: string): Promise<Finished> {
  return processes.run(`${paths.root}/bin/fetch-secrets`, [name, file]);
}

async function fetchSecrets(host: Host, name: string, definition: TaskInfo): Promise<Fetched> {
  const { files, paths } = host;
  const file = `${paths.run}/starts/${name}.references`;
  files.makeFolder(`${paths.run}/starts`, 0o700);
  files.write(file, JSON.stringify(definition));
  const { code, stdout, stderr } = await runFetchSecrets(host, name, file);
  files.remove(file);
  return code === 0 ? { definition: stdout } : { problem: stderr.trim().replaceAll("\n", "; ") };
}
