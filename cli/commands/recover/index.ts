import type { Command } from "commander";
import { collect, fingerprint, parser, repeated } from "../../command-line/parsers";
import { applying, phasedCommand } from "../../command-line/deploy-options";

const HELP = `
Run it in the project's folder after a host of your own is lost. If the new
server has another address, put that into the program first. It works with or
without the Terraform state.

It lists what is lost, and asks. No task starts on a volume before that is
restored, and a volume that still has its data stays as it is. After a failure
or Ctrl-C, run the command again.

Recover production first, and then each environment that shares its hosts.

Examples:
  npx cdktf-mesos recover
  npx cdktf-mesos recover --stack staging
  npx cdktf-mesos recover --backup blog-data=4f2a9c1e --start-empty cache
  npx cdktf-mesos recover --auto-approve --fingerprint SHA256:…

Exit codes:
  0    the cluster is recovered, or nothing was lost
  2    it failed or was refused, or you did not confirm
  130  stopped by Ctrl-C`;

const backup = parser("a volume and the id of a backup, like blog-data=4f2a9c1e", (text) =>
  /^[^=]+=[0-9a-f]+$/.test(text) ? (text.split("=") as [string, string]) : undefined,
);

export const command: Command = phasedCommand("recover")
  .description("Set up new or reinstalled hosts, restore their volumes, and then deploy the services.")
  .option(
    "--from <repository>",
    "repository of restic (default: the volume's VolumeBackup, or else RESTIC_REPOSITORY)",
  )
  .option(
    "--backup <volume=id>",
    "restore this backup instead of the newest; may be given several times",
    (text, others?: ReadonlyMap<string, string>) => new Map(others).set(...backup(text)),
  )
  .option(
    "--start-empty <volume>",
    "let a lost volume start without data; may be given several times",
    collect,
  )
  .option(
    "--fingerprint <SHA256:…>",
    "accept this new host key without a question; may be given several times",
    repeated(fingerprint),
  )
  .option(
    "--abandon <address>",
    "give up an old host although it still answers; may be given several times",
    collect,
  )
  .option("--allow-unset", "go on although variables of Compose services have no value")
  .option("--skip-url-check", "do not request the URLs afterwards")
  .addHelpText("after", HELP)
  .action(applying(() => (require("./recover") as typeof import("./recover")).recover));
