import { ClusterAccess, Protection } from "../../../lib/task/properties/protection-options";
import { PortProtocol } from "../../../lib/task/properties/published-port";
import type { TaskLink } from "../../../lib/task/properties/task-link";

/** `context.labIsolation` in the cdktf.json of the lab's copy of the project. */
export interface Declared {
  /** The second version updates `web`, removes the link of `admin`, and gives one to `blog-store`. */
  readonly version: 1 | 2;
}

/** The declarations of a task. Both `main.ts` and the expected result are made from it. */
export interface Service {
  /** By default that of the cluster, which is `ENFORCE`. */
  readonly protection?: Protection;
  readonly links?: TaskLink[];
  readonly clusterAccess?: ClusterAccess[];
  readonly hostPorts?: number[];
  /** Its replicas run on different agents. */
  readonly replicas?: number;
  /** Its networks in `compose.yaml`. Its name is then `APPLICATION-SERVICE`. */
  readonly networks?: string[];
}

/** A task listens on both of its ports with TCP, and on the first with UDP. These are the ports of tasks without `hostPorts`. */
export const PORTS = [7001, 7002];

/** Host name of the route to `web`. */
export const ROUTE = "web.example.com";

/** The tasks, by their names. */
export function servicesOf({ version }: Declared, agents: number): Readonly<Record<string, Service>> {
  const db = (port: number): TaskLink => ({ taskName: "db", port });
  const udp = { protocol: PortProtocol.UDP };
  return {
    db: { clusterAccess: [ClusterAccess.ROUTES] },
    // One replica shares its agent with each linked task, and the others do not.
    web: { replicas: agents, links: [db(7001), { ...db(7001), ...udp }, { taskName: "edge", port: 31001 }] },
    edge: { hostPorts: [31001, 31002], links: [db(7002)] },
    admin: { clusterAccess: [ClusterAccess.MACHINES], links: version === 1 ? [db(7002)] : [] },
    audit: { protection: Protection.REPORT, links: [{ ...db(7001), inOtherStack: true }] },
    open: { protection: Protection.OFF, replicas: agents, links: [db(7002)] },
    "open-edge": { protection: Protection.OFF, hostPorts: [31003, 31004] },
    "shop-front": { networks: ["outer"] },
    "shop-api": { networks: ["outer", "inner"] },
    "shop-store": { networks: ["inner"], clusterAccess: [ClusterAccess.METRICS] },
    "blog-store": {
      networks: ["inner"],
      links: [{ taskName: "shop-api", port: 7001 }, ...(version === 2 ? [db(7001)] : [])],
    },
  };
}
