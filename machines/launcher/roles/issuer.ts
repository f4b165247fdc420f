/** Decides which agent gets the credentials of which role. It is stateless, so any master can respond. */
import { BACKUP_RESOURCE } from "../../../lib/contracts/backup-job";
import { Aws } from "../../runtime/aws/aws";
import { assumeRole, type RoleResponse } from "../../runtime/aws/sts";
import type { RoleRequest } from "../../runtime/feed/messages";
import { valueIn } from "../../runtime/model/definition";
import { isName } from "../../runtime/model/ids";
import { type AgentJson, endpointOf, hostOf, isLive, type MasterState } from "../../runtime/model/mesos-json";
import { NO_LEADER } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import type { Launcher } from "../daemon/controller";
import { readJobDefinition } from "../jobs/job-files";
import { ROLE_LABEL, roleOf, sessionOf } from "./definition";

interface Grant {
  readonly arn: string;
  /** Of the service or job. */
  readonly name: string;
}

export class RoleIssuer {
  private readonly aws: Aws;

  constructor(private readonly launcher: Pick<Launcher, "host" | "state" | "refresh">) {
    this.aws = new Aws(launcher.host);
  }

  /** @param caller the address from which the connection comes. All nodes know the feed's secret, so only this tells them apart */
  public async respond(request: RoleRequest, caller: string): Promise<RoleResponse> {
    let grant = this.grantFor(request, caller);
    if (grant === undefined) {
      // A container that is just starting is not in the last view.
      await this.launcher.refresh();
      grant = this.grantFor(request, caller);
    }
    if (grant !== undefined) return assumeRole(this.aws, grant.arn, grant.name);
    if (this.launcher.state === undefined) return { problem: NO_LEADER };
    return { problem: `the masters know no such task with a role on the agent ${caller}` };
  }

  private grantFor(request: RoleRequest, caller: string): Grant | undefined {
    const { host, state } = this.launcher;
    // A machine that is gone may still be listed, with an address that a new one has now.
    const agent = state?.slaves?.find(
      ({ pid, active, deactivated }) => (active || deactivated) && hostOf(endpointOf(pid)) === caller,
    );
    if (state === undefined || agent === undefined) return undefined;
    return "backupJob" in request
      ? grantOfBackup(host, agent, request.backupJob)
      : grantOfContainer(state, agent, request.container);
  }
}

function grantOfContainer(state: MasterState, agent: AgentJson, container: string): Grant | undefined {
  const task = state.frameworks
    ?.flatMap(({ tasks = [] }) => tasks)
    .filter((one) => one.slave_id === agent.id && isLive(one.state))
    .find(({ statuses }) => statuses?.some((one) => one.container_status?.container_id?.value === container));
  const arn = valueIn(task?.labels, ROLE_LABEL);
  const name = sessionOf(task?.id);
  return arn && name ? { arn, name } : undefined;
}

/** `restore` runs restic outside any task. Only the agent that runs the job's backups gets its role for that. */
function grantOfBackup(host: Host, { resources = {} }: AgentJson, name: string): Grant | undefined {
  const job = isName(name) ? readJobDefinition(host, name) : undefined;
  const runsThere = job?.resources.some(
    (one) => one.name.startsWith(BACKUP_RESOURCE) && one.name in resources,
  );
  const arn = job && roleOf(job);
  return arn && runsThere ? { arn, name } : undefined;
}
