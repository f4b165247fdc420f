import * as os from "node:os";
import * as path from "node:path";
import { existingNetwork } from "../../aws/moto/existing-network";
import { type MachineReports, receiveMachineReports } from "../../aws/moto/machine-reports";
import { type Moto, startMoto } from "../../aws/moto/moto";
import type { CloudHooks } from "../../aws/provider";
import type { Template } from "../../../client/stacks/template";
import type { Evaluate } from "../expressions";
import { hasPluginCache } from "../user-settings";
import { announceDownload, watchDownloads } from "./downloads";
import { isSimulatedAws, loopbackAwsEnvironment, useLoopbackAws, usualRegion } from "./loopback-aws";

/** Options for running the real AWS provider. */
export interface RealProviderOptions {
  /** Functions that make machines of the instances. */
  readonly hooks: CloudHooks;
  /** Folder that only this project uses. */
  readonly directory: string;
  /** Folder for temporary files of Terraform. */
  readonly temporary: string;
  /** Called with each line to print for people. */
  readonly print: (line: string) => void;
}

/** File with the calls of the AWS API, in the folder of the project. */
export const CALLS_FILE = "aws-calls.log";

/** Folder for downloaded providers, in that for caches. */
const CACHE = "cdktf-mesos/terraform-providers";

/** The real provider `hashicorp/aws`, for which moto simulates AWS. */
export class RealProvider {
  /**
   * Starts moto, and installs it if it is missing. Terraform downloads the provider itself.
   *
   * @throws Error that names the fix, if Python or disk space is missing
   */
  public static async start(options: RealProviderOptions): Promise<RealProvider> {
    const pluginCache = path.join(process.env.XDG_CACHE_HOME || path.join(os.homedir(), ".cache"), CACHE);
    if (!hasPluginCache()) announceDownload(pluginCache, options.print);
    const reports = await receiveMachineReports(options.hooks);
    try {
      const moto = await startMoto(path.join(options.directory, CALLS_FILE), {
        MACHINES_URL: reports.url,
        // by which processes of a killed rehearsal are found
        TMPDIR: options.temporary,
      });
      return new RealProvider(moto, reports, pluginCache, watchDownloads(options));
    } catch (error) {
      reports.close();
      throw error;
    }
  }

  /** Regions and ids of objects that were created because a stack refers to them. */
  private readonly existing = new Set<string>();

  private constructor(
    private readonly moto: Moto,
    private readonly reports: MachineReports,
    /** Folder in which Terraform keeps downloaded providers, unless the user has chosen one. */
    public readonly pluginCache: string,
    private readonly stopWatching: () => void,
  ) {}

  /** Address of moto on this host, as `host:port`. */
  public get server(): string {
    return new URL(this.moto.url).host;
  }

  /**
   * Environment variables for Terraform.
   *
   * @param inside address of moto in the sandbox, as `host:port`
   */
  public environment(inside: string): Record<string, string> {
    return loopbackAwsEnvironment(inside.split(":").at(-1) ?? "");
  }

  /** Address of a name that the stacks or the provider use. */
  public addressOf(name: string): string | undefined {
    return isSimulatedAws(name) ? "127.0.0.1" : this.reports.addressOfRecord(name);
  }

  /**
   * Keeps a stack away from real accounts, and creates the network to which it refers.
   *
   * @param stack is changed
   */
  public async prepare(
    stack: Template,
    evaluate: Evaluate,
    variables: Readonly<Record<string, string>>,
  ): Promise<void> {
    const regions = await evaluate(useLoopbackAws(stack));
    // without one in the stack, the provider takes that of the environment
    for (const region of new Set([...regions, ...(regions.length === 0 ? [usualRegion()] : [])])) {
      if (region === undefined) continue;
      for (const { id, action, parameters } of existingNetwork(stack, region, variables)) {
        const place = `${region} ${id}`;
        if (this.existing.has(place)) continue;
        this.existing.add(place);
        await this.moto.ec2(action, parameters, { region, id });
      }
    }
  }

  /** Ends moto. */
  public async close(): Promise<void> {
    this.stopWatching();
    await this.moto.close();
    this.reports.close();
  }
}
