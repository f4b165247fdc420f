/** Installs services and jobs on all masters, and waits for them. */
import type { ApplicationUpdateInput } from "../../../../lib/contracts/deploy-provisioners";
import type { Signature } from "../../../../lib/contracts/release-format";
import type { ApplicationDeploy, ServiceOptions } from "../../../../lib/contracts/deploy-options";
import type { Beginning, Installation, JobOptions } from "../../../../machines/protocol/requests/deploys";
import type { RunEvent, WaitEvent } from "../../../../machines/protocol/requests/waits";
import type { ProvisionerEvent } from "../../../../machines/protocol/provisioner-events";
import { LauncherError } from "../../launcher/session";
import type { Launchers } from "./launchers";
import { ProvisionerUpdate, type Uploads } from "./update";
import { WaitProgress } from "./wait-progress";

interface InUpdate {
  readonly application?: ApplicationUpdateInput;
  readonly uploads?: Uploads;
  readonly by?: Signature;
}

export type ServiceStart = Omit<Installation & ServiceOptions, "generation" | "application"> &
  InUpdate & { readonly limitSec: number };

export async function installService(
  launchers: Launchers,
  { uploads, application, ...service }: ServiceStart,
): Promise<void> {
  const { name, limitSec, staysStopped, by } = service;
  // The last deploy may have undone them.
  await uploads?.ensure();
  const update = new ProvisionerUpdate(launchers, name, staysStopped ? undefined : application, uploads, by);
  const responses = await update.begin({ isService: true });
  // A restore replaces them too.
  if (launchers.hasWaited) await uploads?.ensure();
  // This computer's clock may be wrong, so it has no say.
  const generation = Math.max(...responses.map((one) => one.generation ?? 0));
  try {
    const params = { ...service, application: application?.name, generation, pin: newestPin(responses) };
    launchers.noteLeader(await launchers.all("install-service", params));
  } catch (error) {
    // If a master has gone away, the others finish the update.
    if (!(error instanceof LauncherError) || error.isMissed || application === undefined || staysStopped)
      throw error;
    launchers.report({ text: error.message });
    await update.failOwn(name, { undoesUploads: false });
  }
  if (staysStopped) return;

  const progress = new WaitProgress();
  const wait = { name, limitSec, generation, isStartEnough: update.needsOnlyStart(name) };
  const onEvent = (event: WaitEvent): void => launchers.report(progress.eventOf(event));
  const result = await launchers.any("await-update", wait, { onEvent });
  if ("reason" in result) return update.fail({ name, limitSec }, result);
  if (result.outcome === "left-down")
    launchers.report({
      text: `${name} stays down, as it was before the master was replaced`,
      result: "installed",
    });
  if (result.outcome !== "started" || application === undefined) return;
  launchers.report({ text: result.text });
  await launchers.all("defer-wait", { name, limitSec, application: application.name });
}

export async function installJob(launchers: Launchers, job: Installation & JobOptions): Promise<void> {
  const pin = newestPin(await launchers.all("begin-provisioner", { name: job.name }));
  const results = await launchers.all("install-job", { ...job, pin, clock: launchers.around.now() });
  for (const text of new Set(results.flatMap(({ shortages }) => shortages)))
    launchers.report({ text: `warning: ${text}`, isRoutine: true, lacksRoom: true });
}

/** A master that is new, or has missed a pull, must install the same digest as the others. */
function newestPin(responses: readonly Beginning[]): string | undefined {
  const pins = responses.length > 1 ? responses.flatMap(({ pin }) => pin ?? []) : [];
  return pins.sort((a, b) => a.generation - b.generation || (a.word < b.word ? -1 : 1)).at(-1)?.word;
}

export async function runJob(
  launchers: Launchers,
  { name, application, uploads, by }: InUpdate & { readonly name: string },
): Promise<void> {
  const update = new ProvisionerUpdate(launchers, name, application, uploads, by);
  await (application === undefined ? launchers.findLeader() : update.begin());
  await uploads?.ensure();
  // The new services may wait for this job, and the outgoing ones for them.
  if ((await launchers.any("job-capacity", { name })).length > 0)
    await launchers.each({ waits: false }, "end-outgoing", {});
  const time = await launchers.any("run-job", { name, isOnce: true });
  // All masters learn of the run, so it happens also if the leader fails.
  if (launchers.count > 1) await launchers.each({ waits: false }, "run-job", { name, time });
  const onEvent = (event: RunEvent): void => launchers.report(eventOfRun(event));
  const { hasSucceeded, reason } = await launchers.any(
    "await-run",
    { name, time, person: by?.person },
    { onEvent },
  );
  if (hasSucceeded) return;
  if (reason !== undefined) launchers.report({ text: reason });
  launchers.report({ text: `${name} has failed`, isRoutine: true, step: "failed", failure: { job: name } });
  await update.failOwn(name, { undoesUploads: true });
}

const RUN_PHASES: Readonly<Record<string, string>> = {
  TASK_STAGING: "pulling the image",
  TASK_STARTING: "running the job",
  TASK_RUNNING: "running the job",
  TASK_FINISHED: "running the job",
};

/** The command `logs` shows the job's own output. */
function eventOfRun(event: RunEvent): ProvisionerEvent {
  const phase = event.kind === "try" ? RUN_PHASES[event.state] : undefined;
  return { text: event.text, step: phase, isRoutine: event.kind === "output" || phase !== undefined };
}

export async function endUpdate(
  launchers: Launchers,
  application: ApplicationDeploy,
  only?: readonly string[],
  by?: Signature,
): Promise<void> {
  const awaited = only ?? Object.keys(application.versions);
  const input = { ...application, awaited, started: [] };
  await new ProvisionerUpdate(launchers, undefined, input, undefined, by).begin();
  await launchers.all("end-update", { application: application.name, only });
}
