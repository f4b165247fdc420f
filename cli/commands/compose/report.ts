import type { Remedy } from "../../../lib/compose/remedies";
import { propertyName, routeLines, unsetSecretLines } from "../../new-project/compose-program";
import { portLines } from "../../new-project/port-advice";
import { flagFor, remedyLines } from "../../new-project/service-flags";
import { COMMAND } from "../../../client/terminal/print";
import { plural } from "../../../lib/contracts/plural";
import { printable, textTable } from "../../../client/terminal/text";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { Inspection } from "../../../lib/compose/inspection";

/** The options of the command. */
interface Choices {
  readonly remedies?: readonly Remedy[];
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
  const flags = [
    ...files.map((file) => `--compose ${shellWord(file)}`),
    ...(choices.remedies ?? []).map(flagFor),
  ];
  const sections: [string, readonly string[]][] = [
    ["Runs", runs(inspection)],
    ["Routes, on the cluster's router", routeLines(inspection)],
    ["Open in a new project, to the addresses that you allow", openPorts(inspection)],
    [`Closed, except to npx ${COMMAND} connect`, portLines(inspection.ports.closed)],
    [`Kept in the volume ${inspection.applicationName}-data`, data(inspection)],
    ["Secret", secrets(inspection)],
    ["Unlike in Docker (docs/reference/compose-differences.md has the reasons)", differences(inspection)],
    ["Decided", findings.decided],
    ["No effect", findings["no effect"]],
    ["Warnings", findings.warning],
    ["Refused", findings.refused],
  ];
  const conclusion =
    findings.refused.length > 0
      ? `It cannot run, for ${plural(findings.refused.length, "reason")}. Change the file, or override it with a second one.`
      : `It can run. To make a project for it: npx ${COMMAND} new FOLDER ${flags.join(" ")}`;
  return [
    ...sections.flatMap(([title, lines]) =>
      lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`), ""],
    ),
    conclusion,
    ...(findings.refused.length > 0
      ? remedyLines(inspection.remedies)
      : [...choiceLines(choices), ...unsetSecretLines(inspection)]),
  ].map(printable);
}

function choiceLines({ envFiles, profiles }: Choices): string[] {
  const place = "into .env beside the Compose file.";
  return [
    ...(envFiles ? [`new has no --env-file: put those variables ${place}`] : []),
    ...(profiles ? [`new has no --profile: put COMPOSE_PROFILES=${profiles.join(",")} ${place}`] : []),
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

function openPorts({ ports, web, otherPages, findings }: Inspection): string[] {
  // A refusal may be about a login, which the proposed route would lack.
  if (findings.refused.length > 0) return [];
  const { open, ownProxy } = ports;
  return [
    ...(web
      ? [
          `the web page, with this in services: ${propertyName(web.service)}: { routes: [{ port: ${web.port} }] }`,
        ]
      : []),
    ...(web === undefined && otherPages.length > 0
      ? [
          `the web page, if you give it a route; it may be ${otherPages
            .slice(0, 3)
            .map(({ service, port }) => `${service}:${port}`)
            .join(" or ")}`,
        ]
      : []),
    ...portLines(open).map((line) => `${line}, with portCidrs`),
    ...(ownProxy ? [`${ownProxy.service} serves ${ownProxy.urls.join(", ") || "the web page"} itself`] : []),
  ];
}

function differences({ differences: found, services: all }: Inspection): string[] {
  return found.map(({ services, here, instead }) => {
    const names = all.length > 1 && services.length === all.length ? "all services" : services.join(", ");
    return `${names}: ${here} ${instead}`;
  });
}

function data({ services }: Inspection): string[] {
  return services.flatMap(({ name, data: folders }) =>
    folders.map(({ path, folder }) => `${name} ${path}, in ${folder}`),
  );
}

function secrets({ services }: Inspection): string[] {
  return services.flatMap(({ name, secrets: names }) =>
    names.length === 0 ? [] : `${name}: ${names.join(", ")}`,
  );
}
