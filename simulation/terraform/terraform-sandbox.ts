import * as fs from "node:fs";
import type { Socket } from "node:net";
import * as path from "node:path";
import type { SimulatedAccount } from "../aws/account/simulated-account";
import { formatAddress, parseAddress } from "../../lib/contracts/ipv4";
import { isProject } from "../../client/stacks/cdktf-json";
import { readStacksAround, writeStacksAround } from "../../client/stacks/stack-files";
import type { Template } from "../../client/stacks/template";
import { OWN_PROGRAMS } from "../../client/terminal/find-program";
import { originalTerraform } from "../../client/terraform/provide-terraform";
import type { RealProvider } from "./real-provider/real-provider";
import { addressesIn } from "./connections";
import { adoptHostsWith, declaredHosts } from "./declared-hosts";
import { storeImagesOnMasters } from "./ecr-images";
import { type ExistingCluster, existingClusters } from "./existing-clusters";
import { type Evaluate, evaluate } from "./expressions";
import { fillHome, placeKey } from "./key-files";
import { addressInName } from "./names";
import { replaceOtherProviders, withStandInsCreated } from "./other-providers";
import { makeUpPasswords } from "./passwords";
import { prepareConnections } from "./prepare-connections";
import { Sandbox } from "./sandbox";
import { storeStatesIn, type Stacks } from "./state-backend";
import { fetchSecretsWith, hasStoredSecrets, MADE_UP_SECRETS } from "./stored-secrets";

/** Options for running Terraform. */
export interface TerraformSandboxOptions {
  /** Folder of the rehearsal. */
  readonly directory: string;
  /** Folder of the rehearsed project in it. */
  readonly project: string;
  /** Home of Terraform, in the folder of the rehearsal. */
  readonly home: string;
  readonly account: Pick<
    SimulatedAccount,
    | "privateKeyFile"
    | "sshPorts"
    | "sshServerAt"
    | "addBastion"
    | "addCluster"
    | "addHosts"
    | "adoptHost"
    | "fetchSecrets"
  >;
  /** Addresses of servers that the providers need, or of the providers themselves, as `host:port`. */
  readonly providers: readonly string[];
  /** Port of a simulated S3 on 127.0.0.1, in which stacks may keep their states. */
  readonly s3Port?: number;
  /** Finds the address in a DNS record of the stacks; undefined if there is none. */
  readonly recordOf: (name: string) => string | undefined;
  /**
   * The real AWS provider.
   *
   * @default - a simulated one
   */
  readonly realProvider?: Pick<RealProvider, "pluginCache" | "prepare">;
  /**
   * Called with all stacks before Terraform works on one. It may put a builder into `bin` of `builderFolder`.
   *
   * @default - scripts find a builder themselves, inside the sandbox
   */
  readonly prepareImages?: (stacks: readonly Template[]) => Promise<void>;
  /** Called with a message about a refused connection to an address without a machine, or about made-up secrets. */
  readonly warn: (line: string) => void;
}

/** First of the addresses for hosts outside the stacks that are given by name. The range is reserved, so no real host is in it. */
const UNUSED_ADDRESS = parseAddress("240.0.0.1") as number;

/** First of the addresses for servers of other providers. The range is reserved for benchmarks. */
const SERVER_ADDRESS = parseAddress("198.18.0.1") as number;

/** Folder of a rehearsal for the builder of images. It is removed with the sandbox. */
export function builderFolder(directory: string): string {
  return path.join(directory, OWN_PROGRAMS, "builder");
}

/** Runs Terraform for a rehearsal. A stack can connect only to machines of the rehearsal. */
export class TerraformSandbox {
  /**
   * Creates the sandbox.
   *
   * @throws Error that names the fix, when this host does not allow isolation
   */
  public static async start(options: TerraformSandboxOptions): Promise<TerraformSandbox> {
    const prepared = new TerraformSandbox(options);
    const { directory, home, account, providers } = options;
    prepared.sandbox = await Sandbox.start({
      directory,
      home,
      covers: fillHome(home, account.privateKeyFile),
      servers: providers,
      sharedPort: options.s3Port,
      ports: [...account.sshPorts],
      accept: (socket, address, port) => prepared.accept(socket, address, port),
      addressOf: (name) => prepared.addressOf(name),
      prepare: (folder, env) => prepared.queuePrepare(folder, env),
      pluginCache: options.realProvider?.pluginCache,
    });
    return prepared;
  }

  /** Stacks that are deployed together. None is deployed unless all of them can be. */
  public together: readonly string[] = [];
  private sandbox!: Sandbox;
  /** Addresses of the hosts outside the stacks that the rehearsal provides. */
  private readonly provided = new Map<string, string>();
  /** The servers that other providers would create, in the order of their addresses. */
  private readonly servers = new Set<string>();
  private readonly placed = new Set<string>();
  private readonly warned = new Set<string>();
  private readonly done = new Map<string, string>();
  private queued: Promise<unknown> = Promise.resolve();

