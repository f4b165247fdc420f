/** Fits the `main.ts` of a new project to its Compose file. */
import type { Inspection } from "../../lib/compose/inspection";
import type { DomainRoute } from "./cluster-program";

/** A Compose file for a new project. */
export interface ComposeSource {
  /** From the project's folder. */
  readonly files: readonly string[];
  readonly inspection: Inspection;
}

/** Puts the application into the template's program. */
export function composeProgram(template: string, source: ComposeSource, domain?: DomainRoute): string {
  const application = applicationLines(source, template.includes("new MesosCluster("), domain).join("\n");
  return template
    .replace(" ComposeApplication,", application.includes("ComposeMount.") ? "$& ComposeMount," : "$&")
    .replace(" ComposeApplication,", domain ? " ClusterAccess,$&" : "$&")
    .replace(/^new ComposeApplication.*$/m, () => application);
}

/** A line for each route from a proxy's settings. */
export function routeLines({ services }: Inspection): string[] {
  return services.flatMap(({ name, routes }) =>
    routes.map(({ url, effect }) => `${url}: ${name}, ${effect}`),
  );
}

/** Whether the router of a new project is open to everyone, as the file's proxy was. Let's Encrypt needs that. */
export function isPublic({ services }: Inspection): boolean {
  return services.some(({ routes }) => routes.some(({ needsCertificate }) => needsCertificate));
}

function applicationLines(
  { files, inspection }: ComposeSource,
  isOnAws: boolean,
  domain?: DomainRoute,
): string[] {
  const { applicationName, volumeGiB, services, web } = inspection;
  const volume = `cluster.addVolume("${applicationName}-data"${isOnAws ? `, { sizeGiB: ${volumeGiB} }` : ""})`;
  const additions = services.flatMap(({ name, data }) => {
    const key = propertyName(name);
    const route = web?.service === name ? `routes: [{ port: ${web.port} }]` : undefined;
    const hint = '// for HTTPS, add host: "www.example.com" to the route, and open router.cidrs';
    const consent = consentLines(data);
    const block = (lines: string[]) => [`    ${key}: {`, ...lines.map((line) => `      ${line}`), "    },"];
    if (domain && web?.service === name)
      return block([
        `routes: [{ ${domain.properties}, port: ${web.port} }], ${domain.comment}`,
        "clusterAccess: [ClusterAccess.ROUTES], // once the route has no cidrs, lets an application such as WordPress call its own URL",
        ...consent,
      ]);
    if (consent.length === 0) return route === undefined ? [] : `    ${key}: { ${route} }, ${hint}`;
    return block([...(route === undefined ? [] : [`${route}, ${hint}`]), ...consent]);
  });
  return [
    'new ComposeApplication(stack, "Application", {',
    "  cluster,",
    `  applicationName: "${applicationName}",`,
    `  files: [${files.map((file) => JSON.stringify(file)).join(", ")}],`,
    ...(volumeGiB === undefined ? [] : [`  volume: ${volume},`]),
    ...(additions.length === 0 ? [] : ["  services: {", ...additions, "  },"]),
    "});",
  ];
}

/** Only the user can consent to a large upload, so the choice is a comment, and the synth refuses until it is made. */
function consentLines(data: Inspection["services"][number]["data"]): string[] {
  const lines = data.flatMap(({ path, unconfirmedMiB: mib }) =>
    mib === undefined
      ? []
      : [
          `  // To upload these ${mib} MiB, uncomment the next line. For an empty folder, write VOLUME instead of UPLOAD.`,
          // These two characters would end the comment.
          `  // ${JSON.stringify(path).replace(/[\u2028\u2029]/g, (sign) => `\\u${sign.charCodeAt(0).toString(16)}`)}: ComposeMount.UPLOAD,`,
        ],
  );
  return lines.length === 0 ? [] : ["mounts: {", ...lines, "},"];
}

/** A service's name as a property in TypeScript. */
export function propertyName(name: string): string {
  return /^[a-z]\w*$/i.test(name) ? name : JSON.stringify(name);
}
