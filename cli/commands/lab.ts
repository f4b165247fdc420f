import { resolve } from "node:path";
import { type Command, Option } from "commander";
import { numberParser } from "../command-line/parsers";
import { simulationCommand } from "../command-line/simulation-options";
import { DEFAULT_SYSTEM, SYSTEMS } from "../../simulation/lab/systems";
import { COMMAND, print } from "../../client/terminal/print";

const HELP = `
Instances are Debian machines that systemd-nspawn or qemu boots on this host, with the user-data from the stacks and the real
cloud-init, systemd, sshd and apt. Their network has no connection to any other. Packages come from a repository that is
created once, from the mirror that this host uses. At the end everything is destroyed and checked for leftovers. If a boot
fails, the logs of all machines are kept in .lab/logs.

Each host of a HostCluster becomes a plain Debian machine with its address, user and port, which the deploy sets up as it
would the real one. Your real hosts are never contacted.

Images of TaskImage.fromFolder are built with your Docker, podman or buildah, which also gets the images of the other tasks.

It works on a copy of the project, so states of a real deployment are not touched.
Needs Debian and root; it installs the Debian packages it needs, and downloads Terraform if that is not on PATH. No account.

Exit codes:
  0  the deploy, every boot and the destroy succeeded, and nothing is left
  1  one of them failed or was interrupted, something is left, or an argument is wrong

Example:
  $ npx ${COMMAND} lab --masters 3 --agents 3`;

type Lab = typeof import("../../simulation/lab/run-lab");
type Options = Parameters<Lab["runLab"]>[0] & { readonly project: string; readonly image: readonly string[] };

/** The option that chooses the system of the machines. */
export function systemOption(): Option {
  return new Option("--system <name>", "operating system of the machines")
    .choices(Object.keys(SYSTEMS))
    .default(DEFAULT_SYSTEM);
}

/** The option `--virtual`, which gives each machine its own kernel. */
export function virtualOption(): Option {
  return new Option(
    "--virtual",
    "boot Debian's kernel in qemu instead of containers; about 20 times slower if this host has no KVM",
  );
}

/** The option `--programs`, which makes machines install real programs. */
export function programsOption(): Option {
  return new Option(
    "--programs <folder>",
    "install real programs from this folder instead of the simulated ones: mesos*.deb, mesos-dns (or its .deb), " +
      "and weave with weave.tar",
  );
}

const count = numberParser("a whole number", /^\d{1,3}$/);

export const command: Command = simulationCommand("lab")
  .description(
    "Deploy stacks onto machines that boot on this host, show how each boot ended, and destroy everything.",
  )
  .argument("[stacks...]", "stacks, in the order they are deployed (default: mesos, or else all)")
  .option("--masters <number>", "number of masters of the demo shop on AWS", count, 1)
  .option("--agents <number>", "number of agents of the demo shop on AWS", count, 2)
  .addOption(systemOption())
  .addOption(virtualOption())
  .addOption(programsOption())
  .option("--keep", "keep the machines running until Ctrl-C, and print how to reach them")
  .addHelpText("after", HELP)
  .action(async (given: string[], { project, image: images, keep = false, ...others }: Options) => {
    const { runLab } = require("../../simulation/lab/run-lab") as Lab;
    const stacks = given.length > 0 ? given : undefined;
    const options = {
      ...others,
      source: resolve(project),
      stacks,
      images,
      keep,
      live: process.stdout.isTTY,
      print,
    };
    if (!(await runLab(options))) process.exitCode = 1;
  });
