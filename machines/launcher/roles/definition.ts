import { imageOf, type TaskInfo, type Variable } from "../../runtime/model/definition";
import { parseTaskId } from "../../runtime/model/ids";
import { parseOneOffId } from "../../runtime/model/one-off";

/** Label with the role's ARN. Mesos lists labels, so every master knows a task's role, even after its definition is replaced. */
export const ROLE_LABEL = "cdktf-mesos:aws-role";

/** boto3 reads only the second, and most other SDKs only the first. */
const REGION_VARIABLES = ["AWS_REGION", "AWS_DEFAULT_REGION"];

/** The ARN of a task's IAM role, if it has one. */
export function roleOf(definition: TaskInfo): string | undefined {
  return definition.container_spec?.role;
}

/** The name of a task's sessions in AWS: that of its service or job. A trust policy may require it. */
export function sessionOf(taskId = ""): string | undefined {
  return (parseTaskId(taskId) ?? parseOneOffId(taskId))?.service;
}

/** Adds the label and a region. A backup, which has no image, gets no region: restic then finds that of its bucket. */
export function withRole(definition: TaskInfo, arn: string, region: string): TaskInfo {
  const { command, labels } = definition;
  const own = command.environment?.variables ?? [];
  const added = imageOf(definition) === undefined ? [] : missingRegions(own, region);
  const others = (labels?.labels ?? []).filter(({ key }) => key !== ROLE_LABEL);
  return {
    ...definition,
    command: { ...command, environment: { variables: [...own, ...added] } },
    labels: { labels: [...others, { key: ROLE_LABEL, value: arn }] },
  };
}

/** If the task sets one of the variables, the other gets the same value. */
function missingRegions(own: readonly Variable[], region: string): Variable[] {
  const model = own.find(({ name }) => REGION_VARIABLES.includes(name)) ?? { value: region };
  const missing = REGION_VARIABLES.filter((name) => own.every((one) => one.name !== name));
  return missing.map((name) => ({ ...model, name }));
}
