import type { Requests } from "../../protocol/requests";
import { checkAgents } from "../commands/agents/check-agents";
import { drainAgent, relieveAgent, reuseAgent } from "../commands/agents/drains";
import { leadsNow, requireName } from "../commands/command";
import { imageStoreHandlers } from "../commands/images/retain-images";
import { listImages } from "../commands/images/list-images";
import { listPins } from "../commands/images/list-pins";
import { setImage } from "../commands/images/set-image";
import { uninstallLauncher } from "../commands/install/uninstall-launcher";
import { runJob } from "../commands/jobs/run-job";
import { installJob } from "../commands/jobs/install-job";
import { JOB_LOG } from "../commands/jobs/job-log";
import { shortages } from "../commands/jobs/job-capacity";
import { JOB_STATUS } from "../commands/jobs/job-status";
import { jobWithSecrets, requireJob } from "../commands/jobs/planned";
import { awaitRun } from "../commands/jobs/await-run";
import { suspendStarts, runOnce } from "../commands/one-off/run-once";
import { backupJobs, dependents, describeTask, healthChecks } from "../commands/reports/definitions";
import { listClaims, listDeclarations } from "../commands/reports/list-declarations";
import { events, faults, startLog } from "../commands/reports/records";
import { statusRequest } from "../commands/reports/status";
import { serviceLog } from "../commands/reports/service-log";
import { usage } from "../commands/reports/usage";
import { volumeUses } from "../commands/reports/volume-uses";
import { awaitService, waitIsHosted } from "../commands/reports/await-service";
import { dropFormerLinks } from "../commands/services/amend-services";
import { stopService, restartReplica, startService } from "../commands/services/by-hand";
import { installService } from "../commands/services/install-service";
import { nextGeneration } from "../commands/services/next-generation";
import { endOutgoing } from "../commands/services/outgoing";
import { removeTask } from "../commands/services/remove-task";
import { stageSecrets } from "../commands/upload";
import { handOver } from "../hand-over/command";
import { declareAliases } from "../names/publisher";
import { acquireLease } from "../operations/requests";
import { MANIFEST_HANDLERS } from "../manifests/manifests";
import { RELEASE_HANDLERS } from "../releases/requests";
import { checkScale, scaleServices } from "../scaling/commands";
import { nodeLargeFiles } from "../system/large-files";
import { TRAFFIC_HANDLERS } from "../traffic/requests";
import { UPDATE_HANDLERS } from "../updates/requests";
import type { Handlers } from "./handler";

export const HANDLERS: Handlers<Requests> = {
  // deploys
  ...UPDATE_HANDLERS,
  ...MANIFEST_HANDLERS,
  ...imageStoreHandlers(nodeLargeFiles()),
  "check-agents": checkAgents,
  "declare-aliases": declareAliases,
  "drop-former-links": dropFormerLinks,
  "end-outgoing": {
    // The launcher's process cannot remove the records of a replaced master.
    isHosted: ({ files, paths }) => files.list(paths.handOver).length === 0,
    run: (context, { owner }) => endOutgoing(context, owner),
  },
  "stage-secrets": stageSecrets,
  "install-job": installJob,
  "install-service": installService,
  "job-with-secrets": { run: (context, { name }) => jobWithSecrets(context, requireJob(context, name).name) },
  "next-generation": {
    isHosted: () => true,
    run: (context, { name }) => nextGeneration(context, requireName(name)),
  },
  "remove-task": removeTask,
  "uninstall-launcher": uninstallLauncher,
  ...RELEASE_HANDLERS,
  // waits
  "run-job": runJob,
  "await-run": awaitRun,
  "await-service": { isHosted: waitIsHosted, run: awaitService },
  "job-capacity": {
    isHosted: () => true,
    run: (context, { name }) => shortages(context, { job: name && requireName(name) }),
  },
  // changes by hand
  "check-scale": checkScale,
  "drain-agent": { run: (context, { address }) => drainAgent(context, address) },
  "hand-over": handOver,
  "acquire-lease": acquireLease,
  "suspend-starts": suspendStarts,
  stop: stopService,
  "relieve-agent": { run: (context, { address }) => relieveAgent(context, address) },
  "restart-replica": restartReplica,
  start: startService,
  "reuse-agent": { run: (context, { address }) => reuseAgent(context, address) },
  "run-once": runOnce,
  scale: scaleServices,
  "set-image": setImage,
  ...TRAFFIC_HANDLERS,
  // reports and logs
  "backup-jobs": backupJobs,
  claims: listClaims,
  declarations: listDeclarations,
  dependents,
  "describe-task": describeTask,
  events,
  faults,
  "health-checks": healthChecks,
  images: listImages,
  "is-leading": { isHosted: () => true, run: leadsNow },
  "job-log": JOB_LOG,
  jobs: JOB_STATUS,
  ping: { isHosted: () => true, run: async () => undefined },
  pins: listPins,
  "service-log": serviceLog,
  "start-log": startLog,
  status: statusRequest,
  usage,
  "volume-uses": volumeUses,
};
