import { type ChildProcess, spawn } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { ORIGINAL_PROJECT } from "../../lib/contracts/context-keys";
import { temporaryFolder } from "../aws/account/leftovers";
import type { MachineSummary } from "../aws/account/loopback-cloud";
import type { SimulatedAccount } from "../aws/account/simulated-account";
import { awaitLocalScripts } from "../aws/account/stale-processes";
import { RAW_LINES_VARIABLE } from "../../client/terraform/raw-lines";
import { stackFolder, stackNames } from "../../client/stacks/stack-files";
import { synthesize } from "../../client/stacks/synthesize";
import { privateProgramsFolder } from "../../client/system/programs";
import { shellWord } from "../../lib/contracts/shell-word";
import { SIMULATED_SHELL, SIMULATED_VARIABLE } from "../../client/terraform/aws-environment";
import { WITHOUT_AWS } from "../terraform/real-provider/loopback-aws";
import { CALLS_FILE, RealProvider } from "../terraform/real-provider/real-provider";
import { builderFolder, TerraformSandbox } from "../terraform/terraform-sandbox";
import { startTestProvider, type TestProvider } from "../aws/provider";
import { reattachEnvironment } from "../aws/provider/reattach";
import { cdktfCli, LATE_MODULES } from "../../client/stacks/cdktf-cli";
import { type CommandRun, outputOf } from "./command-run";
import { FolderImages, type FolderImagesOptions } from "./folder-images/folder-images";
import { stageProject } from "./staged-project";

/** Arguments of Node for the CLI of cdktf in a simulation. */
export const CDKTF_PRELOADS = [
  "--require",
  LATE_MODULES,
  "--require",
  path.join(__dirname, "whole-output.js"),
];

/** Options for a project in a simulated account. */
export interface SimulatedProjectOptions {
  /** Folder of the cdktf project. */
  readonly source: string;
  /** Folder that only this project uses. */
  readonly directory: string;
  /**
   * Context to add to the copy's cdktf.json.
   *
   * @default - none
   */
  readonly context?: Readonly<Record<string, unknown>>;
  /**
   * Called with a message when a connection of Terraform is refused, because its target is no machine of the account, and when secrets
   * are made up.
   *
   * @default - writes the message to standard error
   */
  readonly warn?: (line: string) => void;
  /**
   * Run the real AWS provider, for which moto simulates AWS.
   *
   * @param print called with each line about its installation
   * @default - a simulated provider
   */
  readonly realProvider?: { readonly print: (line: string) => void };
  /**
   * Options for building images from folders.
   *
   * @default - Terraform's scripts look for a builder themselves, without the user's home and network
   */
  readonly folderImages?: FolderImagesOptions;
  /**
   * Port of a simulated S3 on 127.0.0.1. A stack whose backend has that endpoint keeps its state there.
   *
   * @default - all states are in files
   */
  readonly s3Port?: number;
}

/** Options for running a command. */
export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly onLine?: (line: string) => void;
  /** Called with each of Terraform's own lines while a command of these tools applies a plan. */
  readonly onRawLine?: (line: string) => void;
  /** Whether the command writes its standard output to ours, where it may redraw lines. That output is then not collected. */
  readonly sharesOutput?: boolean;
  /** Called with the started process, so that signals can be sent to it. */
  readonly onStart?: (child: ChildProcess) => void;
}

/** Variables that may give access to an account or to the user's keys. A stack's other variables keep their values. */
const ACCOUNT =
  /^(AWS_|TF_[^V]|TF_VAR_(.*_)?(access_key|secret_key|session_token|token)$|SSH_AUTH_SOCK$|SSH_AGENT_PID$)/;

export { ORIGINAL_PROJECT };

const CDKTF_MESOS = path.join(__dirname, "../../tools/bin/cdktf-mesos.js");

/** Name of the folder that is `HOME` for Terraform and `cdktf`. */
const HOME = "home";

