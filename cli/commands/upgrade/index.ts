/** An upgrade replaces the files of this process. So all modules are loaded before, and the new version runs as another process. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as path from "node:path";
import { Command } from "commander";
import { textOrEmpty } from "../../../lib/contracts/text-file";
import { requireTerminal } from "../../deploy/start";
import { findOrigin } from "../../new-project/packages";
import { outputFolder, readProject } from "../../../client/stacks/stack-files";
import { print, progress } from "../../../client/terminal/print";
import { requireSimulatedShell } from "../../../client/terraform/aws-environment";
import { SafeStop } from "../../../client/terraform/safe-stop";
import { terraformCommand } from "../../command-line/deploy-options";
import { breakingLines } from "./changelog";
import { installVersion } from "./install-version";
import { findInstallation, type Installation, manifestIn, packageFolder, programOf } from "./installation";
import { chooseSource } from "./source";
import { runProgram } from "../../new-project/run-program";
import { clusterSummaries } from "../../../client/stacks/template";
import { shellWord } from "../../../lib/contracts/shell-word";

interface UpgradeOptions {
  readonly project?: string;
  readonly deploy: boolean;
  readonly autoApprove?: boolean;
  readonly var?: readonly string[];
  readonly varFile?: readonly string[];
  readonly verbose?: boolean;
}

/** Keeps the earlier changelog in the output folder until the deploy is done, so that a second attempt lists the same changes. */
const PENDING = "changelog-before-upgrade.md";

const HELP = `
Without a source, a project from git takes the newest commit of its URL, and a clone merges its upstream branch. With --project,
the source is the cdktf-mesos that you run, so a newer clone can upgrade a project that does not have this command yet.

If the installation or the synth fails, or you interrupt them, the project keeps its version. If you do not confirm the plan, the
new version stays installed. Your program, your settings and your keys are never edited.

If the cluster needs a migration, the deploy shows that plan. Afterwards, the command lists the machines that you can renew.

Exit codes:
  0    done
  1    it failed, or you did not confirm a plan
  130  stopped by Ctrl-C; 143 by SIGTERM, 129 by a closed terminal

Examples:
  $ npx cdktf-mesos upgrade
  $ npx cdktf-mesos upgrade ../cdktf-mesos
  $ npx cdktf-mesos upgrade 'git+https://example.com/cdktf-mesos.git#v0.4.0' --no-deploy
  $ npx cdktf-mesos upgrade --project ../blog-cluster`;

export const command: Command = terraformCommand("upgrade")
  .description("Install a newer cdktf-mesos, show its breaking changes and the plan, ask, and deploy.")
  .argument("[source]", "the folder of a clone, a tarball, or a git URL with an optional #TAG")
  .option("--project <folder>", "the project to upgrade (default: the current folder)")
  .option("--no-deploy", "only install, check the synth, and show the breaking changes")
  .option("--auto-approve", "do not ask; needed to deploy without a terminal")
  .addHelpText("after", HELP)
  .action(upgrade);

/** Installs a newer version in a project, and deploys it. */
async function upgrade(source: string | undefined, options: UpgradeOptions): Promise<void> {
  if (options.deploy) requireTerminal(options);
  using stop = new SafeStop();
  try {
    const installation = await findInstallation(options.project ?? ".", stop.signal);
    await install(installation, source, stop.signal);
    if (options.deploy) await deploy(installation, options, stop);
    else print("Nothing was deployed. For that, run npx cdktf-mesos deploy in the project.");
  } catch (error) {
    progress(`cdktf-mesos: ${(error as Error).message}`);
    process.exitCode = stop.exitCode ?? 1;
  }
}

async function install(
  installation: Installation,
  written: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { project, home, root, isClone } = installation;
  requireSimulatedShell(project);
  const source = chooseSource(written, installation, findOrigin().library);
  // as npx does in the project
  process.env.PATH = [
    ...[home, root].map((folder) => path.join(folder, "node_modules/.bin")),
    process.env.PATH,
  ].join(path.delimiter);
  const pending = path.join(outputFolder(project), PENDING);
  const changelog = () => textOrEmpty(path.join(packageFolder(installation), "CHANGELOG.md"));
  const version = () => manifestIn(packageFolder(installation)).version ?? "none";
  const before = { version: version(), changelog: textOrEmpty(pending) || changelog() };
  await installVersion(installation, source, signal);
  fs.writeFileSync(pending, before.changelog);
  print(
    `\nInstalled cdktf-mesos ${version()}; the project had ${before.version}.${isClone ? "" : " Commit the changed files."}`,
  );
  const [, pin] = source.place.split("#");
  if (written === undefined && source.kind === "git" && pin)
    print(`package.json asks for #${pin}. For another tag or commit, name its URL.`);
  print(["", ...breakingLines(before.changelog, changelog()), ""].join("\n"));
}

async function deploy(installation: Installation, options: UpgradeOptions, stop: SafeStop): Promise<void> {
  const args = [
    ...(options.autoApprove ? ["--auto-approve"] : []),
    ...(options.verbose ? ["--verbose"] : []),
    ...(options.var ?? []).map((variable) => `--var=${variable}`),
    ...(options.varFile ?? []).map((file) => `--var-file=${path.resolve(file)}`),
  ];
  const child = spawn(programOf(installation), ["deploy", ...args], {
    cwd: installation.project,
    stdio: "inherit",
  });
  // The deploy answers signals itself. It counts this one and the same Ctrl-C from the terminal as one.
  stop.tell = () => child.kill("SIGINT");
  const [code] = await once(child, "exit");
  if (code !== 0)
    throw new Error(
      "the new version is installed, but its deploy has not finished; to continue, run npx cdktf-mesos deploy in the project",
    );
  fs.rmSync(path.join(outputFolder(installation.project), PENDING), { force: true });
  progress("looking for machines to renew");
  print(["", "The upgrade is deployed.", ...(await remainingLines(installation, stop.signal))].join("\n"));
}

/** Describes the optional steps that are left after the deploy: machines to renew. */
async function remainingLines(installation: Installation, signal: AbortSignal): Promise<string[]> {
  const { project } = installation;
  const own = [...readProject(project)].flatMap(([stack, template]) =>
    clusterSummaries(template).flatMap(([, { name, isImported }]) => (isImported ? [] : { name, stack })),
  );
  const lines: string[] = [];
  for (const { name, stack } of own) {
    const args = ["renew", ...(own.length > 1 ? ["--stack", stack, "--cluster", name] : [])];
    const renew = `npx cdktf-mesos ${args.map(shellWord).join(" ")}`;
    try {
      const found = (
        await runProgram(project, [programOf(installation), ...args, "--dry-run", "--quiet"], signal)
      ).trim();
      if (found !== "")
        lines.push(`Renew the machines of ${name} with ${renew}:`, found.replace(/^/gm, "  "));
    } catch {
      lines.push(`The machines of ${name} could not be checked; run ${renew} --dry-run.`);
    }
  }
  if (lines.length === 0) return ["Nothing is left to do."];
  return [
    "These steps are optional. They can restart services, which then lose data outside volumes; see docs/upgrade.md.",
    ...lines,
  ];
}
