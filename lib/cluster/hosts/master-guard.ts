import { dependable, Fn, TerraformLocal, type TerraformResource } from "cdktf";
import type { Construct } from "constructs";
import type { DeclaredAccess } from "../../contracts/provisioner-access";
import { resolvedOnce } from "../../private/resolved-once";
import { TerraformData } from "../../private/terraform-data";
import { withMetadata } from "../../private/with-metadata";
import type { MesosHost } from "../../ssh/mesos-host";
import type { ResolvedSshAccess } from "../../ssh/ssh-access";
import { localProvisioner, provisionerAccess, provisionerCondition } from "../../ssh/provisioner";
import { markNewCluster } from "../../private/new-cluster-mark";
import { downloadCheck, type Sources } from "../common/download-check";
import { passwordHashFile } from "../common/generated-secret";
import type { Join } from "../common/join";

/** Properties for `MasterGuard`. */
export interface MasterGuardProps {
  readonly clusterName: string;
  readonly ssh: ResolvedSshAccess;
  /** The masters that may be contacted. */
  readonly masters: readonly MesosHost[];
  /** A resource without triggers that the state has in every format. */
  readonly oldest: TerraformData;
  /** The properties of the cluster that say where its programs come from. */
  readonly sources: Sources;
}

/** Stops an apply without the state or the passwords of a live cluster, and has the masters keep its secret. */
export class MasterGuard {
  /** Exists once the checks have passed. The removals of hosts must wait for it, or a destroy after a refusal would clean live hosts. */
  public readonly passed: TerraformData;
  /** Condition that is false if the cluster was created without these checks. */
  public readonly isNew: string;

  constructor(
    private readonly cluster: Construct,
    public readonly props: MasterGuardProps,
  ) {
    this.isNew = markNewCluster(props.oldest).isMarked;
    const claim = new TerraformData(cluster, "Claim", {
      dependsOn: [props.oldest],
      provisioners: [
        downloadCheck(cluster, props.sources, { areNew: this.isNew }),
        localProvisioner(cluster, "claim-masters", {
          ...this.onMasters,
          isNew: provisionerCondition(this.isNew),
        }),
      ],
    });
    // Commands know by the end of this id that it may be replaced on any computer.
    this.passed = new TerraformData(cluster, "SamePrivateKey", { dependsOn: [claim] });
  }

  /** Compares the passwords when the key or `clusterSecret` changes, and before any of these resources sends them to a host. */
  public protect(join: Join, senders: readonly TerraformResource[]): void {
    const hash = resolvedOnce(Fn.sha256(Fn.sha256(Fn.join(":", ["weave", join.secret]))));
    const hashFile = join.keyChecksum === undefined ? this.compareInPlans(join.record, hash) : undefined;
    if (join.keyChecksum !== undefined) this.passed.addOverride("triggers_replace", join.keyChecksum);
    const input = { ...this.onMasters, passwords: { hash, hashFile } };
    const compare = localProvisioner(this.cluster, "compare-passwords", input);
    this.passed.provisioners = [compare];
    // after the provisioner that waits for the host
    for (const { provisioners } of senders) provisioners?.splice(1, 0, compare);
    const secret = `\${substr(${dependable(join.record)}.id, 0, 8)} ${Fn.base64encode(join.secret)}`;
    const copy = new TerraformData(this.cluster, "SecretCopy", {
      triggersReplace: { joins: join.masters.map(({ id }) => id) },
      provisioners: [localProvisioner(this.cluster, "keep-secret", { ...input, secret })],
    });
    withMetadata(copy, () => ({ keepsSecretOf: this.props.clusterName }));
  }

  /**
   * No trigger may depend on a user's secret, because the state would have it. So plans compare its hash with a file in the project,
   * which the provisioners and the commands write.
   *
   * @returns the path of that file
   */
  private compareInPlans(record: TerraformData, hash: string): string {
    const { clusterName } = this.props;
    const file = passwordHashFile(record, clusterName);
    // Terraform's error would show the variables of the condition itself.
    const given = `local.${new TerraformLocal(this.passed, "Hash", hash).friendlyUniqueId}`;
    const errorMessage =
      `The cluster ${clusterName} has other passwords than this deploy, because 'clusterSecret' or the SSH key differs. ` +
      "Run npx cdktf-mesos deploy, which asks the masters for their secret. If that stops here too, use the earlier 'clusterSecret', " +
      "or switch to the new one: npx cdktf-mesos change-passwords --keep-secret";
    const condition = `\${contains(["", ${given}], try(file("${file}"), ""))}`;
    this.passed.lifecycle = { precondition: [{ condition, errorMessage }] };
    return file;
  }

  private get onMasters(): { access: DeclaredAccess; cluster: string } {
    const { clusterName, ssh, masters } = this.props;
    return { access: provisionerAccess(ssh, masters), cluster: clusterName };
  }
}
