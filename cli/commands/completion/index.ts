import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Argument, Command, Option } from "commander";
import { EXIT_CODES } from "../../command-line/help";
import { print } from "../../../client/terminal/print";
import { candidates } from "./candidates";

const HELP = `
Tab then completes commands, options, and the services and stacks of the last
synth. The script also lets you leave out npx in a project's folder.

Install it once, and open a new shell:
  $ npx cdktf-mesos completion bash >>~/.bashrc
  $ npx cdktf-mesos completion zsh >>~/.zshrc
  $ npx cdktf-mesos completion fish >~/.config/fish/conf.d/cdktf-mesos.fish
${EXIT_CODES}`;

export const command: Command = new Command("completion")
  .description("Print the script for completion in your shell.")
  .addArgument(new Argument("<shell>").choices(["bash", "zsh", "fish"]))
  // For the scripts. They pass the arguments on standard input, one in each line, because one may be a secret.
  .addOption(new Option("--candidates").hideHelp())
  .addHelpText("after", HELP)
  .action((shell: string, options: { candidates?: boolean }) => {
    if (options.candidates) {
      candidates(readFileSync(0, "utf8").split("\n").slice(0, -1), process.cwd()).forEach(print);
    } else {
      process.stdout.write(readFileSync(join(__dirname, `completion.${shell === "bash" ? "sh" : shell}`)));
    }
  });
