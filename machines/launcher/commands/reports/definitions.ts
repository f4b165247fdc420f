/** The parts of installed definitions that commands need. */
import type { BackupCommand, CommandCheck, HttpCheck } from "../../../protocol/requests/reports";
import { parseJson, type TaskInfo } from "../../../runtime/model/definition";
import type { Handler } from "../../api/handler";
import { jobFile, jobNames } from "../../jobs/job-files";
import { readAmendment } from "../../model/amendment";
import { hasCompleted, inUse, readDefinition, readServices } from "../../model/declared";
import { Failure, requireName } from "../command";
import { jobWithSecrets } from "../jobs/planned";

export const dependents: Handler<"dependents"> = {
  run: async (context, { service }) => [...(readAmendment(context, requireName(service))?.restarts ?? [])],
};

export const describeTask: Handler<"describe-task"> = {
  async run(context, { task }) {
    const definition = readDefinition(context, requireName(task));
    if (definition === undefined)
      throw new Failure(`the definition of ${task} is missing or damaged; deploy again`);
    const ports = (definition.discovery?.ports?.ports ?? []).filter(({ protocol }) => protocol !== "udp");
    const variables = (definition.command.environment?.variables ?? []).filter(
      ({ type }) => type !== "SECRET",
    );
    return {
      tcpPorts: [...new Set(ports.map(({ number }) => number))].sort((a, b) => a - b),
      variables: variables.map(({ name }) => name),
    };
  },
};

export const healthChecks: Handler<"health-checks"> = {
  async run(context, { withCommands }) {
    const services = [...readServices(context).values()].map(inUse);
    const running = services.filter(({ installed }) => !installed.every(hasCompleted));
    return running.flatMap(({ name, wanted, installed }): (HttpCheck | CommandCheck)[] => {
      const definition = readDefinition(context, (wanted[0] ?? installed[0])?.id ?? "");
      const { http, command, timeout_seconds: timeoutSec = 20 } = definition?.health_check ?? {};
      if (http) return [{ service: definition?.discovery?.name ?? name, port: http.port, path: http.path }];
      const [, program, ...words] = command?.arguments ?? [];
      return withCommands && program === "check-task" ? [{ service: name, words, timeoutSec }] : [];
    });
  },
};

export const backupJobs: Handler<"backup-jobs"> = {
  async run(context, { folder }) {
    const commands: BackupCommand[] = [];
    for (const name of jobNames(context)) {
      const text = context.files.read(jobFile(context, name, "json")) ?? "";
      // By its text, so that a damaged definition is reported.
      if (!text.includes(`/back-up-volume",${JSON.stringify(folder)},`)) continue;
      if (parseJson(text) === undefined)
        throw new Failure(
          `the definition of the backup job ${name} is damaged; name its repository with --from`,
        );
      const definition = JSON.parse(await jobWithSecrets(context, name)) as TaskInfo;
      const command = definition.command as Omit<BackupCommand, "hasRole">;
      commands.push({ ...command, hasRole: definition.container_spec?.role !== undefined });
    }
    return commands;
  },
};