  private constructor(private readonly options: TerraformSandboxOptions) {}

  /** Folder to put first in `PATH`. */
  public get programs(): string {
    return this.sandbox.programs;
  }

  /** Address of a provider inside the sandbox. */
  public inside(provider: string): string {
    return this.sandbox.reached.get(provider) ?? provider;
  }

  /** Ends the sandbox. */
  public close(): Promise<void> {
    return this.sandbox.close();
  }

  private accept(socket: Socket, address: string, port: number): boolean {
    const server = this.options.account.sshServerAt(address, port);
    server?.(socket);
    if (server === undefined)
      this.warnOnce(
        `refused a connection to ${address}, port ${port}: no machine of this rehearsal has that address`,
      );
    return server !== undefined;
  }

  private warnOnce(line: string): void {
    if (!this.warned.has(line)) this.options.warn(line);
    this.warned.add(line);
  }

  /** Keeps the masters from asking AWS. Each synth writes the launcher's own script again, also if the stack stays the same. */
  private makeUpSecrets(folder: string, stack: Template = {}): void {
    const { fetchSecrets } = this.options.account;
    if (fetchSecrets === undefined) return;
    fetchSecretsWith(fetchSecrets, folder);
    if (hasStoredSecrets(stack)) this.warnOnce(MADE_UP_SECRETS);
  }

  private addressOf(name: string): string | undefined {
    return this.provided.get(name.toLowerCase()) ?? this.options.recordOf(name);
  }

  /** Prepares one stack after another, because Terraform may work on several at once. */
  private queuePrepare(folder: string, env: Readonly<Record<string, string>>): Promise<string> {
    const queued = this.queued.then(() => this.prepare(folder, env));
    this.queued = queued.catch(() => undefined);
    return queued;
  }

  private async prepare(folder: string, variables: Readonly<Record<string, string>>): Promise<string> {
    const stacks = readStacksAround(folder);
    this.makeUpSecrets(folder, stacks.get(path.basename(folder)));
    const state = () => JSON.stringify([variables, ...stacks]);
    // Terraform is started several times for one deployment
    if (stacks.size === 0 || this.done.get(folder) === state()) return "";
    const foreign = storeStatesIn(this.projectOf(folder), stacks, this.options.s3Port);
    const names = [...new Set([path.basename(folder), ...this.together])].filter((name) => stacks.has(name));
    const problems: string[] = [];
    // before any host boots, because real images need the tasks' network
    await this.options.prepareImages?.([...stacks.values()]);
    // first, because other stacks may launch tasks on these hosts
    for (const name of names) problems.push(...(await this.addHosts(name, { stacks, variables })));
    if (problems.length > 0) return errorLines(problems);
    for (const name of names) {
      problems.push(...(foreign.get(name) ?? []));
      problems.push(...(await this.prepareStack(name, folder, { stacks, variables })));
    }
    if (problems.length > 0) return errorLines(problems);
    writeStacksAround(folder, stacks);
    this.done.set(folder, state());
    return "";
  }

  /** A test may create more projects in the rehearsal's folder. Each keeps its own states. */
  private projectOf(stackFolder: string): string {
    const { directory, project } = this.options;
    const [top = ""] = path.relative(directory, stackFolder).split(path.sep);
    return top !== ".." && isProject(path.join(directory, top)) ? path.join(directory, top) : project;
  }

  private evaluatorOf(stack: Template, variables: Project["variables"]): Evaluate {
    const { directory, home } = this.options;
    const env = { PATH: process.env.PATH, HOME: home, CHECKPOINT_DISABLE: "1", ...variables };
    const terraform = originalTerraform();
    const values = withStandInsCreated({ variable: stack.variable, locals: stack.locals });
    return (texts) => evaluate(texts.map(withStandInsCreated), { stack: values, env, terraform, directory });
  }

  /** Provides machines for the hosts of a stack's `HostCluster`s, and for their jump hosts. @returns the problems */
  private async addHosts(stack: string, { stacks, variables }: Project): Promise<readonly string[]> {
    const { account } = this.options;
    const configuration = stacks.get(stack) ?? {};
    const problems = replaceOtherProviders(configuration, (server) =>
      this.serverAddress(`${stack} ${server}`),
    );
    if (problems.length > 0) return problems.map((problem) => `${stack}: ${problem}`);
    const declared = await declaredHosts(configuration, this.evaluatorOf(configuration, variables));
    const made = addressesMade(stacks);
    const hosts = declared.hosts.filter(({ host }) => !made.has(host));
    if (account.adoptHost !== undefined) {
      const created = declared.hosts.filter(({ host }) => made.has(host)).map(({ name }) => name);
      const [unknown] = [...declared.unknown, ...created];
      if (unknown !== undefined) return [`${stack}: ${unknown}: ${UNKNOWN_HOST}`];
      adoptHostsWith(account.adoptHost, configuration);
    }
    await account.addHosts(hosts.map((one) => ({ ...one, address: this.provideAddress(one.host) })));
    for (const { host, user } of declared.bastions.filter((one) => !made.has(one.host)))
      await account.addBastion(this.provideAddress(host), user);
    return [];
  }

