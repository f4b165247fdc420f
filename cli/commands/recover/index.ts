import { createRequire } from "node:module";
import { type Command, InvalidArgumentError } from "commander";
import { collect } from "../../command-line/parsers";
import { stepCommand } from "../../command-line/step-options";
import { afterSynth, requireTerminal } from "../../deploy/start";
import { fingerprint } from "../accept-host-key";
import type { RecoverOptions } from "./options";

const require = createRequire(__filename);

const HELP = `
Run it in the project's folder after a host of your own is lost. If the new
server has another address, put that into the program first. It works with or
without the Terraform state.

It lists what is lost, and asks. No task starts on a volume before that is
restored, and a volume that still has its data stays as it is. After a failure
or Ctrl-C, run the command again.

Examples:
  npx cdktf-mesos recover
  npx cdktf-mesos recover --backup blog-data=4f2a9c1e --start-empty cache
  npx cdktf-mesos recover --auto-approve --fingerprint SHA256:…

Exit codes:
  0    the cluster is recovered, or nothing was lost
  2    it failed or was refused, or you did not confirm
  130  stopped by Ctrl-C`;

export const command: Command = stepCommand("recover")
  .description("Set up new or reinstalled hosts, restore their volumes, and then deploy the services.")
  .option(
    "--from <repository>",
    "repository of restic (default: the volume's VolumeBackup, or else RESTIC_REPOSITORY)",
  )
  .option(
    "--backup <volume=id>",
    "restore this backup instead of the newest; may be given several times",
    backup,
  )
  .option(
    "--start-empty <volume>",
    "let a lost volume start without data; may be given several times",
    collect,
  )
  .option(
    "--fingerprint <SHA256:…>",
    "accept this new host key without a question; may be given several times",
    (text: string, others: string[] = []) => [...others, fingerprint(text)],
  )
  .option(
    "--abandon <address>",
    "give up an old host although it still answers; may be given several times",
    collect,
  )
  .option("--allow-unset", "go on although variables of Compose services have no value")
  .option("--skip-url-check", "do not request the URLs afterwards")
  .addHelpText("after", HELP)
  .action(async (_: unknown, self: Command) => {
    const options = self.optsWithGlobals<RecoverOptions>();
    requireTerminal(options);
    const load = () => require("./recover") as typeof import("./recover");
    await (await afterSynth(options, load)).recover(options);
  });

function backup(text: string, others?: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const [, volume, id = ""] = /^([^=]+)=([0-9a-f]+)$/.exec(text) ?? [];
  if (volume !== undefined) return new Map(others).set(volume, id);
  throw new InvalidArgumentError("It must be a volume and the id of a backup, like blog-data=4f2a9c1e.");
}
