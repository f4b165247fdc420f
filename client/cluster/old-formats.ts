/** The client and the planner know only the present format. Each program's entry point gives them the migration, which knows the earlier ones. */
import type { ServiceData } from "../../lib/contracts/data-losses";
import type { Owner } from "../../lib/contracts/owner";
import type { ParamsOf, RequestName, ResultOf } from "../../machines/protocol/requests";
import type { Successor } from "../../machines/protocol/requests/deploys";
import type { Plan } from "../terraform/plan";
import type { DeployedCluster } from "./deployed-cluster";
import type { LauncherError } from "./launcher/session";

/** The points at which they may meet a cluster or a state of an earlier release. */
export interface OldFormats {
  /** @throws Error if the command needs a migrated cluster, and this one is not */
  refuseBeforeMigration(cluster: DeployedCluster, command: string | undefined): void;
  /**
   * Repeats a request on a master that lacks the launcher's interface.
   *
   * @throws that master's `error`, unless it has an old launcher that knows the request
   */
  requestOldLauncher<Name extends RequestName>(
    cluster: DeployedCluster,
    request: Name,
    params: ParamsOf<Name>,
    error: LauncherError,
  ): Promise<ResultOf<Name>>;
  /** Shell commands for such a master, because a destroy needs no migration. `root` is the launcher's folder. */
  readonly oldRemovals: {
    removeTask(root: string, name: string, owner: Owner, successor?: Successor): string;
    uninstallLauncher(root: string, owner: Owner, declared: readonly string[]): string;
    drainAgent(root: string, address: string): string;
    /** Also for a migrated master. */
    removeUploads(owner: Owner): string;
  };
  /** The removed services that a state remembers beside those of a record. */
  formerServices(record: StoredRecord, all: readonly StoredRecord[]): ServiceData[];
  /** Whether an address is that of a guard which only the states of earlier releases have. */
  isFormerGuard(address: string): boolean;
  /** @throws Error with the fix, if a plan would remove a cluster of an earlier release because its construct has another id */
  refuseRenamedCluster(plan?: Plan): void;
}

/** A `terraform_data` in a state. */
export interface StoredRecord {
  readonly address: string;
  readonly input?: unknown;
  readonly trigger?: unknown;
}

let loadOldFormats: (() => OldFormats) | undefined;

/** @param load runs on demand, so that commands start faster */
export function provideOldFormats(load: () => OldFormats): void {
  loadOldFormats = load;
}

export function oldFormats(): OldFormats {
  if (loadOldFormats === undefined) throw new Error("the program's entry point must call provideOldFormats");
  return loadOldFormats();
}
