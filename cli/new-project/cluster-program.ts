/** Puts the user's machines, key and address into the `main.ts` of a new project. */
import { randomBytes } from "node:crypto";
import type { AwsPlan, ClusterPlan, HostsPlan, Workload } from "./cluster-plan";
import type { Login } from "./ssh-login";

const REMINDER = /^\/\/ Before you deploy.*\n/m;

const PLACEHOLDER = ["203.0.113.7/32"];

/** @param acmeEmail the address that a Compose file has for Let's Encrypt */
export function clusterProgram(template: string, plan: ClusterPlan, acmeEmail?: string): string {
  const program = template.replace(/router: \{.*$/m, () => routerLine(plan, acmeEmail));
  if (plan.kind === "aws") return onAws(program, plan);
  const shared =
    plan.ports === "private" ? `const myAddresses = ${list(plan.addresses ?? PLACEHOLDER)};\n` : "";
  return onHosts(program, plan).replace(/^const cluster/m, `${shared}$&`);
}

/** The property of a Compose application that opens the ports of its file. */
export function portsLine({ ports }: ClusterPlan): string | undefined {
  if (ports === undefined) return undefined;
  return ports === "public"
    ? `portCidrs: ["0.0.0.0/0"], // everyone reaches the file's ports, except those of databases, well-known admin tools and localhost`
    : `portCidrs: myAddresses, // only these reach the file's ports; for everyone, write ["0.0.0.0/0"]`;
}

function ownNetworks({ kind, ports, addresses = PLACEHOLDER }: ClusterPlan): string {
  return kind === "aws" || ports === "private" ? "myAddresses" : list(addresses);
}

function routerLine(plan: ClusterPlan, acmeEmail?: string): string {
  const email = acmeEmail === undefined ? "" : `, acmeEmail: ${JSON.stringify(acmeEmail)}`;
  if (!plan.isPublic && (plan.domain !== undefined || plan.needsCertificates))
    return [
      "router: {",
      `  cidrs: ["0.0.0.0/0"]${email}, // Let's Encrypt must reach it`,
      `  routeCidrs: ${ownNetworks(plan)}, // only these may use the routes; to let everyone in, remove this line`,
      "},",
    ].join("\n  ");
  if (plan.isPublic)
    return `router: { cidrs: ["0.0.0.0/0", "::/0"]${email} }, // everyone reaches the routes, which Let's Encrypt needs`;
  return `router: { cidrs: ${ownNetworks(plan)}${email} }, // only these reach the routes; for everyone, write ["0.0.0.0/0"]`;
}

function onAws(program: string, { region, masterType, keyName, privateKeyFile, addresses }: AwsPlan): string {
  const values: Partial<Record<string, string>> = { region, masterType, keyName, privateKeyFile };
  return program
    .replace(REMINDER, keyName && privateKeyFile && addresses ? "" : "$&")
    .replace(/(?<=myAddresses = |adminCidrs: )\[.*\]/, (placeholder) =>
      addresses ? list(addresses) : placeholder,
    )
    .replace(/(\w+)(: | = )"[^"]*"/g, (whole, name: string, sign: string) =>
      values[name] === undefined ? whole : name + sign + JSON.stringify(values[name]),
    );
}

function onHosts(program: string, { logins, masterCount, bastion }: HostsPlan): string {
  const [first] = logins;
  if (first === undefined) return program;
  const names = logins.map((_, index) => (logins.length === 1 ? "server" : `server${index + 1}`));
  const own = (login: Login, key: keyof Login) => (login[key] === first[key] ? undefined : login[key]);
  const servers = logins.map((one, index) => {
    const host = {
      host: one.host,
      port: own(one, "port"),
      user: own(one, "user"),
      privateKeyFile: own(one, "privateKeyFile"),
    };
    return `const ${names[index]} = ${object(host)};\n`;
  });
  const ssh = {
    privateKeyFile: first.privateKeyFile,
    user: first.user,
    port: first.port === 22 ? undefined : first.port,
    ...(bastion && {
      bastionHost: bastion.host,
      bastionPort: own(bastion, "port"),
      bastionUser: own(bastion, "user"),
      bastionPrivateKeyFile: own(bastion, "privateKeyFile"),
    }),
  };
  const lines = [
    `masters: [${names.slice(0, masterCount).join(", ")}],`,
    `agents: [${names.join(", ")}], // to grow, add hosts at the end: the data is on the first`,
    `ssh: ${object(ssh)},`,
    "firewall: true, // closes all ports but those of SSH and the cluster",
  ];
  return program
    .replace(/masters: [^]*?ssh: .*/, () => lines.join("\n  "))
    .replace(REMINDER, () => servers.join(""));
}

function list(texts: readonly string[]): string {
  return `[${texts.map((text) => JSON.stringify(text)).join(", ")}]`;
}

function object(members: Readonly<Record<string, string | number | undefined>>): string {
  const given = Object.entries(members).filter(([, value]) => value !== undefined);
  return `{ ${given.map(([name, value]) => `${name}: ${JSON.stringify(value)}`).join(", ")} }`;
}

/** It needs the most while its backup runs: 512 MiB, beside the database and two replicas of `web`. */
export const EXAMPLE: Omit<Workload, "isPublic"> = { needs: { cpus: 1, memoryMiB: 1024 }, volumeGiB: 10 };

/** Fits the example application to its domain and to a small machine. */
export function exampleProgram(template: string, plan: ClusterPlan): string {
  // All accounts of AWS share the names of buckets.
  const program = fitted(template, plan).replace(
    /(?<=^const bucket = ".*-)0{8}/m,
    randomBytes(4).toString("hex"),
  );
  if (plan.domain === undefined) return program;
  return program.replace(/(routes: \[\{ )(.*?) *\/\/.*/, `$1host: "${plan.domain}", $2`);
}

/** Lowers the reservations of the tasks below their default, which stays their limit. One machine cannot spread replicas. */
function fitted(template: string, plan: ClusterPlan): string {
  const machines = plan.kind === "aws" ? 1 : plan.logins.length;
  if (machines === 0) return template;
  return template
    .replace('taskName: "database",', "$& memoryMiB: 256, memoryLimitMiB: 768,")
    .replace(/taskName: "web",|jobName: "nightly",/g, "$& memoryMiB: 128, memoryLimitMiB: 768,")
    .replace(" spread: true,", machines === 1 ? "" : "$&");
}
