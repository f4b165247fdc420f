/** The steps that talk to launchers. */
import type { DeployStepInputs, JobInstallation, Update } from "../../../../lib/contracts/deploy-steps";
import { connectOne } from "../connect";
import { ensureUploads, undoUploads } from "../upload-files";
import { checkBackup } from "./check-backup";
import { withLaunchers } from "./connection";
import { type Launchers, Reported } from "./launchers";
import { installationOf } from "./local-upload";
import { releaseVolume } from "./release-volume";
import { drainAgent, removeLauncher, removeTask } from "./removals";
import { endUpdate, installJob, runJob, startService } from "./tasks";
import type { Uploads } from "./update";

type Inputs = Omit<DeployStepInputs, "remove-task" | "remove-launcher" | "drain-agent" | "release-volume">;

/** The steps of a deploy, given their launchers. Simulations call these too. */
export const WITH_LAUNCHERS: {
  readonly [Name in keyof Inputs]: (launchers: Launchers, input: Inputs[Name]) => Promise<unknown>;
} = {
  async "check-agents"(launchers) {
    const { refusal } = await launchers.any("check-agents", {});
    if (refusal === undefined) return;
    launchers.report({ text: refusal, failure: { hasOldAgents: true } });
    throw new Reported();
  },
  "declare-aliases": (launchers, { aliases }) => launchers.all("declare-aliases", { aliases }),
  async "drop-former-links"(launchers, { owner }) {
    await launchers.all("end-outgoing", { owner });
    await launchers.all("drop-former-links", { owner });
  },
  async "send-secrets"(launchers, { name, owner, secrets, files }) {
    const piece = files && { offset: files.offset, text: files.parts.join("") };
    if (piece?.text !== "") await launchers.all("hold-secrets", { name, owner, secrets, piece });
  },
  "start-service"(launchers, input) {
    const { limitSec, givesUp, application } = input;
    const update = { application, uploads: uploadsOf(input) };
    return startService(launchers, { ...installationOf(input), limitSec, givesUp, ...update });
  },
  "install-job": install,
  "run-job": (launchers, input) => runJob(launchers, { ...input, uploads: uploadsOf(input) }),
  async "check-backup"(launchers, input) {
    await install(launchers, input);
    const agent = await connectOne(input.agent, { checksHostKeys: true });
    await checkBackup(launchers, input.name, agent);
  },
  "end-update": (launchers, { application, only }) => endUpdate(launchers, application, only),
};

function install(launchers: Launchers, input: JobInstallation): Promise<void> {
  return installJob(launchers, { ...installationOf(input), generation: Number(input.generation) });
}

function uploadsOf({ uploads }: Update): Uploads | undefined {
  return uploads && { ensure: () => ensureUploads(uploads), undo: () => undoUploads(uploads) };
}

function connected<Name extends keyof Inputs>(name: Name) {
  return (input: Inputs[Name]): Promise<void> =>
    withLaunchers(input, async ({ launchers }) => void (await WITH_LAUNCHERS[name](launchers, input)));
}

export const DEPLOY_STEPS: {
  readonly [Name in keyof DeployStepInputs]: (input: DeployStepInputs[Name]) => Promise<void>;
} = {
  "check-agents": connected("check-agents"),
  "check-backup": connected("check-backup"),
  "declare-aliases": connected("declare-aliases"),
  "drain-agent": drainAgent,
  "drop-former-links": connected("drop-former-links"),
  "end-update": connected("end-update"),
  "install-job": connected("install-job"),
  "release-volume": releaseVolume,
  "remove-launcher": removeLauncher,
  "remove-task": removeTask,
  "run-job": connected("run-job"),
  "send-secrets": connected("send-secrets"),
  "start-service": connected("start-service"),
};
