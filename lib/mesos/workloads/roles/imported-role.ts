import { Fn, type TerraformResource, Token } from "cdktf";
import { Construct } from "constructs";
import { waitFor } from "../deployment/preparations";
import type { IMesosCluster } from "../i-mesos-cluster";
import type { ITaskRole } from "../task-properties/i-task-role";
import { validateRoleArn } from "./iam-checks";
import { allowMasters } from "./master-rights";

/** An IAM role that is created elsewhere: the result of `TaskRole.fromRoleArn`. */
export class ImportedRole extends Construct implements ITaskRole {
  public readonly roleArn: string;
  public readonly roleName: string;

  constructor(scope: Construct, id: string, roleArn: string) {
    super(scope, id);
    validateRoleArn(this, roleArn);
    this.roleArn = roleArn;
    this.roleName = Token.isUnresolved(roleArn) ? Fn.basename(roleArn) : roleArn.replace(/.*\//, "");
  }

  /** @internal */
  public _bind(task: Construct, cluster: IMesosCluster, users: readonly TerraformResource[]): void {
    const rights = allowMasters(task, cluster, this.roleArn);
    for (const user of users) waitFor(user, rights);
  }
}
