import { parseJson, type TaskInfo } from "../../../runtime/model/definition";
import type { Handler } from "../../api/handler";
import { jobFile } from "../../jobs/job-files";
import { Failure } from "../command";
import { requireJob } from "./planned";

export const jobWithSecrets: Handler<"job-with-secrets"> = {
  async run(context, params) {
    const { name } = requireJob(context, params.name);
    const file = jobFile(context, name, "json");
    const text = context.files.read(file) ?? "";
    const variables = parseJson<TaskInfo>(text)?.command.environment?.variables ?? [];
    if (!variables.some(({ secret }) => secret?.type === "REFERENCE")) return text;
    // By its entry point, which a rehearsal replaces.
    const { code, stdout, stderr } = await context.processes.run(`${context.paths.root}/bin/fetch-secrets`, [
      name,
      file,
    ]);
    if (code !== 0) throw new Failure(stderr.trim());
    return stdout;
  },
};
