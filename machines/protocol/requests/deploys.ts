/** The requests of provisioners. Each master stores the definitions on its own, so most go to all of them. All are safe to repeat. */
import type { TaskInfo } from "../../../lib/contracts/definition-format";
import type { ApplicationDeploy, DeployOptions, ServiceOptions } from "../../../lib/contracts/deploy-options";
import type { Kind, Owner } from "../../../lib/contracts/owner";
import type { Signature } from "../../../lib/contracts/release-format";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import type { None } from "./messages";
import type { ServiceWait, WaitEvent, WaitResult } from "./waits";

/** The requests that a deploy's provisioners send to each master. */
export interface DeployRequests {
  /** Logs the agents that lack the present format. If no other one could run tasks, the result says so. */
  "check-agents": { params: None; result: { readonly refusal?: string } };
  /** Stores the aliases of these applications. Those of others stay, as other stacks may have them. */
  "declare-aliases": { params: { readonly aliases: Readonly<Record<string, string[]>> }; result: undefined };
  /** Closes the links that a stack's deploy has removed. It comes last, when no replica of an earlier version needs them. */
  "drop-former-links": { params: { readonly owner?: Owner }; result: undefined };

  /**
   * Each provisioner sends it first. In an application, it begins the deploy unless that has begun, and repeats the updates that an
   * earlier one has undone. The last provisioner has no name.
   */
  "begin-provisioner": {
    params: {
      readonly name?: string;
      readonly application?: ApplicationDeploy;
      /** Whether the provisioner installs a service, which needs a generation. */
      readonly isService?: boolean;
      readonly by?: Signature;
    };
    result: Beginning;
  };
  /** The generation for the next change of a service. Take the largest result, so that no wrong clock puts changes in the wrong order. */
  "next-generation": { params: { readonly name: string }; result: number };
  /** Stores secrets in memory for the next installation. Their provisioner can do no more, as Terraform hides its output. */
  "stage-secrets": {
    params: {
      readonly name: string;
      readonly owner?: Owner;
      readonly secrets: Secrets;
      /** A piece of the JSON of further `Secrets`, which are too large for one provisioner. It ends that text, until the next piece. */
      readonly piece?: { readonly offset: number; readonly text: string };
    };
    result: undefined;
  };
  /** Replicas that run as declared continue. The launcher updates the others one after another, and moves the routes. */
  "install-service": {
    params: Installation & ServiceOptions;
    result: { readonly isLeading: boolean };
  };
  /** A run of the old definition continues. */
  "install-job": { params: Installation & JobOptions; result: { readonly shortages: readonly string[] } };
  /** The definition of a job as JSON, with the values of all its secrets. */
  "job-with-secrets": { params: { readonly name: string }; result: string };

  /** Like `await-service`. If the update fails, this master decides whether it rolls back, also when the client is gone. */
  "await-update": {
    params: UpdateWait;
    result: WaitResult & { readonly verdict?: RollbackDecision };
    event: WaitEvent;
  };
  /** The version that served before an update, for a master that has none. */
  "previous-version": {
    params: { readonly name: string; readonly generation: number };
    result: Version | undefined;
  };
  /** A provisioner has failed. The master follows the decision, and chooses which other services of the application roll back. */
  "report-failure": { params: FailureReport; result: Aftermath };
  /** Leaves the wait for a service's health to later provisioners. */
  "defer-wait": { params: ServiceWait & { readonly application: string }; result: undefined };
  /** Completes the update of an application. With `only`, it checks those services, and the update goes on. */
  "end-update": {
    params: { readonly application: string; readonly only?: readonly string[] };
    result: undefined;
  };

  /** Stops and removes a service or job that a stack no longer has, unless another stack has taken it over. */
  "remove-task": {
    params: {
      readonly name: string;
      readonly owner: Owner;
      readonly successor?: Successor;
      /** The services of a deploy that ends with `end-outgoing`. If one of them is new, this one may serve until then. */
      readonly declared?: readonly string[];
      readonly by?: Signature;
    };
    result: RemovalResult;
  };
  /** Stops and removes the outgoing services of a stack, or those of all. */
  "end-outgoing": { params: { readonly owner?: Owner }; result: undefined };
  /**
   * Stops what is left of a stack's services and jobs, and removes the launcher unless others use it.
   * `declared` are the tasks in its program, which it may never have deployed.
   */
  "uninstall-launcher": {
    params: { readonly owner: Owner; readonly declared: readonly string[] };
    result: undefined;
  };
}

