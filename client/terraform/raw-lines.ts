/** Set by a simulation that runs a deploy with an IPC channel. It measures Terraform's own lines while the user sees the progress. */
export const RAW_LINES_VARIABLE = "SIMULATION_READS_TERRAFORM";

/** Sends a line of Terraform to that simulation, if there is one. */
export function sendRawLine(line: string): void {
  // without a callback, a closed channel would end this process before Terraform has written its state
  if (process.env[RAW_LINES_VARIABLE]) process.send?.(line, undefined, {}, () => undefined);
}
