/** Passes the records of a service on, and takes them over. */
import type { Completion, HandOver } from "../../protocol/hand-over-format";
import type { ServiceOptions } from "../../../lib/contracts/deploy-options";
import type { Scale } from "../../../lib/contracts/scale-format";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { decrypt, encrypt } from "../../runtime/router/encryption";
import type { Host } from "../../runtime/system/ports";
import type { Context } from "../commands/command";
import { outgoingFrom, outgoingServices } from "../commands/services/outgoing";
import { stoppedFile, unstartedFile } from "../commands/services/service-files";
import type { DesiredTask } from "../commands/services/wanted";
import { readCompletion, writeCompletion } from "../model/completion";
import { servedFile, type Service } from "../model/declared";
import { writeScale } from "../model/scale";
import { stopFileText } from "../model/stop";
import { currentPinToken } from "../pins/current";
import { routerSecret } from "../routes/router";
import { installRoutes, routesFile } from "../routes/service-routes";
import { serveScales } from "../scaling/commands";
import { readHandOver } from "./files";

/** The state of a service that a deploy preserves, because it installs the same version after a master was replaced. */
export interface PreservedState
  extends Pick<HandOver, "pausedAt" | "stoppedFor">, NonNullable<HandOver["service"]> {}

export function serviceHandOver(host: Host, service: Service): HandOver {
  const { name, wanted, isStopped, stoppedAt, stoppedFor, scale, hasServed } = service;
  const completions = Object.fromEntries(
    wanted.map(({ id, replica }) => [replica, readCompletion(host, id)]),
  );
  const outgoing = outgoingFrom(host, name);
  const [routes, secret] = outgoing ? [host.files.read(routesFile(host, name)), routerSecret(host)] : [];
  return {
    name,
    hash: wanted[0]?.hash ?? "-",
    pin: currentPinToken(host, name),
    // After `--no-start`, the next deploy is meant to start it.
    pausedAt: isStopped && !host.files.exists(unstartedFile(host, name)) ? stoppedAt : undefined,
    stoppedFor,
    outgoingFrom: outgoing,
    routes: routes && secret && encrypt(secret, routes.trimEnd()).toString("base64"),
    service: { completions, scale, hasServed },
  };
}

/** Gives a new master the routes of the outgoing services. Otherwise a renamed one would lose them before its successor is healthy. */
export async function takeOverRoutes(host: Host): Promise<void> {
  for (const name of outgoingServices(host)) {
    const [handed, secret] = [readHandOver(host, name)?.routes, routerSecret(host)];
    if (handed && secret && !host.files.exists(routesFile(host, name)))
      await installRoutes(host, name, decrypt(secret, Buffer.from(handed, "base64")));
  }
}

/** Undefined for any other deploy. A master that has the service keeps its own state, which may be newer. */
export async function preservedState(
  context: Context,
  service: Service,
  declared: readonly DesiredTask[],
  { autoscaling, staysStopped }: ServiceOptions & Pick<TaskSpec, "autoscaling">,
): Promise<PreservedState | undefined> {
  const handed = readHandOver(context, service.name);
  if (handed === undefined || staysStopped) return undefined;
  const old = service.wanted.length > 0 ? serviceHandOver(context, service) : handed;
  if (old.service === undefined || old.hash !== declared[0]?.hash) return undefined;
  const isDeclared = (scale: Scale | undefined): boolean =>
    scale?.declared === declared.length && JSON.stringify(scale.policy) === JSON.stringify(autoscaling);
  const { scale } = old.service;
  // Another project may deploy long after the replacement, and the other masters may have started the service since.
  const isStarted = old === handed && (await runsSince(context, service.name, old.pausedAt));
  return {
    ...old.service,
    scale: isDeclared(scale) ? scale : undefined,
    pausedAt: isStarted ? undefined : old.pausedAt,
    stoppedFor: old.stoppedFor,
  };
}

async function runsSince({ launcher }: Context, name: string, time: number | undefined): Promise<boolean> {
  if (time === undefined) return false;
  return (await launcher.view(0, name)).tasks.some(({ isLive, startedAt }) => isLive && startedAt > time);
}

/** Writes that state. Call it before the tasks are wanted, so that none starts in between. */
export async function preserveState(
  context: Context,
  name: string,
  { completions, scale, hasServed, pausedAt, stoppedFor }: PreservedState,
  desired: readonly DesiredTask[],
): Promise<void> {
  const { files } = context;
  for (const { replica, task } of desired) {
    const completion = completions[replica];
    if (completion !== undefined) writeCompletion(context, task, completion);
  }
  if (hasServed) files.write(servedFile(context, name), "");
  if (pausedAt !== undefined)
    files.write(stoppedFile(context, name), stopFileText({ at: pausedAt, cause: stoppedFor }));
  if (scale === undefined) return;
  await serveScales(context);
  writeScale(context, name, scale);
}

/** Whether the service was stopped by hand, has failed for good, or has completed although it should serve requests. */
export function staysDown({ pausedAt, completions }: PreservedState, isRouted: boolean): boolean {
  const isDown = (one?: Completion): boolean =>
    one?.failure !== undefined || (isRouted && one?.holds === true);
  return pausedAt !== undefined || Object.values(completions).some(isDown);
}
