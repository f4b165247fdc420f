/** The provisioners that talk to launchers. */
import type {
  DeployProvisionerInputs,
  JobInstallation,
  OnMasters,
  Update,
} from "../../../../lib/contracts/deploy-provisioners";
import { connectOne } from "../connect";
import { uploadFiles } from "../upload-files";
import { checkBackup } from "./check-backup";
import { withLaunchers } from "./connection";
import { type Launchers, Reported } from "./launchers";
import { installationOf } from "./local-upload";
import { requireNewerCommit, signatureOf } from "./release";
import { endUpdate, installJob, runJob, installService } from "./tasks";
import type { Uploads } from "./update";

type Inputs = Omit<
  DeployProvisionerInputs,
  "remove-task" | "uninstall-launcher" | "drain-agent" | "remove-volume" | "check-manifest" | "record-release"
>;

/** The provisioners of a deploy, given their launchers. Simulations call these too. */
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
  async "stage-secrets"(launchers, { name, owner, secrets, files }) {
    const piece = files && { offset: files.offset, text: files.parts.join("") };
    if (piece?.text !== "") await launchers.all("stage-secrets", { name, owner, secrets, piece });
  },
  async "install-service"(launchers, input) {
    await requireNewerCommit(launchers.results, input);
    const { limitSec, givesUp, application } = input;
    const update = { application, uploads: uploadsOf(input), by: signatureOf(input) };
    return installService(launchers, { ...installationOf(input), limitSec, givesUp, ...update });
  },
  "install-job": install,
  "run-job": (launchers, input) =>
    runJob(launchers, { ...input, uploads: uploadsOf(input), by: signatureOf(input) }),
  async "check-backup"(launchers, input) {
    await install(launchers, input);
    const agent = await connectOne(input.agent, { checksHostKeys: true });
    await checkBackup(launchers, input.name, agent);
  },
  "end-update": (launchers, input) => endUpdate(launchers, input.application, input.only, signatureOf(input)),
};

async function install(launchers: Launchers, input: JobInstallation): Promise<void> {
  await requireNewerCommit(launchers.results, input);
  await installJob(launchers, {
    ...installationOf(input),
    generation: Number(input.generation),
    by: signatureOf(input),
  });
}

function uploadsOf({ uploads }: Update): Uploads | undefined {
  if (uploads === undefined) return undefined;
  const action = (verb: keyof Uploads) => () => uploadFiles({ ...uploads, verb });
  return { ensure: action("ensure"), undo: action("undo") };
}

export const needsLaunchers = (name: string): name is keyof Inputs => name in WITH_LAUNCHERS;

/** Runs one of those provisioners. */
export function runWithLaunchers(name: keyof Inputs, input: OnMasters): Promise<void> {
  return withLaunchers(input, ({ launchers }) => WITH_LAUNCHERS[name](launchers, input as never));
}
