/** The run of Terraform that has started this step. */

export function terraformPid(): number {
  return Number(process.env.TERRAFORM_PID) || process.ppid;
}
