import { Command, InvalidArgumentError, Option } from "commander";
import { collect, repeated } from "../command-line/parsers";
import { destination, domainName, keyPairName, network, regionName } from "../new-project/cluster-options";
import type { SourceOptions } from "../new-project/compose-source";
import { addServiceFlags } from "../new-project/service-flags";
import { COMMAND, print } from "../../client/terminal/print";
import { timedLine } from "../../client/terminal/text";

const HELP = `
With --compose, the project runs the services of that file. The port that looks like the web page gets a route, which only your
own address may use. A file for Traefik or nginx-proxy gets the routes of that proxy instead, likewise only for your
address, and with their certificates. A proxy such as Caddy that publishes port 443 gets its ports itself, and no route.

The file's other ports open to your address too, or with --public to everyone. Those of databases and of 127.0.0.1 stay closed,
and with --public also those of well-known admin tools, such as Adminer and Mailpit.
If a part of the file is refused, the error names the options that leave it out.

Without --compose, the project has a small web application in web/, PostgreSQL with backups, and a nightly job. Only your address
reaches it, unless you give --public. The cluster gets the name of the folder.

With --minimal, main.ts is the README's program instead: 1 master and 3 agents on AWS, and one task without a page.

With --domain, the page gets a certificate from Let's Encrypt once that name points to the server. Only your own address may open
the page, unless you give --public.

With --host, the cluster runs on your server, which may be unreachable for now. User, port, key and jump host default to those
that ssh would use. All hosts run tasks. The first is the master; of three or more hosts, the first three are masters.
A deploy closes the hosts' other ports.

Otherwise the cluster is the cheapest machine on AWS that fits, from a t3.small up, and its price is printed. On a terminal, you
are asked for the options that you leave out. Elsewhere, main.ts gets placeholders. The size is an estimate, with 256 MiB for
a service whose needs are unknown. If yours need more, first set mem_reservation in the Compose file.

With --backup, secrets.auto.tfvars gets the backups' password: RESTIC_PASSWORD or RESTIC_PASSWORD_FILE, unless
RESTIC_REPOSITORY names another repository, or else a new one. It gets the bucket's key from TF_VAR_backup_key_id and
TF_VAR_backup_key, or you add the key there. Without a key, a cluster on AWS reaches Amazon S3 with an IAM role.

The folder may be in your application's repository. You can rename it later. If you move it, correct "files" in main.ts.

The package cdktf-mesos is copied into vendor/, so every clone of the project can install it with npm ci. All other
packages come from npm. The first project takes longer, because the library is compiled; ~/.cache/cdktf-mesos keeps the result.

Exit codes:
  0  the project was created
  1  it failed or was interrupted, and the folder is as it was

Examples:
  $ npx ${COMMAND} new ../blog-cluster --compose ../blog/compose.yaml --host admin@203.0.113.7 --domain blog.example.com
  $ npx ${COMMAND} new ../blog-cluster --compose ../blog/compose.yaml --region us-east-1 --key-pair my-key
  $ npx ${COMMAND} new ../blog/deploy --compose ../blog/compose.yaml --host admin@203.0.113.7 --backup s3:s3.amazonaws.com/my-backups
  $ npx ${COMMAND} new ../payments --minimal --region us-east-1 --key-pair my-key
  $ npx ${COMMAND} new ../notes`;

const forAws = (flags: string, description: string) =>
  new Option(flags, description).conflicts(["host", "hosts"]);

export const command: Command = new Command("new")
  .description("Create a project with an example application, or for a Compose file.")
  .argument("<folder>", "a new or empty folder")
  .option("--compose <file>", "run this Compose file; repeat it for overrides", collect)
  .addOption(
    new Option("--minimal", "write only a cluster on AWS with one task, as in the README").conflicts([
      ...["compose", "host", "hosts"],
      ...["domain", "public", "backup"],
    ]),
  )
  .option(
    "--host <[user@]host[:port]>",
    "run on this server instead of AWS; repeat it for more",
    repeated(destination),
  )
  .addOption(
    new Option("--hosts", "run on three machines of your own, which you put into main.ts later").conflicts([
      "host",
      "key",
    ]),
  )
  .option(
    "--key <file>",
    "the private SSH key, or the .pub of one in an ssh-agent (default: that of ssh; on AWS, ~/.ssh/KEY-PAIR.pem)",
  )
  .addOption(forAws("--key-pair <name>", "your key pair in AWS").argParser(keyPairName))
  .addOption(forAws("--region <region>", "the AWS region (default: eu-west-1)").argParser(regionName))
  .option(
    "--address <address>",
    "your address or network, which may open the page, and log in on AWS; repeat it for more (default: as the host or checkip.amazonaws.com sees it)",
    repeated(network),
  )
  .option("--domain <name>", "serve the page at this name, over HTTPS", (text, earlier?: string) => {
    if (earlier === undefined) return domainName(text);
    throw new InvalidArgumentError("Give only one name here, and add routes for the others in main.ts.");
  })
  .option("--public", "let everyone open the page and the file's ports")
  .option(
    "--page <service[:port]>",
    "the service with the web page (default: a guess, or a question on a terminal)",
  )
  .option(
    "--backup <repository>",
    "back up the data every night, to a repository of restic like s3:s3.amazonaws.com/BUCKET",
  )
  .addHelpText("after", HELP)
  .action(async (folder: string, options: SourceOptions & { readonly compose?: string[] }) => {
    print(timedLine(process.uptime(), "loading the library"));
    const { newProject } =
      require("../new-project/new-project") as typeof import("../new-project/new-project");
    const interrupt = new AbortController();
    for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interrupt.abort());
    await newProject({ ...options, folder, print, signal: interrupt.signal });
  });

addServiceFlags(command);
