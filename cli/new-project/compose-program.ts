/** Fits the `main.ts` of a new project to its Compose file. */
import type { Inspection } from "../../lib/compose/inspection";
import type { Remedy } from "../../lib/compose/remedies";
import { printable } from "../../client/terminal/text";
import type { ClusterPlan } from "./cluster-plan";
import { portsLine } from "./cluster-program";
import { choicesFor } from "./service-flags";

/** A Compose file for a new project. */
export interface ComposeSource {
  /** From the project's folder. */
  readonly files: readonly string[];
  readonly inspection: Inspection;
  /** Those that the user has chosen. */
  readonly remedies?: readonly Remedy[];
}

/** Puts the application into the template's program. */
export function composeProgram(template: string, source: ComposeSource, plan?: ClusterPlan): string {
  const application = applicationLines(source, plan).join("\n");
  return template
    .replace(" ComposeApplication,", application.includes("ComposeMount.") ? "$& ComposeMount," : "$&")
    .replace(" ComposeApplication,", plan?.domain ? " ClusterAccess,$&" : "$&")
    .replace(/^new ComposeApplication.*$/m, () => application);
}

/** A line for each route from a proxy's settings. */
export function routeLines({ services }: Inspection): string[] {
  return services.flatMap(({ name, routes }) =>
    routes.map(({ url, effect }) => `${url}: ${name}, ${effect}`),
  );
}

/** Names the secrets without which the first plan would stop. `compose` and `new` print it. */
export function unsetSecretLines({ unsetSecrets }: Inspection): string[] {
  if (unsetSecrets.length === 0) return [];
  return [
    "A deploy or a rehearsal stops until you set these variables, which look like secrets:",
    `  ${printable(unsetSecrets.join(", "))}`,
    "Set them in .env beside the Compose file. If one is meant to be empty, write NAME= there.",
    "Some programs refuse an empty value. To leave one unset, remove it from the Compose file.",
  ];
}

/** Whether a route from a proxy's settings gets a certificate from Let's Encrypt. */
export function needsCertificates({ services }: Inspection): boolean {
  return services.some(({ routes }) => routes.some(({ needsCertificate }) => needsCertificate));
}

function applicationLines(source: ComposeSource, plan?: ClusterPlan): string[] {
  const { files, inspection, remedies = [] } = source;
  const { applicationName, volumeGiB, services } = inspection;
  const volume = `cluster.addVolume("${applicationName}-data"${plan?.kind === "aws" ? `, { sizeGiB: ${volumeGiB} }` : ""})`;
  const names = new Set([...services.map(({ name }) => name), ...remedies.map(({ service }) => service)]);
  const additions = [...names].flatMap((name) =>
    member(name, optionLines(name, source, plan?.domain)).map((line) => `    ${line}`),
  );
  const ports = plan && portsLine(plan);
  return [
    'new ComposeApplication(stack, "Application", {',
    "  cluster,",
    `  applicationName: "${applicationName}",`,
    `  files: [${files.map((file) => JSON.stringify(file)).join(", ")}],`,
    ...(volumeGiB === undefined ? [] : [`  volume: ${volume},`]),
    ...(ports === undefined ? [] : [`  ${ports}`]),
    ...(additions.length === 0 ? [] : ["  services: {", ...additions, "  },"]),
    "});",
  ];
}

/** A service with a single option gets a single line. */
function member(name: string, lines: readonly string[]): string[] {
  const key = propertyName(name);
  if (lines.length > 1) return [`${key}: {`, ...lines.map((line) => `  ${line}`), "},"];
  return lines.map((line) => `${key}: { ${line.replace(/,(?= \/\/|$)/, " },")}`);
}

function optionLines(name: string, { inspection, remedies = [] }: ComposeSource, domain?: string): string[] {
  const { web, services } = inspection;
  const { skip, skipRoutes, ignoreKeys, mounts } = choicesFor(name, remedies);
  if (skip) return ["skip: true,"];
  const noRoutes = skipRoutes
    ? ["routes: [], // write its routes here, with the password or cidrs that its proxy had"]
    : [];
  const mountLines = [
    ...[...mounts].map(([path, kind]) => `  ${JSON.stringify(path)}: ComposeMount.${kind},`),
    ...consentLines(services.find((one) => one.name === name)?.data ?? []),
  ];
  return [
    ...(web?.service === name ? pageLines(web.port, domain) : noRoutes),
    ...(ignoreKeys.length > 0 ? [`ignoreKeys: [${ignoreKeys.map((key) => `"${key}"`).join(", ")}],`] : []),
    ...(mountLines.length > 0 ? ["mounts: {", ...mountLines, "},"] : []),
  ];
}

function pageLines(port: number, domain?: string): string[] {
  if (domain === undefined)
    return [
      `routes: [{ port: ${port} }], // for HTTPS, add host: "www.example.com" to the route, and open router.cidrs`,
    ];
  return [
    `routes: [{ host: "${domain}", port: ${port} }],`,
    "clusterAccess: [ClusterAccess.ROUTES], // once the route is public, lets an application such as WordPress call its own URL",
  ];
}

/** Only the user can consent to a large upload, so the choice is a comment, and the synth refuses until it is made. */
function consentLines(data: Inspection["services"][number]["data"]): string[] {
  return data.flatMap(({ path, unconfirmedMiB: mib }) =>
    mib === undefined
      ? []
      : [
          `  // To upload these ${mib} MiB, uncomment the next line. For an empty folder, write VOLUME instead of UPLOAD.`,
          // These two characters would end the comment.
          `  // ${JSON.stringify(path).replace(/[\u2028\u2029]/g, (sign) => `\\u${sign.charCodeAt(0).toString(16)}`)}: ComposeMount.UPLOAD,`,
        ],
  );
}

/** A service's name as a property in TypeScript. */
export function propertyName(name: string): string {
  return /^[a-z]\w*$/i.test(name) ? name : JSON.stringify(name);
}
