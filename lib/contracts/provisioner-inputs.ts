/** The provisioners that run on the user's computer, with their inputs. `client/cluster/provisioners` has their code. */
import type { ArtifactRoutes } from "./artifact-route";
import type { DeployProvisionerInputs, MountedUploads } from "./deploy-provisioners";
import type { EcrRepository, ImageBuild } from "./image-build";
import type { DeclaredAccess, ProvisionerAccess } from "./provisioner-access";

/** A hash of a cluster's passwords. */
export interface Passwords {
  readonly hash: string;
  /** The file that gets it once a master agrees, and with which later plans compare theirs. */
  readonly hashFile?: string;
}

interface OnMasters {
  readonly access: DeclaredAccess;
  readonly cluster: string;
}

interface OnMachine {
  readonly access: ProvisionerAccess;
  /** Directory of our files there. */
  readonly root: string;
}

/** The inputs of the provisioners, by their names. */
export interface ProvisionerInputs extends DeployProvisionerInputs {
  /** `others` are the keys that only some hosts or the bastion have. */
  "check-private-key": { readonly file: string; readonly others?: readonly string[] };
  /** Only the first deploy of a cluster creates the resource with this provisioner. Commands know that deploy by it. */
  "check-downloads": {
    /** Construct path of the cluster. */
    readonly path: string;
    /** False if the cluster is older than that resource. */
    readonly isNew: boolean;
    /** The sources of the programs to look up. */
    readonly routes: Partial<Omit<ArtifactRoutes, "zooKeeper">>;
    /** Code names of the systems whose packages the machines may install. */
    readonly codenames: readonly string[];
  };
  "generate-secret": { readonly file: string; readonly isNeeded: boolean; readonly recordId: string };
  "report-secret": { readonly file: string };
  /** The secret is derived from the SSH key. */
  "save-secret": { readonly file: string; readonly isNeeded: boolean; readonly secret: string };
  "claim-masters": OnMasters & { readonly isNew: boolean };
  "compare-passwords": OnMasters & { readonly passwords: Passwords };
  /** `secret` has the id of the cluster's record, a blank, and the secret in base64. */
  "keep-secret": OnMasters & { readonly passwords: Passwords; readonly secret: string };
  /** Only other provisioners start it. */
  "mark-copy": { readonly access: DeclaredAccess };
  /** Writes the artifact lock to `file`, from what the machine has installed or can download. */
  "lock-artifacts": {
    readonly access: DeclaredAccess;
    readonly routes: ArtifactRoutes;
    /** Whether the cluster has an `artifactFolder`. */
    readonly hasFolder: boolean;
    readonly file: string;
  };
  /** `maker` is the address of the resource that has written the file. */
  "require-lock": { readonly file: string; readonly maker: string };
  "on-node": {
    readonly access: DeclaredAccess;
    /** Single lines of sh. */
    readonly before: readonly string[];
    /** Files and folders in the stack's folder, with destinations below `~/.cdktf-mesos`. */
    readonly files: readonly { readonly source: string; readonly destination: string }[];
    readonly after: readonly string[];
  };
  "install-node-js": {
    readonly access: DeclaredAccess;
    /** By the output of `uname -m`, in the order in which they are tried. */
    readonly downloads: Readonly<
      Record<string, readonly { readonly url: string; readonly sha256: string }[]>
    >;
    /** A copy of one of them on this computer, which is uploaded instead. */
    readonly saved?: { readonly path: string; readonly sha256: string };
    /** Whether another stack has created the cluster. If we have set a machine up, only that stack changes its Node. */
    readonly isGuest?: boolean;
  };
  "upload-files": MountedUploads & { readonly verb: "upload" | "settle" };
  /** Without a repository, the masters store the image. `task` is the construct path of the first task that uses it. */
  "deploy-image": OnMachine & {
    readonly task: string;
    readonly build: ImageBuild;
    readonly ecr?: EcrRepository;
  };
  "try-builds": OnMachine & { readonly service: string; readonly builds: readonly ImageBuild[] };
  "leave-majority": { readonly cluster: string; readonly master: string; readonly masterCount: number };
  "return-to-majority": { readonly cluster: string; readonly master: string };
  "restore-certificates": OnMachine & { readonly cluster: string };
  "remove-router": OnMachine & { readonly cluster: string; readonly isOnAws: boolean };
  /**
   * `clusters` has the names that the node may have, as states keep them: with blanks in between, and empty for any. UNKNOWN stands for
   * one that the state lacks. It matches any node that nobody uses, as this stack has stopped its own tasks.
   */
  "clean-host": OnMachine & { readonly clusters: string };
  /** Checks or records the host keys of machines, before Terraform connects to them. */
  "check-host-keys": {
    readonly access: DeclaredAccess;
    /** The keys of the cluster's other hosts, which Terraform's agent may have too. */
    readonly otherKeys?: readonly string[];
  };
}

/** The name of a provisioner. */
export type ProvisionerName = keyof ProvisionerInputs;
