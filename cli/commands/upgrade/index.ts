import { Command } from "commander";
import { collect } from "../../command-line/parsers";
import { upgrade } from "./upgrade";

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

export const command: Command = new Command("upgrade")
  .description("Install a newer cdktf-mesos, show its breaking changes and the plan, ask, and deploy.")
  .argument("[source]", "the folder of a clone, a tarball, or a git URL with an optional #TAG")
  .option("--project <folder>", "the project to upgrade (default: the current folder)")
  .option("--no-deploy", "only install, check the synth, and show the breaking changes")
  .option("--auto-approve", "do not ask; needed to deploy without a terminal")
  .option("--var <name=value>", "set a Terraform variable; may be given several times", collect)
  .option("--var-file <file>", "read variables from a file; may be given several times", collect)
  .option("--verbose", "also show Terraform's own output")
  .addHelpText("after", HELP)
  .action(upgrade);
