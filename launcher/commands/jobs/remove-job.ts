import type { Context } from "../command";

export async function removeJob(context: Context, job: string): Promise<void> {
  context.files.remove(`${context.paths.jobs}/${job}.job`);
  await context.launcher.reload(job);
}
