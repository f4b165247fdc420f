import { FOR_SCRIPTS } from "../../../lib/contracts/terraform-names";
import { clusterOf } from "../../../client/cluster/deployed-cluster";
import { ipv6Addresses, routerReports } from "../../../client/cluster/routes";
import {
  DESCRIBING_OUTPUTS,
  hasDeclared,
  type StackOutputs,
} from "../../../client/cluster/outputs/cluster-outputs";
import { outputsInLocalState } from "../../../client/stacks/local-state";
import { hasStack, readStack, stackFolder } from "../../../client/stacks/stack-files";
import type { Template } from "../../../client/stacks/template";
import { print, progress } from "../../../client/terminal/print";
import { printable } from "../../../client/terminal/text";
import { provisionerEventIn } from "../../../client/terraform/apply-line";
import { jsonIn, runTerraform } from "../../../client/terraform/run-terraform";
import type { Session } from "../session";
import { checkUrls } from "../url-check";
import { allowedNetwork, ownAddress } from "../url-check/network";
import { RAW_LINES_VARIABLE } from "../../../client/terraform/raw-lines";
import {
  declaredSite,
  type NamedTemplate,
  outputAt,
  servingClusters,
  type ServingCluster,
  urlLines,
} from "./urls";

/** Outputs that the library and cdktf add. The command prints the URLs itself, with their paths. */
const INTERNAL =
  /^(?:mesos_cluster_.+_[0-9a-f]{8}$|mesos_urls$|mesos_volumes_|mesos_upload_|cross-stack-output-)/;

const CHECK_AGAIN = "The deploy itself has succeeded. To check again, run: npx cdktf-mesos open --check";

/** The end of a deploy: the user's own outputs, and the URLs. Remote states are read while Terraform plans. */
export class Results {
  private readonly clusters: readonly ServingCluster[];
  /** Names of the user's own outputs, by stack. */
  private readonly own: ReadonlyMap<string, readonly string[]>;
  /** Outputs of the stacks that matter; undefined if they cannot be read. */
  private readonly outputs = new Map<string, Promise<StackOutputs | undefined>>();
  /** The reasons why host names have no certificate. */
  private readonly uncertified = new Map<string, string>();
  private readonly printed: (readonly [ServingCluster, StackOutputs])[] = [];

  /** @param chosen the stacks that are deployed */
  constructor(
    private readonly session: Pick<Session, "project" | "all" | "stop">,
    chosen: readonly NamedTemplate[],
  ) {
    const all = session.all.flatMap(({ name }) => {
      const folder = stackFolder(session.project, name);
      return (
        chosen.find((one) => one.name === name) ??
        (hasStack(folder) ? { name, template: readStack(folder) } : [])
      );
    });
    // the URLs of simulated machines do not answer on this computer, so the simulation prints its own
    this.clusters = process.env[RAW_LINES_VARIABLE] ? [] : servingClusters(chosen, all);
    this.own = new Map(chosen.map(({ name, template }) => [name, ownOutputNames(template)]));
    for (const { name } of all) {
      if (this.own.get(name)?.length || this.clusters.some(({ stack }) => stack === name)) this.begin(name);
    }
  }

  /** Takes a line of the output of an apply. */
  public readonly hear = (line: string): void => {
    const lacking = provisionerEventIn(line)?.uncertified;
    if (lacking !== undefined) this.uncertified.set(lacking.host, lacking.reason);
  };

  /** Reads the outputs of a stack again, after an apply. */
  public changed(stack: string): void {
    if (this.outputs.has(stack)) this.begin(stack);
  }