/** A copy of a cdktf project, deployed by the real Terraform onto machines of a simulated account. */
export class SimulatedProject<A extends SimulatedAccount = SimulatedAccount> {
  /**
   * Copies the project for an account that has been started. Closing the project also closes the account.
   *
   * @throws Error when the folder is not a cdktf project that can be deployed
   */
  public static async start<A extends SimulatedAccount>(
    account: A,
    {
      source,
      directory,
      context,
      warn = (line) => void process.stderr.write(`${line}\n`),
      realProvider: real,
      folderImages,
      s3Port,
    }: SimulatedProjectOptions,
  ): Promise<SimulatedProject<A>> {
    let realProvider: RealProvider | undefined;
    try {
      const project = path.join(directory, "project");
      stageProject(source, project, {
        ...account.images?.context,
        ...context,
        ...(folderImages && { [ORIGINAL_PROJECT]: source }),
      });
      fs.rmSync(path.join(directory, "cloud.json"), { force: true });
      const { hooks } = account;
      const temporary = temporaryFolder(directory);
      realProvider = real && (await RealProvider.start({ hooks, directory, temporary, print: real.print }));
      const provider = await startTestProvider({
        projectDirectory: project,
        storeFile: path.join(directory, "cloud.json"),
        hooks,
      });
      const images = folderImages && new FolderImages(account.images, builderFolder(directory), folderImages);
      const sandbox = await TerraformSandbox.start({
        directory,
        project,
        account,
        warn,
        realProvider,
        s3Port,
        home: path.join(directory, HOME),
        providers: [...Object.values(provider.addresses), ...(realProvider ? [realProvider.server] : [])],
        prepareImages: images && ((stacks) => images.prepare(stacks)),
        recordOf: (name) => realProvider?.addressOf(name) ?? addressOfRecord(provider, name),
      }).catch(async (error: unknown) => {
        await provider.close();
        throw error;
      });
      return new SimulatedProject(project, directory, account, provider, sandbox, realProvider, images);
    } catch (error) {
      await realProvider?.close();
      await account.close();
      throw error;
    }
  }

  private constructor(
    /** Folder of the copy. */
    public readonly project: string,
    private readonly directory: string,
    public readonly account: A,
    public readonly provider: TestProvider,
    private readonly sandbox: TerraformSandbox,
    private readonly realProvider?: RealProvider,
    private readonly images?: FolderImages,
  ) {}

  /** Runs `cdktf-mesos deploy`, `diff` or `destroy`, or another command of these tools. */
  public cdktfMesos(args: readonly string[], options: RunOptions = {}): Promise<CommandRun> {
    this.sandbox.together = args.slice(1).filter((arg) => !arg.startsWith("-"));
    return this.run(process.execPath, [CDKTF_MESOS, ...args], this.project, options);
  }

  /**
   * Synthesizes the copy, or that of another project.
   *
   * @throws Error with the program's output, if it fails
   */
  public synthesize(folder = this.project): void {
    synthesize(folder, this.environment());
  }

  /** Runs the project's own `cdktf`. */
  public cdktf(args: readonly string[], options: RunOptions = {}): Promise<CommandRun> {
    this.sandbox.together = args.slice(1).filter((arg) => !arg.startsWith("-"));
    const command = [...CDKTF_PRELOADS, cdktfCli(this.project).program, ...args];
    return this.run(process.execPath, command, this.project, options);
  }

  /** Names of the stacks that were synthesized last. */
  public stacks(): string[] {
    return stackNames(this.project);
  }

  /** Runs Terraform in a stack's folder. */
  public terraform(stack: string, args: readonly string[], options: RunOptions = {}): Promise<CommandRun> {
    return this.run("terraform", args, stackFolder(this.project, stack), options);
  }

  /** A stack's state as Terraform keeps it; empty where there is none, or an interrupt left a file without content. */
  public state(stack: string): TerraformState {
    const file = path.join(this.project, `terraform.${stack}.tfstate`);
    const text = fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "";
    return text === "" ? { resources: [] } : (JSON.parse(text) as TerraformState);
  }

  /** Running machines that are in no state. On a real account they would cost money until someone finds them. */
  public orphans(stacks: readonly string[]): MachineSummary[] {
    const known = new Set(
      stacks
        .flatMap((stack) => this.state(stack).resources.flatMap(({ instances }) => instances))
        .map(({ attributes }) => attributes.id),
    );
    return this.account.machines().filter(({ id }) => !known.has(id));
  }

