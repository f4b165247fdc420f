import { Command, Option } from "commander";
import { nameStacks } from "../../client/stacks/environments";
import { afterSynth, requireTerminal } from "../deploy/start";
import { collect, numberParser } from "./parsers";

const parallelism = numberParser("a whole number from 1", /^\d{1,5}$/, 1);

/** A command with the options for Terraform's variables and output. */
export function terraformCommand(name: string): Command {
  return new Command(name)
    .option("--var <name=value>", "set a Terraform variable; may be given several times", collect)
    .option("--var-file <file>", "read variables from a file; may be given several times", collect)
    .option("--verbose", "also show Terraform's own output");
}

/** A command that runs Terraform on stacks, with the options that `deploy`, `diff` and `destroy` share. */
export function stackCommand(
  name: string,
  [argument, meaning] = ["[stack...]", "names of stacks or environments"],
): Command {
  return (
    terraformCommand(name)
      .argument(argument, `${meaning}, in which * matches any text (default: all)`)
      .addOption(skipSynthOption())
      .option(
        "--migrate-state",
        name === "diff"
          ? "check that the states can move to a changed backend"
          : "copy the states to a changed backend first",
      )
      .option("--force-state", "go on although the masters' records of the stack are outdated or differ")
      // the library's scripts read it too
      .on("option:force-state", () => (process.env.CDKTF_MESOS_FORCE_STATE = "true"))
      .option("--parallelism <number>", "resources to work on at once (default: 40 to 128)", parallelism)
      // cdktf's options, so that its command lines work as they are
      .addOption(new Option("--terraform-parallelism <number>").argParser(parallelism).hideHelp())
      .addOption(new Option("--skip-provider-lock").hideHelp())
      .addOption(new Option("--ignore-missing-stack-dependencies").hideHelp())
      .addOption(new Option("--no-color").hideHelp())
      .hook("preAction", (command) => {
        nameStacks(command.args);
        if (command.getOptionValue("parallelism") !== undefined) return;
        command.setOptionValue("parallelism", command.getOptionValue("terraformParallelism"));
      })
  );
}

/** A command that deploys an edit of the program in phases, with the options of `deploy` that it takes. */
export function phasedCommand(name: string): Command {
  return terraformCommand(name)
    .option("--auto-approve", "do not ask; needed without a terminal")
    .addOption(skipSynthOption());
}

/** The action of a command that asks before it applies a plan. `load` gives the function that does the work, and runs during the synth. */
export function applying<Args extends unknown[]>(load: () => (...args: Args) => Promise<void>) {
  return async function (this: Command, ...args: Args): Promise<void> {
    requireTerminal(this.opts());
    await (
      await afterSynth(this.opts(), load)
    )(...args);
  };
}

/** The option `--skip-synth`, for a command that runs the program first. */
export function skipSynthOption(): Option {
  return new Option("--skip-synth", "use the stacks that were synthesized last");
}

/** The option `--with-edits`, for a command that deploys stacks without a question. */
export function withEditsOption(): Option {
  return new Option(
    "--with-edits",
    "also deploy your undeployed edits that restart or remove services and jobs",
  );
}

/** The same for `deploy` and `diff`, which also take services. */
export function planCommand(name: string): Command {
  return stackCommand(name, [
    "[stack-or-service...]",
    "names of services, jobs, applications, environments or stacks; a stack's may be a pattern",
  ])
    .option("--pull", "give each tag the digest that it has in its registry now")
    .addOption(
      new Option("--from <environment>", "take the images that it runs, and build nothing").conflicts("pull"),
    )
    .option("--repair", "install all services and jobs again, and start those that do not run")
    .addHelpText("after", SERVICE_HELP);
}

const SERVICE_HELP = `
If you name a service or an application, the changes of other services stay pending. If a stack has the same name, write
STACK/NAME.`;

/** The part of the help that these commands share. */
export const STACK_HELP = `
Run it in the project's folder. It uses the same folders and states as cdktf, so you can switch between the two at any time. It
reads cdktf.json, terraform.tfvars, *.auto.tfvars and the TF_… variables. Without a cdktf.json, it runs main.ts.

If your program has an Environment, "all" means production. Name another environment, or set CDKTF_MESOS_ENVIRONMENT.`;

/** The help on interrupts and exit codes of a command that changes something. */
export const APPLY_HELP = `
After Ctrl-C, Terraform ends its running work and writes its state. Run the command again to continue.

Exit codes:
  0    done
  1    it failed, or you did not confirm a plan
  130  stopped by Ctrl-C; 143 by SIGTERM, 129 by a closed terminal`;
