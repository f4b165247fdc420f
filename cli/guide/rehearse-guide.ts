import * as fs from "node:fs";
import * as path from "node:path";
import { leftBehind, namespaceHoldersOf } from "../../simulation/aws/account/leftovers";
import { requireLinux } from "../../simulation/aws/account/namespace";
import { requirePrograms } from "../../simulation/rehearsal/needed-programs";
import { type RehearsedProject, startRehearsedProject } from "../../simulation/rehearsal/rehearsed-project";
import { makeRehearsalDirectory } from "../../simulation/rehearsal/run-directory";
import { openFront } from "../../simulation/rehearsal/front";
import { CDKTF_PRELOADS } from "../../simulation/project/simulated-project";
import { urlEnvironment } from "../../client/terminal/cluster-url";
import { guideEnvironment } from "./guide-environment";
import type { GuideReport } from "./guide-report";
import { GuideRun, type GuideRunOptions } from "./guide-run";
import type { Guide } from "./parse-guide";

/** Options for the rehearsal of a guide. */
export interface RehearseGuideOptions extends Pick<GuideRunOptions, "file" | "stepTimeoutSec" | "write"> {
  /** Folder of the cdktf project that the guide belongs to. */
  readonly source: string;
  /** Names of variables to pass on, besides those that the guide requires. */
  readonly others: readonly string[];
  /** Called with the run as soon as it can be interrupted. */
  readonly onStart: (run: GuideRun) => void;
}

/** Made-up variables for the steps, besides those of the rehearsal. None of them gives access to a real AWS account. */
const MADE_UP = {
  TF_VAR_access_key: "made-up",
  TF_VAR_secret_key: "made-up",
  TF_VAR_session_token: "",
};

/**
 * Runs a guide unchanged, in a copy of its project and against a simulated AWS account.
 *
 * @returns the report; its exit code is 2 if anything is left
 * @throws Error if this host cannot run a rehearsal, with the fix
 */
export async function rehearseGuide(guide: Guide, options: RehearseGuideOptions): Promise<GuideReport> {
  requireLinux(process.platform);
  requirePrograms();
  const directory = await makeRehearsalDirectory(options.source);
  const remove = () => fs.rmSync(directory, { recursive: true, force: true });
  const project = await startRehearsedProject({ source: options.source, directory, connected: true }).catch(
    (error: unknown) => {
      remove();
      throw error;
    },
  );
  const { sshPort } = project.account;
  const holders = new Set<string>();
  const advice = new Set<string>();
  let report: GuideReport;
  let inAccount: readonly string[] = [];
  try {
    const onStepEnd = () => {
      for (const holder of namespaceHoldersOf(directory)) holders.add(holder);
      for (const line of project.account.advice()) advice.add(line);
    };
    report = await play(guide, project, { ...options, onStepEnd });
  } finally {
    inAccount = project.provider.cloud.objects().map(({ id }) => `in the account: ${id}`);
    await project.close();
    remove();
  }
  const left = [...inAccount, ...leftBehind({ directory, sshPort, namespaceHolders: [...holders] })];
  const lines =
    left.length === 0
      ? ["nothing is left in the account or on this host"]
      : left.map((one) => `left: ${one}`);
  for (const line of [...advice, ...lines]) options.write(`guide: ${line}\n`);
  return { ...report, left, exitCode: left.length > 0 ? 2 : report.exitCode };
}

async function play(
  guide: Guide,
  project: RehearsedProject,
  { source, others, onStart, ...options }: RehearseGuideOptions & Pick<GuideRunOptions, "onStepEnd">,
): Promise<GuideReport> {
  const shop = await openFront(project.account);
  const presets = {
    ...MADE_UP,
    ...project.variables(),
    SHOP_URL: shop.url,
    ...urlEnvironment(shop.url),
    // the guide calls cdktf by itself
    NODE_OPTIONS: CDKTF_PRELOADS.map((arg) => JSON.stringify(arg)).join(" "),
  };
  const all = { ...process.env, ...presets };
  const env = guideEnvironment(all, guide.requiredVariables, [...others, ...Object.keys(presets)]);
  const run = new GuideRun(guide, { ...options, env, directory: project.project });
  onStart(run);
  options.write(`guide: a rehearsal of ${path.basename(source)}: no cloud and no cost\n`);
  return run.run().finally(() => shop.close());
}
