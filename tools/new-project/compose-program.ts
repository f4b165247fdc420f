/** Fits the `main.ts` of a new project to its Compose file. */
import type { Inspection } from "../../lib/compose/inspection";

/** A Compose file for a new project. */
export interface ComposeSource {
  /** From the project's folder. */
  readonly files: readonly string[];
  readonly inspection: Inspection;
}

/** Types of agents in the order of their price, with their CPUs and memory. */
const AGENTS = [
  { type: "t3.medium", cpus: 2, gib: 4 },
  { type: "t3.large", cpus: 2, gib: 8 },
  { type: "t3.xlarge", cpus: 4, gib: 16 },
  { type: "t3.2xlarge", cpus: 8, gib: 32 },
  { type: "m7i.4xlarge", cpus: 16, gib: 64 },
  { type: "m7i.12xlarge", cpus: 48, gib: 192 },
] as const;

/** Mesos adds this to each task. */
const EXECUTOR = { cpus: 0.1, memoryMiB: 32 };

/** A guess at what a service really uses, if it reserves less and may grow. */
const USUAL_MIB = 512;

/**
 * The smallest type of which one agent holds all reservations, and one more replica for an update: all services with data are on the first
 * agent, and others may have come there before them. Two such agents hold what the services will probably use.
 */
export function agentFor({ services }: Inspection): (typeof AGENTS)[number] {
  const total = (size: (service: Inspection["services"][number]) => number): number =>
    services.reduce(
      (sum, service) => sum + service.replicas * size(service),
      Math.max(...services.map(size)),
    );
  const cpus = total((service) => service.cpus + EXECUTOR.cpus);
  const reserved = total(({ memoryMiB }) => memoryMiB + EXECUTOR.memoryMiB);
  const used = total(({ memoryMiB, memoryLimitMiB }) =>
    Math.min(memoryLimitMiB, Math.max(memoryMiB, USUAL_MIB)),
  );
  // The system keeps 1 GiB and an eighth of the memory.
  const fits = (agent: (typeof AGENTS)[number]) =>
    agent.cpus >= cpus && agent.gib * 896 - 1024 >= Math.max(reserved, used / 2);
  return AGENTS.find(fits) ?? AGENTS[5];
}

/** Puts the size of the agents and the application into the template's program. */
export function composeProgram(template: string, source: ComposeSource): string {
  const { type, cpus, gib } = agentFor(source.inspection);
  const application = applicationLines(source, template.includes("MesosCluster")).join("\n");
  return template
    .replace(/router: \{.*$/m, (line) => routerLine(source.inspection) ?? line)
    .replace(
      ", your private key and your own address",
      isPublic(source.inspection) ? " and your private key" : "$&",
    )
    .replace("t3.medium", type)
    .replace("2 CPUs and 4 GiB", `${cpus} CPUs and ${gib} GiB`)
    .replace(" ComposeApplication,", application.includes("ComposeMount.") ? "$& ComposeMount," : "$&")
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

function routerLine(inspection: Inspection): string | undefined {
  if (!isPublic(inspection)) return undefined;
  const { acmeEmail } = inspection;
  const [email, hint] =
    acmeEmail === undefined
      ? ["", "; acmeEmail sets your address there"]
      : [`, acmeEmail: ${JSON.stringify(acmeEmail)}`, ""];
  return `router: { cidrs: ["0.0.0.0/0"]${email} }, // everyone reaches the routes, as Let's Encrypt must${hint}`;
}

function applicationLines({ files, inspection }: ComposeSource, isOnAws: boolean): string[] {
  const { applicationName, volumeGiB, services, web } = inspection;
  const volume = `cluster.addVolume("${applicationName}-data"${isOnAws ? `, { sizeGiB: ${volumeGiB} }` : ""})`;
  const additions = services.flatMap(({ name, data }) => {
    const key = propertyName(name);
    const route = web?.service === name ? `routes: [{ port: ${web.port} }]` : undefined;
    const hint = '// for HTTPS, add host: "www.example.com" to the route, and open router.cidrs';
    const consent = consentLines(data);
    if (consent.length === 0) return route === undefined ? [] : `    ${key}: { ${route} }, ${hint}`;
    const properties = [...(route === undefined ? [] : [`${route}, ${hint}`]), ...consent];
    return [`    ${key}: {`, ...properties.map((line) => `      ${line}`), "    },"];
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
