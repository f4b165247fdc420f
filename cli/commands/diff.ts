import type { Command } from "commander";
import { STACK_HELP, planCommand } from "../command-line/deploy-options";
import type { SessionOptions } from "../deploy/session";
import type { PlanOptions } from "../deploy/plan-stack";
import { afterSynth } from "../deploy/start";
import { COMMAND } from "../../client/terminal/print";

const HELP = `${STACK_HELP}

With --json, it prints { wouldChange, stacks, removedStacks }, without sensitive values. Lists are never cut. removedStacks
names the stacks that have left the program, but are still deployed. Each of stacks has:
  name           its name
  after          the stacks that it depends on and that would change; their deploy may change its plan
  movesState     true if deploy --migrate-state would copy its state; otherwise missing
  migration      the lines of the plan, if deploy would migrate it from an earlier release; otherwise missing
  isPlanned      false if it can be planned only after that deploy, copy or migration; it then has none of the fields below
  machines       items with the action create, replace, resize, update, remove, set-up, clean or forget; a host with a name
                 in your program has that in ownName
  services       items with start, restart, may-restart, scale, check, stop or forget; restarts and renames also have hasDowntime
  jobs           items with add, update, run, check, remove or forget
  routes         items with add, change or remove, named by their service
  exposure       items with add, change or remove: the ways from outside, named by their service or "all stacks"; the detail
                 says EVERYONE if anyone can use one
  access         items with change: services and jobs with another protection, or other links, networks, clusterAccess or rights in AWS
  images         items with build, check or promote
  uploads        items with upload or check: folders and files of this computer that go into volumes
  conflicts      texts that name the changed files that are not uploaded, and how to settle that
  data           items with delete, may-lose, keep or move
  cost           { before, after, difference, unknown } in US dollars a month, or null if nothing changes on AWS;
                 unknown lists the parts without a known price
  others         { address, type, name, action } of every other resource that changes
  outputsChange  true or false
  warnings       texts, for example if the masters lose their majority
  notes          texts about what the plan cannot show, for example if the masters do not answer
  openings       only if the firewall of a live cluster changes: texts that say who can connect afterwards
  commits        only in git: { id, isDirty, subject, branch, folder, live } for each repository; live lists the commits that run
  pulls          only with --pull or --from: { name, cluster, from, to } for each digest that changes; from is null if it is unknown
  pending        only if you name services: the other services and jobs, whose changes are left out
An item is { name, cluster, action, detail, addresses }. Its detail is for people, and may change between releases.

Costs are AWS's on-demand list prices for machines, disks, public addresses, load balancers and NAT gateways. A group
that AWS scales counts with its greatest size.

Exit codes:
  0  a deploy would change nothing
  1  the command failed
  2  a deploy would change something

Examples:
  $ npx ${COMMAND} diff
  $ npx ${COMMAND} diff --pull web
  $ npx ${COMMAND} diff --json | jq '.stacks[].data'`;

export const command: Command = planCommand("diff")
  .description("Show what a deploy would change: machines, services, data and cost.")
  .option("--json", "print it as JSON")
  .addHelpText("after", HELP)
  .action(async (names: string[], options: SessionOptions & PlanOptions) => {
    const load = () => require("../deploy/diff") as typeof import("../deploy/diff");
    await (await afterSynth(options, load)).diff(names, options);
  });
