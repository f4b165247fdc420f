/** All commands. To add one, write the file `NAME.ts` or `NAME/index.ts` here, export a `command` from it, and add its row. */
import type { Command } from "commander";

/**
 * A `cluster` command works on a deployed cluster: it takes `--stack`, `--cluster` and `--key`, and exits with 2 after an error. A
 * `project` command exits with 1.
 */
type Kind = "cluster" | "project";

/**
 * The groups of `help --all`, in its order. `--help` shows only the first, and must fit in 24 lines. A summary has at most 58 characters,
 * so that it takes one line.
 */
const GROUPS: Readonly<Record<string, readonly [name: string, kind: Kind, summary: string][]>> = {
  Everyday: [
    ["deploy", "project", "Create or update the cluster and its services"],
    ["ps", "cluster", "List the replicas of services"],
    ["logs", "cluster", "Print the output of services"],
    ["status", "cluster", "Show services, volumes, routes, jobs and problems"],
    ["exec", "cluster", "Run a command in a running container"],
    ["run", "cluster", "Run a command in a new container, or a job"],
    ["restart", "cluster", "Restart services, one replica at a time"],
    ["scale", "cluster", "Change the number of replicas of services"],
    ["stop", "cluster", "Stop services"],
    ["start", "cluster", "Start stopped services"],
    ["cp", "cluster", "Copy files to or from a container or a volume"],
    ["open", "cluster", "Print the URLs of your application"],
  ],
  Projects: [
    ["new", "project", "Create a project, for a Compose file or an example"],
    ["compose", "project", "Check whether a Compose file can run"],
    ["rehearse", "project", "Deploy to simulated machines, without an account"],
    ["diff", "project", "Show what a deploy would change"],
    ["destroy", "project", "Remove everything that was deployed"],
    ["upgrade", "project", "Install a newer cdktf-mesos, and deploy with it"],
  ],
  Services: [
    ["rollback", "cluster", "Return to an earlier version of an image"],
    ["images", "cluster", "List the versions of your container images"],
    ["releases", "cluster", "List who has deployed or changed what, and when"],
    ["connect", "cluster", "Forward a local port to a service"],
    ["kill", "cluster", "Send a signal to services"],
    ["traffic", "cluster", "Block addresses, or turn maintenance on for a service"],
  ],
  Data: [
    ["volumes", "cluster", "List the data on the agents, and delete unused data"],
    ["backup", "cluster", "Back up volumes"],
    ["restore", "cluster", "Restore a volume from a backup"],
    ["recover", "cluster", "Set up a lost server again, and restore its volumes"],
    ["upload", "cluster", "Settle conflicts between your files and a volume's"],
    ["move-volume", "cluster", "Move a volume to another agent"],
    ["move-data", "cluster", "Move the data in a container into a new volume"],
  ],
  Monitoring: [
    ["events", "cluster", "Print what has started, ended or failed, and why"],
    ["requests", "cluster", "Search or follow the log of web requests"],
    ["health", "cluster", "Run each health check inside the cluster"],
    ["alerts", "cluster", "List the alerts, or send a test message"],
    ["silence", "cluster", "Mute the messages about alerts"],
    ["console", "cluster", "Open the Mesos web UI"],
  ],
  Machines: [
    ["ssh", "cluster", "Open a shell on a machine"],
    ["renew", "cluster", "Bring machines up to date, one at a time"],
    ["replace", "cluster", "Replace a broken machine"],
    ["add-masters", "cluster", "Grow from one master to three"],
    ["change-passwords", "cluster", "Change the cluster's own passwords"],
    ["accept-host-key", "cluster", "Trust the new SSH host key of a machine"],
    ["lost-machines", "cluster", "Find machines on AWS that Terraform does not know"],
    ["save-artifacts", "cluster", "Save Mesos, Weave and Node, for machines that you add later"],
    ["image", "project", "Build an AMI for AWS, so that machines boot faster"],
  ],
  "Checks and tests": [
    ["synth", "project", "Run your program, and write its stacks"],
    ["reach", "project", "Show who can connect to what"],
    ["draw", "project", "Draw the stacks as a diagram"],
    ["plan-guard", "project", "Refuse a plan that would lose the masters' quorum"],
    ["provider", "project", "Run a command against a simulated AWS"],
    ["lab", "project", "Deploy to machines that boot on this computer"],
    ["guide", "project", "Run the steps of a guide"],
    ["load-test", "cluster", "Simulate customers of Sock Shop"],
  ],
  Help: [["completion", "project", "Print the script for completion in bash, zsh or fish"]],
};

/** A row of the table. */
export interface ListedCommand {
  readonly name: string;
  readonly kind: Kind;
  readonly group: string;
  readonly summary: string;
}

export const COMMANDS: readonly ListedCommand[] = Object.entries(GROUPS).flatMap(([group, rows]) =>
  rows.map(([name, kind, summary]) => ({ name, kind, group, summary })),
);

/** Loads a command. The program loads only the one that it runs, so that it starts quickly. */
export function loadCommand(name: string): Command {
  return (require(`./${name}`) as { readonly command: Command }).command;
}
