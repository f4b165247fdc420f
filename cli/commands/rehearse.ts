import { resolve } from "node:path";
import { type Command, Option } from "commander";
import { simulationCommand } from "../command-line/simulation-options";
import { requireProject } from "../../simulation/project/staged-project";
import { showVisit } from "../sock-shop/run-load";
import { readCdktfJson } from "../../client/stacks/cdktf-json";
import { COMMAND, print, progress } from "../../client/terminal/print";
import { textTable } from "../../client/terminal/text";

const HELP = `
The stacks are deployed by "${COMMAND} deploy", with the real Terraform. Instances, and the hosts of a HostCluster, are
machines on this computer, each with a root directory, processes and an SSH server of its own. They run what would run on
real ones, except that systemd and Mesos are simulated. At the end everything is destroyed, and the command reports anything
that is left.

Your stacks need no changes: keys, ports and bastions in their connections are replaced. Terraform and the scripts it runs
reach only the machines of the rehearsal, never your own computer or your hosts. Any other connection is refused by name,
and so is the remote state of another project. For MesosCluster.fromProject, a copy of that project's cluster is deployed.

Your environment variables are passed on, except for AWS credentials, SSH_AUTH_SOCK and Terraform's own settings. So
"terraform init" downloads no modules from S3 or over SSH. An unset ephemeral variable gets a made-up value if its name ends
in "password" or begins with "backup_". Several rehearsals can run at once.

Images of TaskImage.fromFolder are built with your Docker, podman or buildah, which may use the network. As root, or with
the package uidmap, they also run, together with the images of the other tasks. Without a builder, or with --no-build, they
are simulated.

With --fault, the stacks are first deployed with that failure. Then it is removed, and they are deployed again and destroyed.
The failures are written for this project's own stacks, mesos and sock-shop, on AWS.

With --real-provider, the real AWS provider runs, and moto takes the place of AWS. Use this for stacks with AWS resources that the
simulated provider does not know well, such as a database. It never reaches a real account. It also needs Python 3.10 with pip, and
1.5 GB of disk space in ~/.cache for what it downloads the first time.

It works on a copy of the project, so states of a real deployment are not touched.
Needs Linux with user namespaces (or root), bash, curl, jq, ssh, openssl, ip, flock, nsenter and unshare. No account, and
no network except to download private copies of Terraform, jq and ip if they are not on PATH.

Exit codes:
  0  every phase had the expected result, and nothing is left
  1  a step failed or was interrupted, something is left, or an argument is wrong

Examples:
  $ npx ${COMMAND} rehearse
  $ npx ${COMMAND} rehearse --keep
  $ npx ${COMMAND} rehearse --image app.tar --json >report.json
  $ npx ${COMMAND} rehearse --real-provider my-stack`;

interface Options {
  readonly project: string;
  readonly fault?: string;
  readonly keep?: boolean;
  readonly visit?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly realProvider?: boolean;
  readonly image: readonly string[];
  readonly build: boolean;
}

const faults = () =>
  require("../../simulation/rehearsal/rehearsal-faults") as typeof import("../../simulation/rehearsal/rehearsal-faults");

export const command: Command = simulationCommand("rehearse")
  .description(
    "Deploy stacks onto simulated machines on this host, show what runs, destroy everything, and check that nothing is left.",
  )
  .argument(
    "[stacks...]",
    "stacks, in the order they are deployed (default: mesos and sock-shop, or else all)",
  )
  .addOption(
    new Option("--keep", "keep everything running until Ctrl-C, and print how to reach it").conflicts(
      "fault",
    ),
  )
  .option("--visit", "have a customer place an order in Sock Shop after the deploy; ignored with --fault")
  .option("--fault <name>", "inject a failure; 'list' lists them")
  .option("--real-provider", "use the real AWS provider, which knows every AWS resource")
  .option("--json", "print one JSON document at the end, and everything else to standard error")
  .addHelpText("after", HELP)
  .action(run);

async function run(given: readonly string[], options: Options): Promise<void> {
  const { project, fault, json, image: images, ...others } = options;
  if (fault === "list") return listFaults(json);
  const stacks = given.length > 0 ? given : undefined;
  const show = json ? progress : print;
  const source = resolve(project);
  const named = fault === undefined ? undefined : faults().rehearsalFault(fault);
  requireProject(source);
  if (named !== undefined && readCdktfJson(source).context?.hosts !== undefined) {
    throw new Error(
      `rehearse: '--fault' needs a cluster on AWS, got "hosts" in cdktf.json; leave out the option, or remove that key`,
    );
  }
  // printed before the code of rehearsals is loaded, which takes seconds on a slow computer
  show("A rehearsal: the real Terraform and real SSH, machines on loopback, no cloud and no cost.");
  const { rehearse } =
    require("../../simulation/rehearsal/rehearse") as typeof import("../../simulation/rehearsal/rehearse");
  const visit = options.visit && fault === undefined ? showVisit : undefined;
  const live = !json && process.stdout.isTTY;
  const report = await rehearse({
    ...others,
    source,
    stacks,
    images,
    visit,
    fault: named,
    live,
    print: show,
  });
  if (json) print(JSON.stringify(report, undefined, 2));
  if (!report.success) process.exitCode = 1;
}

function listFaults(json = false): void {
  const all = Object.entries(faults().REHEARSAL_FAULTS);
  const list = all.map(([name, { outcome, description, texts }]) => ({ name, outcome, description, texts }));
  if (json) return print(JSON.stringify(list, undefined, 2));
  const rows = list.map(({ name, outcome, description }) => [name, outcome, description]);
  textTable(["fault", "the deploy", "what goes wrong"], rows).forEach(print);
}
