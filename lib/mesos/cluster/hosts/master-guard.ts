import { dependable, Fn, type LocalExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import { resolvedOnce } from "../../../private/resolved-once";
import { TerraformData } from "../../../private/terraform-data";
import { sshEnvironment } from "../../ssh/host-keys";
import { localScript } from "../../ssh/local-scripts";
import type { MesosHost } from "../../ssh/mesos-host";
import type { ResolvedSshAccess } from "../../ssh/ssh-access";
import { markNewCluster } from "../common/generated-secret";
import type { Join } from "../common/join";

/** Properties for `MasterGuard`. */
export interface MasterGuardProps {
  readonly clusterName: string;
  readonly ssh: ResolvedSshAccess;
  /** The masters that may be contacted. */
  readonly masters: readonly MesosHost[];
  /** A resource without triggers that the clusters of all releases have. */
  readonly oldest: TerraformData;
}

/** Stops an apply without the state or the passwords of a live cluster, and has the masters keep its secret. */
export class MasterGuard {
  /** Exists once the checks have passed. The removals of hosts must wait for it, or a destroy after a refusal would clean live hosts. */
  public readonly passed: TerraformData;

  constructor(
    private readonly cluster: Construct,
    public readonly props: MasterGuardProps,
  ) {
    const claim = new TerraformData(cluster, "Claim", {
      dependsOn: [props.oldest],
      provisioners: [
        this.run("claim", {
          IS_NEW: `\${${markNewCluster(props.oldest, "has claimed its masters")}}`,
          SSH_TIMEOUT_SEC: `${props.ssh.connectTimeoutSec}`,
        }),
      ],
    });
    // Commands know by the end of this id that it may be replaced on any computer.
    this.passed = new TerraformData(cluster, "SamePrivateKey", { dependsOn: [claim] });
  }

  /** Compares the passwords when the key changes, and before any of these hosts gets them. */
  public protect(join: Join, hosts: readonly MesosHost[]): void {
    const weave = Fn.sha256(Fn.join(":", ["weave", join.secret]));
    const compare = this.run("compare", { PASSWORD_HASH: resolvedOnce(Fn.sha256(weave)) });
    this.passed.provisioners = [compare];
    if (join.keyChecksum !== undefined) this.passed.addOverride("triggers_replace", join.keyChecksum);
    // after the step that waits for the host
    for (const host of hosts) join.resourceOf(host).provisioners?.splice(1, 0, compare);
    const secret = `\${substr(${dependable(join.record)}.id, 0, 8)} ${Fn.base64encode(join.secret)}`;
    new TerraformData(this.cluster, "SecretCopy", {
      triggersReplace: { joins: join.masters.map(({ id }) => id) },
      provisioners: [this.run("keep-secret", { CLUSTER_SECRET: secret })],
    });
  }

  private run(action: string, more: Readonly<Record<string, string>>): LocalExecProvisioner {
    const { clusterName, ssh, masters } = this.props;
    return {
      type: "local-exec",
      command: `${localScript(this.cluster, "guard-masters")} ${action}`,
      environment: { ...sshEnvironment(ssh, masters), CLUSTER_NAME: clusterName, ...more },
    };
  }
}