  /**
   * Writes a file for a shell to source, so that `cdktf` and `terraform` work on the copy there as they do here.
   *
   * @param others more variables to set
   */
  public writeEnvironment(file: string, others: Readonly<Record<string, string>> = {}): void {
    const all = { ...this.variables(), ...others };
    const variables = Object.entries(all).filter(([name]) => name !== "PATH");
    const lines = variables.map(([name, value]) => `export ${name}=${shellWord(value)}`);
    // that shell may have another PATH
    lines.push(`export PATH=${shellWord(this.sandbox.programs)}:"$PATH"`);
    const privatePrograms = privateProgramsFolder();
    if (privatePrograms !== undefined) lines.push(`PATH=$PATH:${shellWord(privatePrograms)}`);
    const text = [`unset $(compgen -e | grep -E '${ACCOUNT.source}')`, ...lines];
    fs.writeFileSync(file, `${text.join("\n")}\n`);
  }

  /** Stops everything and deletes the copy with its states. */
  public async close(): Promise<void> {
    await awaitLocalScripts(this.directory);
    await this.images?.close();
    await this.sandbox.close();
    await this.realProvider?.close();
    await this.provider.close();
    await this.account.close();
    for (const entry of ["project", "cloud.json", "tmp", HOME, "terraform.rc", CALLS_FILE]) {
      fs.rmSync(path.join(this.directory, entry), { recursive: true, force: true });
    }
  }

  /** Runs any program with the environment of the rehearsal. */
  public run(
    command: string,
    args: readonly string[],
    cwd: string,
    { env = {}, onLine, onRawLine, sharesOutput, onStart }: RunOptions = {},
  ): Promise<CommandRun> {
    const child = spawn(command, args, {
      cwd,
      env: { ...this.environment(), ...env, ...(onRawLine && { [RAW_LINES_VARIABLE]: "true" }) },
      stdio: ["ignore", sharesOutput ? "inherit" : "pipe", "pipe", ...(onRawLine ? ["ipc" as const] : [])],
    });
    child.on("message", (line) => typeof line === "string" && onRawLine?.(line));
    onStart?.(child);
    return outputOf(child, onLine);
  }

  /** The caller's environment without variables that give access to an account, plus the rehearsal's variables. */
  private environment(): NodeJS.ProcessEnv {
    const own = Object.entries(process.env).filter(([name]) => !ACCOUNT.test(name));
    // nobody is there to answer if Terraform asks for the value of a variable
    return { ...Object.fromEntries(own), ...this.variables(), TF_INPUT: "0" };
  }

  /** Environment variables that make `cdktf` and `terraform` work on the copy. */
  public variables(): Record<string, string> {
    const temporary = temporaryFolder(this.directory);
    const home = path.join(this.directory, HOME);
    const { aws, null: none } = this.provider.addresses;
    const { realProvider: real } = this;
    const settings = path.join(this.directory, "terraform.rc");
    for (const folder of [temporary, home]) fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(settings, "");
    return {
      // a Terraform outside the sandbox finds no provider at these addresses, so it does nothing
      ...reattachEnvironment({
        ...(!real && { aws: this.sandbox.inside(aws) }),
        null: this.sandbox.inside(none),
      }),
      ...WITHOUT_AWS,
      ...real?.environment(this.sandbox.inside(real.server)),
      PATH: `${this.sandbox.programs}:${process.env.PATH}`,
      TERRAFORM_BINARY_NAME: "terraform",
      [SIMULATED_VARIABLE]: "true",
      [`TF_VAR_${SIMULATED_SHELL}`]: "true",
      CHECKPOINT_DISABLE: "1",
      DISABLE_VERSION_CHECK: "1",
      FORCE_COLOR: "0",
      // gets the host keys of machines that are soon gone
      HOME: home,
      // gets the folders that an interrupted deployment leaves
      TMPDIR: temporary,
      TF_CLI_CONFIG_FILE: settings,
      TF_VAR_private_key_file: this.account.privateKeyFile,
      TF_VAR_aws_key_name: "rehearsal",
      TF_VAR_admin_cidrs: '["127.0.0.0/8"]',
      TF_VAR_ssh_port: String(this.account.sshPort),
    };
  }
}

/** Address of a name in the stacks' DNS records. */
function addressOfRecord({ cloud }: TestProvider, name: string): string | undefined {
  const records = cloud.objects("aws_route53_record");
  const found = records.find((record) => [record.fqdn, record.name].includes(name));
  const [address] = Array.isArray(found?.records) ? found.records : [];
  return typeof address === "string" ? address : undefined;
}

/** The parts of a Terraform state that are read here. */
export interface TerraformState {
  readonly resources: readonly {
    readonly type: string;
    readonly name: string;
    readonly mode: string;
    readonly instances: readonly { readonly attributes: { readonly id: string } & Record<string, unknown> }[];
  }[];
}
