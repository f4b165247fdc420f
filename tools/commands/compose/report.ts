import { propertyName, routeLines } from "../../new-project/compose-program";
import type { Inspection } from "../../new-project/inspect-compose";
import { COMMAND } from "../../terminal/command-name";
import { plural } from "../../terminal/plural";
import { printable } from "../../terminal/printable";
import { shellWord } from "../../terminal/shell-word";
import { textTable } from "../../terminal/text-table";

/** A range may have thousands. */
const MOST_PORTS = 8;

/** The options of the command that `new` lacks. */
interface Choices {
  readonly envFiles?: readonly string[];
  readonly profiles?: readonly string[];
}

/** The report of the command `compose`. Refusals come last, so that they stay on the screen. */
export function reportLines(
  inspection: Inspection,
  files: readonly string[],
  choices: Choices = {},
): string[] {
  const { findings } = inspection;
  const routed = routeLines(inspection);
  const sections: [string, readonly string[]][] = [
    ["Runs", runs(inspection)],
    ["Routes, on the cluster's router", routed],
    [
      `Open: nothing${routed.length > 0 ? " else" : ""}, until you add a route or a published port`,
      ports(inspection),
    ],
    [`Kept in the volume ${inspection.applicationName}-data`, data(inspection)],
    ["Secret", secrets(inspection)],
    ["Decided", findings.decided],
    ["No effect", findings["no effect"]],
    ["Warnings", findings.warning],
    ["Refused", findings.refused],
  ];
  const verdict =
    findings.refused.length > 0
      ? `It cannot run, for ${plural(findings.refused.length, "reason")}. Change the file, or override it with a second one.`
      : `It can run. To make a project for it: npx ${COMMAND} new FOLDER ${files.map((file) => `--compose ${shellWord(file)}`).join(" ")}`;
  return [
    ...sections.flatMap(([title, lines]) =>
      lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`), ""],
    ),
    verdict,
    ...(findings.refused.length > 0 ? [] : choiceLines(choices)),
  ].map(printable);
}

function choiceLines({ envFiles, profiles }: Choices): string[] {
  return [
    ...(envFiles ? ["new has no --env-file: put those variables into .env beside the Compose file."] : []),
    ...(profiles
      ? [
          `new has no --profile: put COMPOSE_PROFILES=${profiles.join(",")} into .env beside the Compose file.`,
        ]
      : []),
  ];
}

function runs({ services }: Inspection): string[] {
  const rows = services.map(({ taskName, isJob, replicas, memoryMiB, memoryLimitMiB, image }) => [
    taskName,
    isJob ? "job" : plural(replicas, "replica"),
    memoryMiB === memoryLimitMiB ? `${memoryMiB} MiB` : `${memoryMiB} to ${memoryLimitMiB} MiB`,
    image,
  ]);
  return rows.length === 0 ? [] : textTable(["NAME", "AS", "MEMORY", "IMAGE"], rows);
}

function ports({ services, web, findings }: Inspection): string[] {
  const lines = services.flatMap(({ name, taskName, ports: all }) => [
    ...all.slice(0, MOST_PORTS).map(({ port, protocol }) => {
      const way =
        protocol === "tcp"
          ? `you reach it with: npx ${COMMAND} connect ${taskName} ${port}`
          : "needs publishedPorts";
      return `${name} ${port}/${protocol}: ${way}`;
    }),
    ...(all.length > MOST_PORTS ? [`${name}: ${all.length - MOST_PORTS} more`] : []),
  ]);
  // A refusal may be about a login, which the proposed route would lack.
  if (findings.refused.length > 0 || services.some(({ routes }) => routes.length > 0)) return lines;
  if (web === undefined) return lines.length > 0 ? lines : ["the file publishes no port"];
  return [
    ...lines,
    `for the web page, write in services: ${propertyName(web.service)}: { routes: [{ port: ${web.port} }] }`,
  ];
}

function data({ services }: Inspection): string[] {
  return services.flatMap(({ name, data: folders }) =>
    folders.map(({ path, folder }) => `${name} ${path}, in ${folder}`),
  );
}

function secrets({ services }: Inspection): string[] {
  const shown = (secret: string) =>
    secret.replace(/^CDKTF_MESOS_WORD_([A-Z]+)_\d+$/, (_, key: string) => `a part of ${key.toLowerCase()}`);
  return services.flatMap(({ name, secrets: names }) =>
    names.length === 0 ? [] : `${name}: ${[...new Set(names.map(shown))].join(", ")}`,
  );
}
