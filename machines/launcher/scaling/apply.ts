import type { Scale } from "../../../lib/contracts/scale-format";
import type { Host } from "../../runtime/system/ports";
import { awaitedRoutesFile, definitionFile, wantedFile } from "../commands/services/service-files";
import { readDefinition, type Service } from "../model/declared";
import { writeScale } from "../model/scale";
import { installRoutes, readRouting, routesFile, routingLine } from "../routes/service-routes";

/** Writes the files for another number of replicas. The caller holds the lock of the service, and then has the launcher reload it. */
export async function applyScale(host: Host, service: Service, scale: Scale): Promise<void> {
  const { name, wanted } = service;
  if (scale.replicas > wanted.length) {
    // If this is interrupted, the new replicas are spare.
    const replicas = Math.min(service.scale?.replicas ?? Infinity, wanted.length);
    writeScale(host, name, { declared: wanted.length, at: 0, ...service.scale, replicas });
    await widenRoutes(host, name, scale.replicas);
    addReplicas(host, service, scale.replicas);
  }
  writeScale(host, name, scale);
}

/** They are copies of the first, with its hash, so they get its secrets and its pinned image, and are the same on all masters. */
function addReplicas(host: Host, { name, wanted }: Service, count: number): void {
  const [first] = wanted;
  const definition = first && readDefinition(host, first.id);
  if (first === undefined || definition === undefined) return;
  const present = new Set(wanted.map(({ number }) => number));
  for (let number = first.number; number <= count; number++) {
    if (present.has(number)) continue;
    const task = `${name}-${number}-${first.declaredAt}`;
    host.files.write(
      definitionFile(host, task),
      `${JSON.stringify({ ...definition, task_id: { value: task } })}\n`,
    );
    host.files.write(wantedFile(host, `${name}-${number}`), `${task} ${first.hash} ${first.declaredAt}\n`);
  }
}

/** Routers have a fixed number of places for the replicas of a service. */
export async function widenRoutes(host: Host, name: string, copies: number): Promise<void> {
  const [awaited, served] = [awaitedRoutesFile, routesFile].map((fileOf) =>
    readRouting(host, fileOf(host, name)),
  );
  if (awaited) host.files.write(awaitedRoutesFile(host, name), routingLine(name, { ...awaited, copies }));
  if (served) await installRoutes(host, name, routingLine(name, { ...served, copies }));
}
