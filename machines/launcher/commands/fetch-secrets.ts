import { Aws } from "../../runtime/aws/aws";
import { withValue } from "../../runtime/aws/secrets";
import { assumeRole } from "../../runtime/aws/sts";
import { parseJson, type TaskInfo, type Variable } from "../../runtime/model/definition";
import { roleOf, sessionOf, withRole } from "../roles/definition";
import { type Command, Failure, requireName } from "./command";

/** Prints a definition with the current values of its secrets in AWS. It fails if this master cannot assume the task's role. */
export const fetchSecrets: Command = {
  usage: "TASK [DEFINITION]",
  accepts: (args) => args.length === 1 || args.length === 2,
  async run(context, [given, file = `${context.paths.tasks}/${given}.json`]) {
    const name = requireName(given);
    const declared = parseJson<TaskInfo>(context.files.read(file));
    if (declared === undefined) throw new Failure(`${file} is missing or damaged; deploy again`);
    const aws = new Aws(context);
    const access = await aws.access();
    if (access === undefined) throw new Failure(await whyNoAccess(aws));

    const variables: Variable[] = [];
    for (const one of declared.command.environment?.variables ?? [])
      variables.push(await withValue(aws, access, one));
    const definition = { ...declared, command: { ...declared.command, environment: { variables } } };

    const role = roleOf(definition);
    if (role === undefined) return context.print(`${JSON.stringify(definition)}\n`);
    const response = await assumeRole(aws, role, sessionOf(declared.task_id?.value) ?? name);
    if ("problem" in response) throw new Failure(response.problem);
    context.print(`${JSON.stringify(withRole(definition, role, access.region))}\n`);
  },
};

async function whyNoAccess(aws: Aws): Promise<string> {
  return (await aws.metadata("placement/region")) === undefined
    ? "the metadata service at 169.254.169.254 does not answer; only a machine of EC2 reads secrets that AWS keeps, or assumes roles"
    : "this machine has no role in AWS; give it an instance profile";
}
