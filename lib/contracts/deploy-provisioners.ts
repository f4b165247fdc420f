/** The inputs of the provisioners that talk to launchers. */
import type { ApplicationDeploy, ServiceOptions } from "./deploy-options";
import type { Owner } from "./owner";
import type { Sources } from "./release-format";
import type { TaskElsewhere } from "./resource-metadata";
import type { DeclaredAccess, ProvisionerAccess } from "./provisioner-access";

/** By the names of the provisioners. */
export interface DeployProvisionerInputs {
  /** Refuses an older commit, and a deploy after which a task would lack its data. It checks what its input has. */
  "check-manifest": Partial<OnMasters & OfRelease & OfRecord> & {
    readonly stack: string;
    /** That of the stack's `Owner`. */
    readonly project?: string;
    /** That of the record at the end of the last deploy, if it is known. */
    readonly deployedHash?: string;
    /** Only where a resource is created, so this is no destroy. The masters then get the stack's new manifest. */
    readonly owner?: Owner;
  };
  /** Records a complete deploy. It never fails. */
  "record-release": OnMasters & OfRelease;
  /** Fails if no agent has the present format. */
  "check-agents": OnMasters;
  "declare-aliases": OnMasters & { readonly aliases: Readonly<Record<string, string[]>> };
  /** The last provisioner of a deploy. It also stops the services that have been renamed. */
  "drop-former-links": OnMasters & { readonly owner: Owner };
  /** Sends the secrets that only Terraform knows, for the next provisioner. Terraform hides the output of one that gets them. */
  "stage-secrets": OnMasters & StagedSecrets & { readonly name: string; readonly owner: Owner };
  /** Installs a service on all masters, and waits until it runs. */
  "install-service": TaskInstallation &
    Pick<ServiceOptions, "givesUp"> &
    Update & { readonly limitSec: number };
  "install-job": JobInstallation;
  /** Runs a job to its end. */
  "run-job": OnMasters & OfRelease & Update & { readonly name: string };
  /** Installs the job of a `VolumeBackup` again, as a secret may have been corrected, and fails if it cannot work on its agent. */
  "check-backup": JobInstallation & { readonly agent: ProvisionerAccess };
  /** Completes the update of an application. With `only`, it waits for those services, because the changes of others stay pending. */
  "end-update": OnMasters &
    OfRelease & { readonly application: ApplicationDeploy; readonly only?: readonly string[] };

  /** Stops a service or a job, unless another stack has it, or is among those that declare it now. */
  "remove-task": OnMasters &
    OfRelease & {
      readonly name: string;
      readonly owner: Owner;
      readonly elsewhere: readonly TaskElsewhere[];
      /** The services of the stack, if its deploy ends with `drop-former-links`. A renamed one serves until then. */
      readonly declared?: readonly string[];
    };
  "uninstall-launcher": OnMasters & { readonly owner: Owner; readonly declared: readonly string[] };
  /** Moves the tasks of an agent that is about to be removed. It never fails. */
  "drain-agent": OnMasters & { readonly address: string };
  /** Waits until the task of a removed volume has ended, and retains or deletes the data. */
  "remove-volume": VolumeRemoval;
}

/** Where the launchers are. */
export interface OnMasters {
  readonly access: ProvisionerAccess;
  /** The launcher's folder. */
  readonly root: string;
}

/** The inputs by which a provisioner attributes its changes to a release. */
export interface OfRelease {
  readonly stack: string;
  readonly sources: Sources;
}

/** The record of a stack's data. That of a large stack would not fit into the environment of a provisioner. */
export interface OfRecord {
  /** The name of its resource, and the hash of its declared text. */
  readonly record: { readonly name: string; readonly hash: string };
  /** The tasks of a deploy that leaves others pending. */
  readonly only?: readonly string[];
}

/** The inputs that services and jobs share. */
export interface TaskInstallation extends OnMasters, OfRelease {
  readonly name: string;
  readonly owner: Owner;
  /** Its `TaskSpec`, as JSON in parts, so that each value of Terraform gets a variable of its own. */
  readonly spec: readonly string[];
  /** The secrets that are in files. Each name is a text in JSON, because Terraform would normalize its Unicode. */
  readonly secretFiles: readonly (readonly [name: string, path: string])[];
  /** The archive with its `files`. */
  readonly archiveFile?: string;
  /** Whether `stage-secrets` has sent secrets before. */
  readonly hasHeldSecrets?: boolean;
  /** For `deploy --no-start`. */
  readonly staysStopped?: boolean;
}

/** A job gets its generation from Terraform, and a service gets it from the masters. */
export interface JobInstallation extends TaskInstallation {
  /** The time of the plan that has brought this version. */
  readonly generation: string;
}

/** The inputs of a provisioner that can fail an update. */
export interface Update {
  readonly application?: ApplicationUpdateInput;
  /** The uploads that the task mounts. A failure undoes them, and the next deploy repeats them. */
  readonly uploads?: MountedUploads;
}

/** Uploads into the volumes of one agent. */
export interface MountedUploads {
  readonly access: DeclaredAccess;
  /** Their folders in the stack's folder. */
  readonly folders: readonly string[];
  /** Identifies the deploy. */
  readonly run: string;
}

/** The part of one task in the update of its application. */
export interface ApplicationUpdateInput extends ApplicationDeploy {
  /** The services after which the task starts. */
  readonly awaited: readonly string[];
  /** Those whose start is enough for it. It may include the task itself. */
  readonly started: readonly string[];
}

/** A volume that has left the program, on its agent. */
export interface VolumeRemoval {
  readonly access: ProvisionerAccess;
  /** The folder of our scripts on the agent. */
  readonly root: string;
  readonly resource: string;
  readonly folder: string;
  /** `keep`, `delete`, or `discard` for a disk of which AWS makes no snapshot, as it was last deployed. */
  readonly fate: string;
  /** The volumes that the program retains now. */
  readonly kept: readonly string[];
  /** The volumes that other stacks of the program declare on the cluster, unless they ask to start empty. */
  readonly successors?: readonly {
    readonly name: string;
    readonly stack: string;
    readonly usesKeptData: boolean;
  }[];
  /** On a host of your own: the agent refuses if another resource has the volume now. */
  readonly owner?: string;
  /** If so, a machine that does not answer must not keep its disk or stop a destroy. */
  readonly isOnAws?: boolean;
}

/** The command `cdktf-mesos` sets this variable to give tasks other digests: JSON with a list of pins for each name. */
export const PINS_VARIABLE = "CDKTF_MESOS_PINS";

/** The command `cdktf-mesos` sets this to `true` or `false`, by whether its plan creates or changes anything. */
export const BUILDS_VARIABLE = "CDKTF_MESOS_PLAN_BUILDS";

/** Secrets in base64, by their names. */
export interface StagedSecrets {
  readonly secrets: Readonly<Record<string, string>>;
  /** A piece of the JSON with those for `files`, in parts that fit into a variable. */
  readonly files?: { readonly offset: number; readonly parts: readonly string[] };
}
