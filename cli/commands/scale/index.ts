import { Command, Option } from "commander";
import { MOST_REPLICAS } from "../../../lib/contracts/definition-format";
import type { CheckedService } from "../../../lib/contracts/requests/by-hand";
import { cluster } from "../../../client/cluster/chosen-cluster";
import { mastersOf } from "../../../client/cluster/launcher";
import { declaredReplicas } from "../../../client/cluster/replicas";
import { becomesHealthy, printDependents } from "../../../client/cluster/service-control";
import { clusterHelp } from "../../command-line/help";
import { COMMAND, print, progress, warn } from "../../../client/terminal/print";
import { exitAtEndSignals } from "../../../client/terminal/interrupt";
import { plural } from "../../../lib/contracts/plural";
import { type Named, serviceName } from "../../../client/cluster/service-names";
import { checkScale } from "./check";
import { newSignature } from "../../../client/cluster/releases/checkout";

const EXAMPLES = `
Examples:
  npx ${COMMAND} scale web=3
  npx ${COMMAND} scale web=1 worker=0`;

interface Options {
  readonly detach?: boolean;
  readonly dryRun?: boolean;
}

export const command: Command = new Command("scale")
  .description(
    "Change the number of replicas of services, and wait until they are healthy. The other replicas keep running. " +
      "The next deploy returns to the number in your code, and its plan shows that. " +
      "If volumes, host ports or the room on the agents forbid a number, nothing changes.",
  )
  .argument("<service=replicas...>", "from 0 to 1000")
  .option("-d, --detach", "do not wait")
  .option("--dry-run", "only check whether it is possible")
  // Compose has it. This command never starts other services.
  .addOption(new Option("--no-deps").hideHelp())
  .addHelpText("after", EXAMPLES)
  .addHelpText(
    "after",
    clusterHelp(
      "all have their number of replicas",
      "a replica did not become healthy; the masters keep trying",
    ),
  )
  .action(scale);

async function scale(typed: readonly string[], { detach, dryRun }: Options): Promise<void> {
  const requests = typed.map(parseRequest);
  const deployed = await cluster();
  const numbers = Object.fromEntries(withFullNames(requests, await declaredReplicas(deployed)));
  const { time, services } = await checkScale(deployed, numbers);
  const changes = services.map((one) => ({ ...one, next: numbers[one.name] ?? 0 }));
  for (const { name, replicas, next } of changes) {
    if (dryRun) print(`${name} can go from ${replicas} to ${plural(next, "replica")}`);
    else if (replicas !== next) progress(`${name}: from ${replicas} to ${plural(next, "replica")}`);
  }
  if (dryRun) return;
  exitAtEndSignals(
    `interrupted; the masters finish a change that they have received. To check, run: npx ${COMMAND} ps`,
  );
  const { missed } = await mastersOf(deployed).all("scale", { numbers, time, by: newSignature() });
  if (missed.length > 0) warn(`not reached: ${missed.join(", ")}; the other masters will pass the change on`);
  for (const { next, ...service } of changes) {
    const { name } = service;
    if (!detach && !(await becomesHealthy(deployed, name))) continue;
    print(`${name} ${detach ? "gets" : "has"} ${plural(next, "replica")}${outlook(service, next)}`);
    if (next > service.replicas) await printDependents(deployed, name);
  }
}

function outlook({ scalesByLoad, declared }: CheckedService, replicas: number): string {
  if (scalesByLoad) return ", and goes on scaling by load";
  return replicas === declared ? "" : `; the next deploy returns to ${declared}, unless you change the code`;
}

export type Request = readonly [service: string, replicas: number];

/** @throws Error unless the word is like `web=3` */
export function parseRequest(word: string): Request {
  const [, name, number] = /^([^=]+)=(\d+)$/.exec(word) ?? [];
  if (name === undefined || Number(number) > MOST_REPLICAS)
    throw new Error(
      `each argument must be like web=3, with 0 to ${MOST_REPLICAS} replicas, got ${JSON.stringify(word)}`,
    );
  return [name, Number(number)];
}

/** @throws Error if a service is unknown, or is named twice */
export function withFullNames(requests: readonly Request[], known: readonly Named[]): Map<string, number> {
  const numbers = new Map<string, number>();
  for (const [typed, replicas] of requests) {
    const name = serviceName(typed, known);
    if (numbers.has(name)) throw new Error(`each service must be named once, got ${name} twice`);
    numbers.set(name, replicas);
  }
  return numbers;
}
