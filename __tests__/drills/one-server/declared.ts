import type { HostClusterProps } from "../../../lib";
import type { HostAddresses } from "../hosts/host-stack";

/** `context.labOneServer` in the cdktf.json of the lab's copy of the project. */
export interface Declared extends HostAddresses, Pick<HostClusterProps, "rebootHours"> {
  /** It has the Compose project `blog`, and the folder `busybox` of an image. */
  readonly folder: string;
  /** The agent with the blog's volume. */
  readonly volumeHost?: string;
  /** Whether the replicas of `hello` run on different agents. */
  readonly spread?: boolean;
  /** The version of the service `ledger`, if there is one. */
  readonly ledger?: string;
}

/** The route of the service `ledger`, which has one replica and a volume. */
export const LEDGER_URL = "http://ledger.example.com/";

/** The route of the service `hello`, which has two replicas and no data. */
export const HELLO_URL = "http://hello.example.com/";

/** Tasks that only wait, with the most access that a task can have. */
export const PROBES = ["open", "trusted", "on-host"] as const;

/** The password of the blog's database. It is a secret of `hello` too. */
export const PASSWORD = "canary-of-wordpress";
