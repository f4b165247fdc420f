import { dirname } from "node:path";
import { dependable, Fn, type ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { ARTIFACT_LOCK_PATH } from "../../contracts/artifact-lock";
import { sha256 } from "../../contracts/hash";
import { TerraformData } from "../../private/terraform-data";
import { artifactRoutes } from "../../machine/setup/machine-artifacts";
import type { NodeOptions } from "../../machine/setup/machine-options";
import { type MachineProvisioner, onNode } from "../../ssh/connection";
import type { MesosHost } from "../../ssh/mesos-host";
import type { ResolvedSshAccess } from "../../ssh/ssh-access";
import { localProvisioner, provisionerAccess } from "../../ssh/provisioner";

/** Properties for `ArtifactLock`. */
export interface ArtifactLockProps {
  readonly ssh: ResolvedSshAccess;
  /** The first master. */
  readonly master: MesosHost;
  /** Provisioners that wait for its boot. */
  readonly boot: readonly MachineProvisioner[];
  readonly options: Pick<NodeOptions, "artifacts" | "artifactFolder" | "artifactMirror">;
  /** Resources that must exist before the master can be reached. */
  readonly dependsOn: readonly ITerraformDependable[];
}

/**
 * Stores the artifact lock in the state, which colleagues share and which outlives every machine.
 *
 * A provisioner has no result, so it writes a file, and a second resource takes that into the state. The lock is made again only
 * when the user names other sources: newer defaults of this library do not change a live cluster.
 */
export class ArtifactLock extends Construct {
  /** Terraform expression for the lock, in JSON. */
  public readonly text: string;
  /** Changes whenever the lock is made again. */
  public readonly version: string;

  constructor(scope: Construct, id: string, props: ArtifactLockProps) {
    super(scope, id);
    const { ssh, master, boot, dependsOn } = props;
    const { artifacts = {}, artifactFolder, artifactMirror } = props.options;
    const routes = artifactRoutes(this, artifacts, artifactMirror);
    const hasFolder = artifactFolder !== undefined;
    const given = (["mesos", "weaveImages", "zooKeeper"] as const).map(
      (name) => artifacts[name] && routes[name],
    );
    this.version = sha256(JSON.stringify([given, artifactMirror])).slice(0, 12);

    const input = { access: provisionerAccess(ssh, [master]), routes, hasFolder, file: lockFile("self") };
    const maker = new TerraformData(this, "Master1", {
      triggersReplace: { sources: this.version },
      dependsOn: [...dependsOn],
      provisioners: [
        ...(boot.length > 0 ? onNode(this, ssh, master, boot) : []),
        localProvisioner(this, "lock-artifacts", input),
      ],
    });
    this.text = this.#record(dependable(maker)).getStringAttribute("output");
  }

  /** The shell command that gives a machine its copy. */
  public get command(): string {
    const folder = dirname(ARTIFACT_LOCK_PATH);
    return `sudo mkdir -p ${folder} && echo '${Fn.base64encode(this.text)}' | base64 -d | sudo tee ${ARTIFACT_LOCK_PATH} >/dev/null`;
  }

  /** A plan that creates the maker does not know its id, so only the apply reads the file. Without it, the next deploy tries again. */
  #record(maker: string): TerraformData {
    return new TerraformData(this, "Record", {
      input: `\${try(file("${lockFile(maker)}"), "")}`,
      triggersReplace: { maker: `\${${maker}.id}` },
      lifecycle: { ignoreChanges: ["input"] },
      provisioners: [localProvisioner(this, "require-lock", { file: lockFile(maker), maker })],
    });
  }
}

/** @param maker address of the resource that writes it */
function lockFile(maker: string): string {
  return `\${path.module}/artifacts-\${${maker}.id}.lock`;
}
