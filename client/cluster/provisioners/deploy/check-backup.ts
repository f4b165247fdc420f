import type { Machine } from "../../ssh/machine";
import { type Launchers, Reported } from "./launchers";

const CHECK = "sudo /opt/cdktf-mesos/backups/bin/back-up-volume check";

/** Exit code of the agent's check if another try would fail too. */
const LASTING = 3;

/** New rights take some seconds to spread in AWS. */
const [TRIES, PAUSE_SEC] = [3, 10];

/** Fails if the installed job of a `VolumeBackup` lacks capacity, or cannot use its repository from its agent. */
export async function checkBackup(
  launchers: Launchers,
  name: string,
  agent: Pick<Machine, "run">,
): Promise<void> {
  const shortages = await launchers.any("job-capacity", { name });
  for (const { text } of shortages) launchers.report({ text });
  if (shortages.some(({ isBackup }) => isBackup)) throw new Reported();
  for (let tries = 1; ; tries++) {
    const { status, problem } = await tryRepository(launchers, name, agent).catch(({ message }: Error) => ({
      status: 1,
      problem: message,
    }));
    if (status === 0) return;
    if (status === LASTING || tries === TRIES)
      throw new Error(
        `${problem}\nthe job ${name} can make no backups until you correct this, and deploy again`,
      );
    await launchers.around.sleep(PAUSE_SEC);
  }
}

async function tryRepository(launchers: Launchers, name: string, agent: Pick<Machine, "run">) {
  const input = await launchers.any("job-with-secrets", { name });
  const { status, stdout, stderr, failure } = await agent.run(CHECK, { input, isQuiet: true });
  if (stdout !== "") launchers.report({ text: stdout.trimEnd() });
  return { status, problem: failure?.message ?? stderr.trimEnd() };
}
