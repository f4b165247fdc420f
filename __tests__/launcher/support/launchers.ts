import type { ProvisionerEvent } from "../../../machines/protocol/provisioner-events";
import type { Masters } from "../../../client/cluster/launcher/masters";
import { Launchers } from "../../../client/cluster/provisioners/deploy/launchers";

export interface StepRun {
  readonly hasSucceeded: boolean;
  readonly events: readonly ProvisionerEvent[];
  /** The output that plain `cdktf deploy` shows. */
  readonly text: string;
}

interface Time {
  now(): number;
  sleep(seconds: number): Promise<void>;
}

/** Runs the code of a step against launchers in this process, in simulated time. It waits a minute for a master that boots. */
export async function runProvisioner(
  masters: Masters,
  time: Time,
  step: (launchers: Launchers) => Promise<unknown>,
): Promise<StepRun> {
  const events: ProvisionerEvent[] = [];
  const launchers = new Launchers(masters, {
    report: (event) => void events.push(event),
    now: () => Math.floor(time.now()),
    sleep: (seconds) => time.sleep(seconds),
    retryBudget() {
      const until = time.now() + 60;
      return () => (time.now() < until ? time.sleep(2) : undefined);
    },
  });
  const hasSucceeded = await step(launchers).then(
    () => true,
    ({ message }: Error) => (message && events.push({ text: message }), false),
  );
  return { hasSucceeded, events, text: events.flatMap(({ text }) => text ?? []).join("\n") };
}
