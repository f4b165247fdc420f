import type { Commit } from "../../../lib/contracts/release-format";

/** A plan in the terms of a cluster. `diff --json` prints it, so its keys and actions must stay. It has no sensitive values. */
export interface Summary {
  readonly machines: readonly Item<MachineAction>[];
  readonly services: readonly ServiceItem[];
  readonly jobs: readonly Item<"add" | "update" | "run" | "check" | "remove" | "forget">[];
  /** By the names of their services. */
  readonly routes: readonly Item<"add" | "change" | "remove">[];
  /** The ways from outside that open, get other visitors or guards, or close. Named by their service, or `all stacks`. */
  readonly exposure: readonly Item<"add" | "change" | "remove">[];
  /** Services and jobs whose protection, links, networks, `clusterAccess` or rights in AWS change, and the `DataCopyPolicy`. */
  readonly access: readonly (Item<"change"> & {
    /** Set if the task loses a link, a network or another permission. */
    readonly removes?: true;
  })[];
  readonly images: readonly Item<"build" | "check" | "promote">[];
  /** Folders and files of this computer that go into volumes. */
  readonly uploads: readonly Item<"upload" | "check">[];
  /** Lines that name the changes that are not uploaded, and how to settle them. */
  readonly conflicts: readonly string[];
  readonly data: readonly Item<DataAction>[];
  /** Null if no resource of AWS changes. */
  readonly cost: Cost | null;
  /** Every resource that changes, and is not among the `addresses` of an item above. */
  readonly others: readonly OtherResource[];
  readonly outputsChange: boolean;
  readonly warnings: readonly string[];
  /** Limits of this summary. */
  readonly notes: readonly string[];
  /** Only if the firewall of a live cluster changes: lines that say who can connect afterwards. */
  readonly openings?: readonly string[];
  /** Only if the plan changes something, and the project or an application is in git. */
  readonly commits?: readonly PlannedCommit[];
  /** Only with `--pull`. */
  readonly pulls?: readonly Pull[];
  /** Only if services are named: the others, whose changes the plan leaves out, or else the number of such resources. */
  readonly pending?: readonly string[];
}

/** The commit that a deploy records for a repository. */
export interface PlannedCommit extends Commit {
  /** The top of its work tree. */
  readonly folder: string;
  /** The commits that it takes the place of, the latest first. */
  readonly live: readonly Commit[];
}

/** A service or a job whose tag gets another digest. */
export interface Pull extends Pick<Item, "name" | "cluster"> {
  /** Null if no agent has reported it. */
  readonly from: string | null;
  readonly to: string;
}

/** Something that a plan changes. */
export interface Item<Action extends string = string> {
  readonly name: string;
  /** The `name` that the program gives to a host of your own. People read it instead of the name above. */
  readonly ownName?: string;
  /** Name of its cluster; absent if it has none, or the plan does not show it. */
  readonly cluster?: string;
  readonly action: Action;
  /** Reason and effect, for people. */
  readonly detail: string;
  /** The resources whose changes it stands for. There are none if it is the effect of other changes. */
  readonly addresses: readonly string[];
}

/** `resize` stops a machine, and `update` does not. Hosts of your own are set up, replaced and cleaned; `forget` leaves one as it is. */
export type MachineAction =
  "create" | "replace" | "resize" | "update" | "remove" | "set-up" | "clean" | "forget";

/**
 * `scale` starts or stops only the last replicas, and `check` only starts those that do not run as declared. `forget` leaves it running.
 * `create` installs it without a start.
 */
export type ServiceAction =
  "create" | "start" | "restart" | "may-restart" | "scale" | "check" | "stop" | "forget";

/** A service that a plan changes. */
export interface ServiceItem extends Item<ServiceAction> {
  /** Whether there is a time in which none of its replicas runs. Only restarts have this, and the start under a new name. */
  readonly hasDowntime?: boolean;
}

/** `delete` loses the data, and `may-lose` if there is any. `keep` leaves it outside the stack, and `move` takes it to a new machine. */
export type DataAction = "delete" | "may-lose" | "keep" | "move";

/** Costs of the stack in US dollars a month, at AWS's on-demand list prices, without traffic and logs. */
export interface Cost {
  readonly before: number;
  readonly after: number;
  readonly difference: number;
  /** Number of final snapshots that the plan leaves, if any. AWS charges for the data in them, whose size no plan shows. */
  readonly snapshots?: number;
  /** Parts that are left out because their price is not known. */
  readonly unknown: readonly string[];
}

/** Terraform's action on a resource. `forget` removes it from the state only; `import` and `move` also change only the state. */
export type ResourceAction = "create" | "update" | "replace" | "destroy" | "forget" | "import" | "move";

/** A resource that the summary has no better words for. */
export interface OtherResource {
  readonly address: string;
  readonly type: string;
  /** Path of its construct, or else its address without the type. */
  readonly name: string;
  readonly action: ResourceAction;
  /** Name of the cluster of which it is a part, or on which it runs. */
  readonly cluster?: string;
}

/** Something that a plan may change. Without an action, it stays as it is. */
export type Candidate<Action> = Omit<Item, "action"> & { readonly action?: Action };

/** The items for those that change. */
export function changing<Action extends string>(all: readonly Candidate<Action>[]): Item<Action>[] {
  return all.flatMap(({ name, ownName, cluster, action, detail, addresses }) =>
    action ? { name, ...(ownName && { ownName }), cluster, action, detail, addresses } : [],
  );
}