  /** Prints the results. It never fails, because the deploy has succeeded. */
  public async print(): Promise<void> {
    const [values, urls]: [string[], string[]] = [[], []];
    for (const [stack, early] of this.outputs) {
      // the first attempt fails if the stack needed an init
      const outputs = (await early) ?? this.fromFile(stack) ?? (await this.read(stack));
      const clusters = this.clusters.filter((one) => one.stack === stack);
      try {
        if (outputs === undefined) throw new Error("terraform output has failed");
        values.push(...this.valueLines(stack, outputs));
        urls.push(...clusters.flatMap((one) => urlLines(one, outputs, this.uncertified)));
        this.printed.push(...clusters.map((one) => [one, outputs] as const));
      } catch {
        if (this.session.stop.signal.aborted) return;
        progress(
          `${stack}: its outputs could not be read${clusters.length > 0 ? "; for the URLs, run: npx cdktf-mesos open" : ""}`,
        );
      }
    }
    for (const lines of [values, urls]) if (lines.length > 0) print(["", ...lines.map(printable)].join("\n"));
  }

  /**
   * Requests the printed URLs, and warns of those that do not work. It never fails either.
   *
   * @param services those that were deployed; none means all
   */
  public async check(services: readonly string[]): Promise<void> {
    const { project, stop } = this.session;
    const network = allowedNetwork(stop.signal);
    if (network === undefined) return;
    const checks = this.printed.map(async ([serving, outputs]) => {
      const cluster = outputAt(serving.path, outputs);
      if (cluster === undefined) return [];
      // without an ssh-agent of our own, which might ask for a passphrase
      const login = () => clusterOf(cluster, stackFolder(project, serving.stack));
      const live = {
        uncertified: this.uncertified,
        ownAddress: async () => ownAddress(login()),
        ipv6Addresses: async () => ipv6Addresses(await routerReports(login())),
      };
      const { warnings, hints, maintenance } = await checkUrls(
        { ...declaredSite(serving, cluster, services), ...live },
        network,
      );
      return [
        ...warnings,
        ...(warnings.length > 0 ? [CHECK_AGAIN] : []),
        ...hints,
        ...(maintenance ? [maintenance] : []),
      ];
    });
    const notice = setTimeout(() => progress("checking the URLs from this computer"), 1000);
    const lines = await Promise.all(checks).catch((error: Error) => [
      [`the URLs could not be checked: ${error.message}`],
    ]);
    clearTimeout(notice);
    if (lines.flat().length > 0 && !stop.signal.aborted) progress(["", ...lines.flat()].join("\n"));
  }

  private valueLines(stack: string, outputs: StackOutputs): string[] {
    const prefix = this.own.size > 1 ? `${stack}.` : "";
    return (this.own.get(stack) ?? []).flatMap((name) => {
      const { value, sensitive } = (outputs[name] ?? {}) as { value?: unknown; sensitive?: boolean };
      if (value === undefined || sensitive) return [];
      return `${prefix}${name} = ${typeof value === "string" ? value.trimEnd() : JSON.stringify(value)}`.split(
        "\n",
      );
    });
  }

  /** Starts Terraform if it is needed. A file is read at the end. */
  private begin(stack: string): void {
    this.outputs.set(stack, this.fromFile(stack) ? Promise.resolve(undefined) : this.read(stack));
  }

  private fromFile(stack: string): StackOutputs | undefined {
    return outputsInLocalState(stackFolder(this.session.project, stack)) as StackOutputs | undefined;
  }

  private read(stack: string): Promise<StackOutputs | undefined> {
    const { project, stop } = this.session;
    return runTerraform(["output", "-no-color", "-json"], {
      folder: stackFolder(project, stack),
      signal: stop.signal,
    })
      .then(({ code, output }) => (code === 0 ? jsonIn<StackOutputs>(output) : undefined))
      .catch(() => undefined);
  }
}

/** Names of the outputs that the user has declared, and that are not sensitive. */
export function ownOutputNames({ output = {} }: Template): string[] {
  const ofApp = hasDeclared(output) ? DESCRIBING_OUTPUTS : [];
  return Object.entries(output as Record<string, { sensitive?: boolean; "//"?: unknown }>)
    .filter(([name, { sensitive }]) => !sensitive && !INTERNAL.test(name) && !ofApp.includes(name))
    .filter(([, block]) => block["//"] !== FOR_SCRIPTS)
    .map(([name]) => name);
}
