import type { DeployRequests } from "../../../lib/contracts/requests/deploys";
import type { WaitRequests } from "../../../lib/contracts/requests/waits";
import type { Handlers } from "../api/handler";
import { UPDATE_HANDLERS } from "../updates/requests";
import { checkAgents } from "./agents/check-agents";
import { requireName } from "./command";
import { declareAliases } from "./declare-aliases";
import { uninstallLauncher } from "./install/uninstall-launcher";
import { askRun } from "./jobs/ask-run";
import { installJob } from "./jobs/install-job";
import { shortages } from "./jobs/job-room";
import { jobWithSecrets } from "./jobs/job-with-secrets";
import { awaitRun } from "./jobs/wait-run";
import { awaitService, waitIsHosted } from "./reports/wait-service";
import { dropFormerLinks } from "./services/drop-former-links";
import { installService } from "./services/install-service";
import { nextGeneration } from "./services/next-generation";
import { endOutgoing, takeRoutes } from "./services/outgoing";
import { releaseService } from "./services/release-service";
import { holdSecrets } from "./upload";

export const DEPLOY_HANDLERS: Handlers<DeployRequests & WaitRequests> = {
  ...UPDATE_HANDLERS,
  "ask-run": askRun,
  "await-run": awaitRun,
  "await-service": { isHosted: waitIsHosted, run: awaitService },
  "check-agents": checkAgents,
  "declare-aliases": declareAliases,
  "drop-former-links": dropFormerLinks,
  "end-outgoing": {
    // The launcher's process cannot remove the records of a replaced master.
    isHosted: ({ files, paths }) => files.list(paths.handOver).length === 0,
    run: (context, { owner }) => endOutgoing(context, owner),
  },
  "hold-secrets": holdSecrets,
  "install-job": installJob,
  "install-service": installService,
  "job-room": {
    isHosted: () => true,
    run: (context, { name }) => shortages(context, { job: name && requireName(name) }),
  },
  "job-with-secrets": jobWithSecrets,
  "next-generation": {
    isHosted: () => true,
    run: (context, { name }) => nextGeneration(context, requireName(name)),
  },
  "release-service": releaseService,
  "take-routes": { run: (context, { name }) => takeRoutes(context, requireName(name)) },
  "uninstall-launcher": uninstallLauncher,
};
