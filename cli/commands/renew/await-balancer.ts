import { setTimeout as sleep } from "node:timers/promises";
import { readProject } from "../../../client/stacks/stack-files";
import { resourcesOf } from "../../../client/stacks/template";
import { SIMULATED_VARIABLE } from "../../../client/terraform/aws-environment";

/**
 * How long a network load balancer may take to use a new agent, in seconds.
 *
 * @see https://docs.aws.amazon.com/elasticloadbalancing/latest/network/target-group-register-targets.html
 */
const BALANCER_SEC = 180;

/** Waits until the network load balancer of a project uses a new agent, if it has a balancer. Until then, no other agent may be removed. */
export async function awaitBalancer(
  project: string,
  say: (line: string) => void,
  wait: (milliseconds: number) => Promise<unknown> = sleep,
): Promise<void> {
  if (process.env[SIMULATED_VARIABLE]) return;
  const balancers = [...readProject(project).values()].flatMap((template) => resourcesOf(template, "aws_lb"));
  if (!balancers.some(({ args }) => args.load_balancer_type === "network")) return;
  say(`waiting ${BALANCER_SEC} s, until the network load balancer uses it`);
  await wait(BALANCER_SEC * 1000);
}
