import { Command, Option } from "commander";
import { MOST_REPLICAS } from "../../../lib/contracts/definition-format";
import type { Signature } from "../../../lib/contracts/release-format";
import type { CheckedService, ReplicaNumbers } from "../../../machines/protocol/requests/by-hand";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { requestAny, mastersOf } from "../../../client/cluster/launcher";
import type { LauncherError } from "../../../client/cluster/launcher/session";
import { operating } from "../../../client/cluster/operations";
import {
  declaredReplicas,
  isStopped,
  replicaName,
  replicasOf,
  type ReplicaStatus,
} from "../../../client/cluster/replicas";
import { becomesHealthy, printDependents } from "../../../client/cluster/service-control";
import { clusterHelp } from "../../command-line/help";
import { COMMAND, print, progress, warn } from "../../../client/terminal/print";
import { exitAtEndSignals } from "../../../client/terminal/interrupt";
import { printable } from "../../../client/terminal/text";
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
      "If volumes, host ports or the agents' capacity forbid a number, nothing changes.",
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
      "a replica did not become healthy, and the masters keep trying; or somebody has changed the number meanwhile",
    ),
  )
  .action(scale);

async function scale(typed: readonly string[], { detach, dryRun }: Options): Promise<void> {
  const requests = typed.map(parseRequest);
  const deployed = await cluster();
  const numbers = Object.fromEntries(withFullNames(requests, await declaredReplicas(deployed)));
  if (!dryRun)
    return operating(deployed, { kind: "scale", names: Object.keys(numbers) }, () =>
      change(deployed, numbers, detach),
    );
  for (const { name, replicas } of (await checkScale(deployed, numbers)).services)
    print(`${name} can go from ${replicas} to ${plural(numbers[name] ?? 0, "replica")}`);
}

/** Scales services, and reports the numbers that they have afterwards. The exit code is 1 if one has another. */
export async function change(
  cluster: DeployedCluster,
  numbers: ReplicaNumbers,
  detach = false,
): Promise<void> {
  const { time, services } = await checkScale(cluster, numbers);
  const changes = services.map((one) => ({ ...one, next: numbers[one.name] ?? 0 }));
  for (const { name, replicas, next } of changes)
    if (replicas !== next) progress(`${name}: from ${replicas} to ${plural(next, "replica")}`);
  exitAtEndSignals(
    `interrupted; the masters finish a change that they have received. To check, run: npx ${COMMAND} ps`,
  );
  const by = newSignature();
  const send = () => mastersOf(cluster).all("scale", { numbers, time, by });
  // With the same time, a second request changes nothing. If that fails too, the doubt about the first one counts.
  const { missed } = await send().catch((error: LauncherError) =>
    error.code === "lost" ? send().catch(() => Promise.reject(error)) : Promise.reject(error),
  );
  if (missed.length > 0) warn(`not reached: ${missed.join(", ")}; the other masters will pass the change on`);
  for (const { next, ...service } of changes) {
    const { name } = service;
    if (!detach && !(await becomesHealthy(cluster, name))) continue;
    const actual = detach ? next : replicaCount(await replicasOf(cluster, name));
    const other = actual === next ? undefined : await changeAfter(cluster, name, by);
    if (actual !== next && (other !== undefined || !service.scalesByLoad)) {
      warn(
        `${name} has ${plural(actual, "replica")}, not ${next}, because ${other ?? "it was changed"} meanwhile`,
      );
      process.exitCode = 1;
      continue;
    }
    print(`${name} ${detach ? "gets" : "has"} ${plural(actual, "replica")}${outlook(service, actual)}`);
    if (next > service.replicas) await printDependents(cluster, name);
  }
}

function replicaCount(replicas: readonly ReplicaStatus[]): number {
  return new Set(replicas.filter((one) => !isStopped(one)).map(replicaName)).size;
}

/** Like `alice ran scale web=1`, if the last change of a service is not this command's. */
async function changeAfter(
  cluster: DeployedCluster,
  name: string,
  own: Signature,
): Promise<string | undefined> {
  const { releases } = await requestAny(cluster, "releases", {});
  const last = releases.findLast(({ tasks }) => tasks.some((one) => one.name === name));
  if (last?.person === undefined || last.id === own.id) return undefined;
  return printable([last.person, "ran", last.action, last.detail].filter(Boolean).join(" "));
}

function outlook({ scalesByLoad, declared }: CheckedService, replicas: number): string {
  if (scalesByLoad) return ", and goes on scaling by load";
  return replicas === declared ? "" : `; the next deploy returns to ${declared}, unless you change the code`;
}

export type Request = readonly [service: string, replicas: number];

/** @throws Error unless the argument is like `web=3` */
export function parseRequest(arg: string): Request {
  const [, name, number] = /^([^=]+)=(\d+)$/.exec(arg) ?? [];
  if (name === undefined || Number(number) > MOST_REPLICAS)
    throw new Error(
      `each argument must be like web=3, with 0 to ${MOST_REPLICAS} replicas, got ${JSON.stringify(arg)}`,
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
