/** Talks to the program `probe` in the containers, through the route of the service `hub`. */
import { type Observation, until } from "../scene";
import type { Side } from "../sides/side";
import { curl } from "../sides/visitors";

const HUB = "http://hub.example.com";
export const WEB = "http://web.example.com";

/** A report of a main process. */
export interface ProbeEvent {
  readonly service: string;
  readonly version: string | null;
  /** Another one after each start. */
  readonly process: string;
  /** `start`, the name of a signal, `lingers` or `exit`. */
  readonly kind: string;
  /** In seconds. */
  readonly time: number;
}

/** A step in which a service's main process runs a script, which must succeed. */
export function inside(service: string, script: string): (side: Side) => Promise<string> {
  return (side) => curl(side, `${HUB}/at/${service}/sh`, ["--data-raw", script]);
}

/** A look at whether a script succeeds in a service. */
export function works(service: string, script: string): Observation["look"] {
  return inside(service, `if (${script}) >/dev/null 2>&1; then echo works; else echo fails; fi`);
}

/** A script that prints the service which answers at each name, or that none does. */
export function whoAnswers(...names: string[]): string {
  return `for name in ${names.join(" ")}; do
    echo "$name: $(timeout 10 busybox wget -qO- --post-data 'echo $PROBE' "http://$name:8000/sh" 2>/dev/null || echo nobody)"
  done`;
}

/** Some members of a probe's description of a visitor's request. */
export async function requestAt(side: Side, url: string, ...members: string[]): Promise<string> {
  const request = JSON.parse(await curl(side, url)) as Record<string, string>;
  return members.map((member) => request[member]).join(" ");
}

/** Makes `events` leave out all that has happened so far. */
export function mark(side: Side): void {
  side.notes.set("mark", String(Date.now() / 1000));
}

/** The events of a service in their order, by default since the last `mark`. */
export async function events(
  side: Side,
  service: string,
  since = Number(side.notes.get("mark") ?? 0),
): Promise<ProbeEvent[]> {
  const all = JSON.parse(await curl(side, `${HUB}/events`)) as ProbeEvent[];
  return all.filter((one) => one.service === service && one.time >= since).sort((a, b) => a.time - b.time);
}

/** A look at the kinds of a service's events since the last `mark`. */
export function story(service: string): (side: Side) => Promise<string[]> {
  return async (side) =>
    (await events(side, service)).map(({ kind }) => kind).filter((kind) => kind !== "lingers");
}

/** A step that waits until services have started since the last `mark`, and answer. */
export function started(...services: string[]): (side: Side) => Promise<void> {
  return async (side) => {
    for (const service of services)
      await until(
        `the start of ${service}`,
        async () => (await story(service)(side)).includes("start") && inside(service, "echo up")(side),
      );
  };
}

/** A step that has a main process exit. */
export function exit(service: string, code: number): (side: Side) => Promise<string> {
  return (side) => curl(side, `${HUB}/at/${service}/exit`, ["--data-raw", String(code)]);
}

/** The service of each container that runs. Our router takes the place of Traefik. */
export async function running(side: Side): Promise<string[]> {
  const services = (await side.replicas()).map(({ service }) => service);
  return services.filter((service) => service !== "traefik").sort();
}
