import { Command } from "commander";
import { exists } from "../../lib/contracts/existence";
import { loginEnvironment } from "../../client/cluster/aws-cli";
import { skipSynthOption } from "../command-line/deploy-options";
import { findMaster, masterOf } from "../machine-image/packer-template";
import { synthesizeFor, type SynthOptions } from "../../client/stacks/current-stacks";
import { readStack, stackFolder, stackNames } from "../../client/stacks/stack-files";
import { COMMAND } from "../../client/terminal/print";
import { providerSettings } from "../../client/terraform/provider-settings";
import { makeImage } from "../machine-image/make-image";

const HELP = `
This is about machines on AWS. For the images of your containers, use images.

It starts a machine in your AWS account, installs the programs of masters and agents, and makes an image of it. At the end only the
image is left, which costs about $0.10 a month. This takes about ten minutes.

Needs Packer (https://developer.hashicorp.com/packer/install) and the AWS credentials that you deploy with. If the cluster's
provider assumes a role, it also needs the AWS CLI.

Exit codes:
  0  the image was made
  1  the synth or Packer failed, or an argument is wrong

Example:
  $ npx ${COMMAND} image --region eu-west-1`;

/** The subcommands of `docker image`. */
const DOCKER_SUBCOMMANDS = "build history inspect list ls prune pull push rm tag".split(" ");

const { AWS_REGION, AWS_DEFAULT_REGION, TF_VAR_aws_region } = process.env;

interface Options extends SynthOptions {
  readonly name: string;
  readonly region?: string;
  readonly subnet?: string;
}

export const command: Command = new Command("image")
  .description("Make a machine image (AMI) with all programs, from which machines boot in seconds.")
  .argument("[folder]", "folder of the synthesized stack with the cluster (default: that of this project)")
  .option(
    "--name <name>",
    "name of the image",
    `mesos-node-${new Date().toISOString().replace(/\D/g, "").slice(0, 14)}`,
  )
  .option("--region <region>", "region of the image (default: that of the cluster's AWS provider)")
  .option("--subnet <id>", "public subnet for the machine, if the account has no default VPC")
  .addOption(skipSynthOption())
  .addHelpText("after", HELP)
  .action(image);

/** @throws Error unless one stack of the project in the current folder has masters on AWS, or the one named `mesos` has */
function clusterFolder(): string {
  const names = stackNames(".").filter((name) => findMaster(readStack(stackFolder(".", name))));
  const name = names.length === 1 ? names[0] : names.find((one) => one === "mesos");
  if (name !== undefined) return stackFolder(".", name);
  throw new Error(
    `this folder must have one stack with a MesosCluster, got ${names.join(", ") || "none"}; name the stack's folder`,
  );
}

async function image(
  named: string | undefined,
  { name, skipSynth, region: given, subnet }: Options,
): Promise<void> {
  if (named !== undefined && DOCKER_SUBCOMMANDS.includes(named) && !exists(named))
    command.error(
      `error: image builds an AMI for AWS. For the images of your containers, run: npx ${COMMAND} images`,
    );
  synthesizeFor(named, { skipSynth });
  const folder = named ?? clusterFolder();
  const stack = readStack(folder);
  const provider = providerSettings(stack, masterOf(stack).address);
  const wanted = given || provider.region || TF_VAR_aws_region || AWS_REGION || AWS_DEFAULT_REGION;
  const env = loginEnvironment({ region: wanted, provider });
  const { id, region, sshUser } = await makeImage(stack, name, { folder, region: wanted, subnet }, env);
  process.stdout.write(`
Made ${id} in ${region}. New machines use it with
  "machineImage": "${id}"                              in "context" of cdktf.json, or
  image: MachineImage.fromId("${id}", "${sshUser}")    in your own stack.
`);
}