/** Another stack of the same program that declares a task now. It may not be deployed yet. */
export interface Successor {
  readonly kind: Kind;
  readonly stack: string;
}

/** The outcome for a task that a stack has removed. */
export interface RemovalResult {
  /** Whether it serves until `end-outgoing`. */
  readonly isOutgoing?: boolean;
  /** The stack for which the task keeps running. */
  readonly keptFor?: { readonly stack: string; readonly isDeployed: boolean };
}

/** The facts that a provisioner needs before it installs anything. */
export interface Beginning {
  /** The services of the application for whose health no provisioner has waited yet. */
  readonly pending: readonly PendingService[];
  readonly generation?: number;
  /** The digest of the task's tag on this master. A deploy passes the newest one to all masters. */
  readonly pin?: { readonly generation: number; readonly word: string };
  readonly isLeading: boolean;
}

/** A service whose health is still in doubt. */
export interface PendingService extends ServiceWait {
  /** Whether the masters have repeated its update, or its own provisioner has waited only for its start. */
  readonly why: "repeated" | "deferred";
}

/** The values of secrets in base64, by their names. */
export type Secrets = Readonly<Record<string, string>>;

/** The content that a deploy uploads for a service or a job. */
export interface Upload {
  readonly spec: TaskSpec;
  readonly secrets?: Secrets;
  /** The files that its tasks mount, as `machines/launcher/model/task-files.ts` describes. */
  readonly archive?: string;
}

/** A version for one master. All get the same generation. */
export interface Installation {
  readonly name: string;
  readonly generation: number;
  readonly upload: Upload;
  /** Whether `stage-secrets` has brought more secrets. */
  readonly hasHeldSecrets?: boolean;
}

/** The further parameters for installing a job. */
export interface JobOptions extends DeployOptions {
  /** The time on the computer that deploys, in seconds since 1970. */
  readonly clock?: number;
}

/** The wait of a deploy, which may end in a decision about a rollback. */
export interface UpdateWait extends ServiceWait {
  /** The one that the provisioner has installed; by default, the wanted one. */
  readonly generation?: number;
  /** Whether other services wait only for its start, and may be needed for its health. */
  readonly isStartEnough?: boolean;
}

/** A version of a service, with its secrets. */
export interface Version {
  readonly definitions: readonly TaskInfo[];
  /** Its routes and published ports as the masters store them, if they are known. */
  readonly routes?: object;
  readonly archive?: string;
}

/** A launcher's decision about a failed update. */
export type RollbackDecision = {
  readonly generation: number;
  /** Only present if the new version has started, and has failed in another way. */
  readonly cause?: string;
  /** The other services of its application that this has changed or spared. */
  readonly others: readonly Fate[];
} & (
  | { readonly kind: "stays"; readonly obstacle: string }
  /** Without a version, this master has none, and another one may. With new uploads, it waits for `report-failure`. */
  | { readonly kind: "returns"; readonly version?: Version }
  /** Another deploy has changed it, or it has returned because another service has failed. */
  | { readonly kind: "overtaken" }
);

/** The fate of a service of an application after a failure. */
export interface Fate extends ServiceWait {
  /** Why it keeps its new version; undefined if it rolls back. */
  readonly obstacle?: string;
}

/** Tells each master of a failure, so that all act on the same decision. */
export interface FailureReport {
  /** The service or the job. */
  readonly name: string;
  readonly application?: Pick<ApplicationDeploy, "name" | "deploy">;
  /** The decision about a rollback. Only the wait for a service has one. */
  readonly verdict?: RollbackDecision;
}

/** The actions that a master has taken after a failure. */
export interface Aftermath {
  /** Whether this master starts the previous version. It does not if the service was stopped, removed or deployed again meanwhile. */
  readonly startsPrevious: boolean;
  /** Set if the failed version has other routes or published ports than the previous one. */
  readonly undoesRoutes?: true;
  readonly others: readonly Fate[];
}
