/** The answer to the request `declarations`. */
import type { Claim } from "../../lib/contracts/claims";
import type { Policy } from "../../lib/contracts/policy-format";
import type { Cause } from "./requests/operations";
import type { Scale } from "../../lib/contracts/scale-format";
import type { Forwarding } from "../../lib/contracts/summary-format";
import type { RouteSpec, Routing, TaskVersion } from "../../lib/contracts/task-spec";

/** A service or a job that the masters want. */
export interface Declaration {
  readonly name: string;
  readonly isJob?: boolean;
  /** Time of the deploy or the rollback that declared it last. */
  readonly generation: number;
  /** As it was declared; absent if it is damaged. */
  readonly spec?: TaskVersion;
  /** The image that it has now. After a pull or a rollback, that is not the declared one. */
  readonly image?: string;
  /** Whether it was stopped, and by which operation if not by hand. */
  readonly isStopped: boolean;
  readonly stoppedFor?: Cause;
  readonly policy?: Policy;
  /** The stacks that have a claim on it; see `machines/launcher/commands/owners.ts`. */
  readonly owners?: readonly Claim[];
  /** Only a service has this and the rest. */
  readonly replicas?: number;
  /** Present if it was scaled by hand, or scales by load. `replicas` is the current number then. */
  readonly scale?: Scale;
  /** Whether other services restart each time it has started. */
  readonly restartsOthers?: boolean;
  /** Whether replicas may still run another version. */
  readonly isUpdating?: boolean;
  /** Whether it has returned with a service of its application that failed. The next deploy updates it again. */
  readonly isUndone?: boolean;
  /** Present if it has a fixed address. */
  readonly address?: object;
  readonly routes?: Routes;
}

/** The routes and published ports of a service, as a deploy uploads them or the masters list them. */
export interface Routes {
  /** The upload has `user` if a route has a password, and the masters have `hasPassword`. */
  readonly routes?: readonly (Partial<RouteSpec> & { readonly hasPassword?: boolean })[];
  readonly ports?: readonly (Omit<Forwarding, "cidrs"> & { readonly cidrs: readonly string[] })[];
  readonly upstreams?: Routing["upstreams"];
}
