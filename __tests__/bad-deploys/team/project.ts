/** The project of a team: one server with production, staging and a preview, each with the services web and store. */
import * as fs from "node:fs";
import { basename, join } from "node:path";
import { stringify } from "yaml";

export const PEOPLE = ["ann", "bob"] as const;
export type Person = (typeof PEOPLE)[number];

export const ENVIRONMENTS = ["production", "staging", "pr-5"] as const;
export type Environment = (typeof ENVIRONMENTS)[number];

export const SERVICES = ["web", "store"] as const;
export type Service = (typeof SERVICES)[number];

export const PASSWORDS = ["first", "second"] as const;
export type Password = (typeof PASSWORDS)[number];

/** The only network that a private route admits. */
export const OFFICE = "127.0.0.0/8";

/** A `DataCopyPolicy`. Only production's counts. */
export interface Policy {
  readonly environments: readonly string[];
  /** Its job appends the environment and this word to each record, and then fails if it is `failing`. Without one, there is no job. */
  readonly job?: string;
}

export const ALL_BRANCHES = ["staging", "pr-*"];

/** All that people edit in one environment. */
export interface Sources {
  /** Differs whenever the task of web does, so that a replica shows which sources it is from. */
  readonly release: number;
  /** The code in the image of web. */
  readonly version: number;
  readonly port: number;
  readonly password?: Password;
  readonly isPrivate?: boolean;
  /** The place of a mistake with which web crashes. */
  readonly crash?: "code" | "variable";
  /** Whether web has a canary, and whether it fails one request in five, which no health check notices. */
  readonly hasCanary?: boolean;
  readonly isFlaky?: boolean;
  /** Whether a version that crashes keeps the default of `startTimeoutSec`. */
  readonly hasDefaultTimeout?: boolean;
  readonly policy: Policy;
}

export const FIRST: Sources = {
  release: 1,
  version: 1,
  port: 8080,
  password: "first",
  policy: { environments: ALL_BRANCHES, job: "1" },
};

export const hostOf = (environment: Environment): string => `${environment}.example.com`;

/** The full name of a service or a volume. */
export const nameIn = (environment: Environment, name: string): string =>
  `${environment === "production" ? "" : `${environment}-`}shop-${name}`;

export const passwordText = (password: Password): string => `${password}-only-for-this-test`;

/** The variables in the shell of a person. */
export function shellOf(root: string, person: Person): Record<string, string> {
  return {
    CDKTF_MESOS_PERSON: person,
    RESTIC_PASSWORD: "only-for-this-test",
    SOURCES: join(root, person),
    ...Object.fromEntries(PASSWORDS.map((one) => [`TF_VAR_${one}`, passwordText(one)])),
  };
}

/** A rehearsal runs a copy of the program, so all that changes is in a folder outside it. */
export const PROGRAM = `import { readFileSync } from "node:fs";
import { App, TerraformStack, TerraformVariable } from "cdktf";
import { ComposeApplication, DataCopyPolicy, Environment, HostCluster, RouteCertificate } from "cdktf-mesos";

const app = new App();
const production = new TerraformStack(app, "shop");
const server = { host: "192.0.2.11" };
const machines = new HostCluster(production, "Mesos", {
  clusterName: "shop", masters: [server], agents: [server],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" }, router: { cidrs: ["0.0.0.0/0"] },
});
const environment = new Environment(production, "Environment", { names: ["staging", "pr-*"] });
const { stack, name } = environment;
const folder = process.env.SOURCES + "/" + name;
const { route, password, startTimeoutSec, canary, policy } = JSON.parse(readFileSync(folder + "/props.json", "utf8"));
if (password) {
  const variable = new TerraformVariable(stack, password, { type: "string", sensitive: true });
  variable.addOverride("ephemeral", true);
  route.password = variable.stringValue;
}
const routes = [{ ...route, certificate: RouteCertificate.none() }];
const small = { memoryMiB: 64, cpus: 0.1 };
const cluster = environment.use(machines);
new ComposeApplication(stack, "Shop", {
  cluster, applicationName: "shop", files: [folder],
  services: { web: { ...small, routes, startTimeoutSec, canary }, store: small },
});
new DataCopyPolicy(stack, "Copies", { cluster, ...policy });
app.synth();
`;

/** Gives each person the first sources of each environment. @param busybox a tar archive with the programs of the images */
export function createSources(root: string, busybox: Buffer): void {
  for (const person of PEOPLE)
    for (const environment of ENVIRONMENTS) {
      for (const service of SERVICES) {
        const context = join(root, person, environment, service);
        fs.cpSync(join(__dirname, service), context, { recursive: true });
        fs.writeFileSync(join(context, "busybox.tar"), busybox);
      }
      writeSources(root, person, environment, FIRST);
    }
}

export function writeSources(root: string, person: Person, environment: Environment, sources: Sources): void {
  const { release, version, port, password, isPrivate, crash, hasDefaultTimeout, hasCanary, isFlaky } =
    sources;
  const write = (file: string, text: string) => fs.writeFileSync(join(root, person, environment, file), text);
  const mark = `${basename(root)} ${environment}`;
  const common = (own: number) => ({
    restart: "always",
    stop_signal: "SIGKILL",
    healthcheck: { test: `nc 127.0.0.1 ${own} </dev/null`, interval: "5s", start_period: "20s" },
  });
  const variables = {
    MARK: mark,
    RELEASE: release,
    PORT: port,
    ...(crash === "variable" && { CRASH: "yes" }),
    ...(isFlaky && { FLAKY: "yes" }),
  };
  const services = {
    web: { ...common(port), build: "web", command: "/app/serve", environment: variables },
    store: {
      ...common(8080),
      build: "store",
      command: ["httpd", "-f", "-p", "8080", "-h", "/app", "-r", `${mark} store`],
      volumes: ["data:/data"],
    },
  };
  const route = { host: hostOf(environment), port, cidrs: isPrivate ? [OFFICE] : undefined };
  const startTimeoutSec = crash && !hasDefaultTimeout ? 10 : undefined;
  const { environments, job } = sources.policy;
  const jobs = job ? [{ taskName: "shop-store", command: ["/app/mask", `${environment}-${job}`] }] : [];
  write("compose.yaml", stringify({ services, volumes: { data: {} } }));
  write(
    "props.json",
    JSON.stringify({
      route,
      password,
      startTimeoutSec,
      canary: hasCanary ? {} : undefined,
      policy: { environments, jobs },
    }),
  );
  write("web/app/version", `${version} ${crash === "code"}\n`);
}

/** The code in the images of web, by their tags. */
export class Images extends Map<string, { readonly version: number; readonly crashes: boolean }> {
  /** Adds those in the last synth of a project. */
  public learn(project: string): void {
    const list = (folder: string) =>
      fs.existsSync(folder) ? fs.readdirSync(folder).map((name) => join(folder, name)) : [];
    const assets = list(join(project, "cdktf.out/stacks")).flatMap((stack) => list(join(stack, "assets")));
    for (const context of assets.filter((one) => one.includes("shop-web_Files")).flatMap(list)) {
      const file = join(context, "context/app/version");
      const [version, crashes] = fs.existsSync(file) ? fs.readFileSync(file, "utf8").split(/\s/) : [];
      if (crashes) this.set(basename(context), { version: Number(version), crashes: crashes === "true" });
    }
  }
}
