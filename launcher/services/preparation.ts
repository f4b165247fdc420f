import { hasStoredSecrets, type TaskInfo } from "../model/definition";
import type { Host } from "../system/ports";

/**
 * A definition as JSON, with the current values of the secrets that AWS keeps, or why they cannot be had.
 *
 * @param name of the task or job, for messages
 */
export async function withStoredSecrets(
  { files, paths, processes }: Host,
  name: string,
  definition: TaskInfo,
): Promise<{ definition: string } | { problem: string }> {
  if (!hasStoredSecrets(definition)) return { definition: JSON.stringify(definition) };
  const file = `${paths.run}/starts/${name}.references`;
  files.makeFolder(`${paths.run}/starts`, 0o700);
  files.write(file, JSON.stringify(definition));
  const { code, stdout, stderr } = await processes.run(`${paths.root}/bin/fetch-secrets`, [name, file]);
  files.remove(file);
  return code === 0 ? { definition: stdout } : { problem: stderr.trim().replace(/\n/g, "; ") };
}
