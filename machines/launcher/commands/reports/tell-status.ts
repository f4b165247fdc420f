import type { ReplicaStatus, TaskStatus } from "../../../protocol/requests/status";
import { damageText } from "../../model/damage";
import { inUse, readServices } from "../../model/declared";
import type { Command } from "../command";
import { statusOf } from "./status";

/**
 * Answers an HTTP request on standard input with what is wrong with each service, in the form of a Terraform state. The text for a
 * service is empty if all of its replicas run as declared, or have completed.
 */
export const tellStatus: Command = {
  usage: "",
  accepts: () => true,
  async run(context) {
    // The client keeps its side open until it has the answer.
    await context.input(/(^|\n)\r?\n/);
    const state = await context.mesos.state();
    if (state?.leader === undefined)
      return context.print("HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\n\r\n");
    const services = [...readServices(context).values()]
      .map(inUse)
      .filter(({ wanted, damaged }) => wanted.length + damaged.length > 0);
    const seen = new Map((await statusOf(context, services, state)).map((one) => [one.task, one]));
    const value = Object.fromEntries(
      services.map(({ name, wanted, damaged, scale }) => [
        name,
        [
          ...wanted.slice(0, scale?.replicas).flatMap(({ id, replica }) => problemsOf(replica, seen.get(id))),
          ...damaged.map(damageText),
        ].join(", "),
      ]),
    );
    const outputs = { services: { value, type: ["map", "string"] } };
    const body = {
      version: 4,
      terraform_version: "1.0.0",
      serial: 1,
      lineage: "services",
      outputs,
      resources: [],
    };
    const head = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close";
    context.print(`${head}\r\n\r\n${JSON.stringify(body, undefined, 2)}\n`);
  },
};

function problemsOf(replica: string, seen: ReplicaStatus | undefined): string[] {
  if (seen?.completed !== undefined) return [];
  const tasks = seen?.mesos ?? [];
  const last = tasks.at(-1);
  if (last === undefined) return [`${replica} is not running${seen?.why ? ` (${seen.why})` : ""}`];
  return tasks.some(({ well }) => well) ? [] : [`${replica} is ${troubleOf(last)}`];
}

function troubleOf({ reachable, agent, declared, healthy, state }: TaskStatus): string {
  if (!reachable) return `on ${agent}, which does not answer`;
  if (!declared) return "not as declared";
  if (healthy === false) return "not healthy";
  return state === "TASK_RUNNING" ? "not healthy yet" : state;
}