  private async prepareStack(
    stack: string,
    folder: string,
    { stacks, variables }: Project,
  ): Promise<readonly string[]> {
    const { account } = this.options;
    const configuration = stacks.get(stack) ?? {};
    makeUpPasswords(configuration);
    const isMachine = (host: string) => account.sshServerAt(this.addressFor(host)) !== undefined;
    const evaluateTexts = this.evaluatorOf(configuration, variables);
    storeImagesOnMasters(configuration);
    await this.options.realProvider?.prepare(configuration, evaluateTexts, variables);
    const made = addressesMade(stacks);
    for (const cluster of await existingClusters(configuration, evaluateTexts)) {
      const isOwn = cluster.hosts.some((host) => isMachine(host) || made.has(host));
      if (!isOwn) await this.addCluster(cluster);
    }
    const needs = await prepareConnections(configuration, {
      stack,
      privateKeyFile: account.privateKeyFile,
      isMachine,
      evaluate: evaluateTexts,
    });
    if (needs.problems.length > 0) return needs.problems;
    await this.sandbox.listen(needs.ports);
    for (const port of needs.ports) account.sshPorts.add(port);
    for (const bastion of needs.bastions) await this.addBastion(bastion);
    const place = path.join(path.dirname(folder), stack);
    const problems = await Promise.all(needs.keyFiles.map((file) => this.placeKeyAt(file, place)));
    return problems.flatMap((problem) => (problem === undefined ? [] : [`${stack}: ${problem}`]));
  }

  private async addBastion(host: string): Promise<void> {
    await this.options.account.addBastion(this.provideAddress(host));
  }

  private async addCluster({ hosts, masters }: ExistingCluster): Promise<void> {
    const addresses = hosts.map((host) => this.provideAddress(host));
    // an address translation may be between Terraform and the masters
    const own = masters.length === hosts.length && masters.every(isAddress) ? masters : addresses;
    await this.options.account.addCluster(
      hosts.map((name, index) => {
        const address = addresses[index] ?? "";
        return { name, address, mesosAddress: own[index] ?? address };
      }),
    );
  }

  private serverAddress(server: string): string {
    return formatAddress(SERVER_ADDRESS + [...this.servers.add(server)].indexOf(server));
  }

  /** Finds an address for a host that the rehearsal provides. */
  private provideAddress(written: string): string {
    const host = written.toLowerCase();
    const address = host === "localhost" ? "127.0.0.1" : formatAddress(UNUSED_ADDRESS + this.provided.size);
    const known = this.provided.get(host) ?? addressInName(host) ?? (isAddress(host) ? host : address);
    this.provided.set(host, known);
    return known;
  }

  /** The address of a host, if it is known, or else the host itself. */
  private addressFor(host: string): string {
    return this.provided.get(host.toLowerCase()) ?? addressInName(host) ?? host;
  }

  /** Puts the rehearsal's key where the stack expects one. @returns the reason if that is impossible */
  private async placeKeyAt(written: string, folder: string): Promise<string | undefined> {
    const { directory, project, account } = this.options;
    const file = path.resolve(folder, written);
    if (this.placed.has(file)) return undefined;
    this.placed.add(file);
    const isOwn = file.startsWith(`${directory}/`);
    if (isOwn && !file.startsWith(`${project}/`) && fs.existsSync(file) && !file.endsWith(".pub"))
      return undefined;
    try {
      if (isOwn) placeKey(file, account.privateKeyFile);
      else await this.sandbox.placeFile(account.privateKeyFile, file);
      return undefined;
    } catch (error) {
      this.placed.delete(file);
      return `the private key ${JSON.stringify(written)} must be a file the rehearsal can replace, got ${JSON.stringify((error as Error).message)}; give a path below your home`;
    }
  }
}

/** All stacks of a project, and the `TF_VAR_…` variables of Terraform. */
interface Project {
  readonly stacks: Stacks;
  readonly variables: Readonly<Record<string, string>>;
}

const UNKNOWN_HOST =
  "a rehearsal must be able to tell the login of each host of a HostCluster, got one that depends on AWS, a module, another stack " +
  "or a variable without a value; write its address, user and port into the program, set TF_VAR_NAME, or take them from a server " +
  "of another provider in the same stack. If the stack creates it on AWS, run: sudo npx cdktf-mesos lab";

/** Addresses and names that the stacks give to their own resources. */
function addressesMade(stacks: Stacks): Set<string> {
  return new Set([...stacks.values()].flatMap((one) => [...addressesIn(one)]));
}

function errorLines(problems: readonly string[]): string {
  return problems.map((problem) => `Error: ${problem}`).join("\n");
}

function isAddress(host: string): boolean {
  return /^[\d.]+$/.test(host);
}
