import type { ITerraformDependable } from "cdktf";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import type { Protection } from "../task/properties/protection-options";
import type { IVolume } from "../task/volumes/volume";
import type { ComposeServiceOptions } from "./planning/compose-service-options";

/** Properties for `ComposeApplication`. */
export interface ComposeApplicationProps {
  /** The cluster that runs it. */
  readonly cluster: IMesosCluster;
  /**
   * Resources, data sources and modules that a deploy completes before it starts or updates its tasks. A change restarts none of them.
   *
   * @default - none
   */
  readonly dependsOn?: ITerraformDependable[];
  /**
   * Its Compose files, absolute or from the project's folder. Later ones override earlier ones. A folder stands for the `compose.yaml` in
   * it, with its `compose.override.yaml`, or for the files in `COMPOSE_FILE`. Each file may have 256 KiB and 200 services.
   *
   * Together they may have 200,000 values, with their aliases and ranges written out. `${PWD}` is always the folder of the Compose file.
   *
   * @default - the project's folder
   */
  readonly files?: string[];
  /**
   * Name of the application: at most 27 lower-case letters, digits and hyphens. Its tasks are named `APPLICATION-SERVICE`, and its volume
   * `APPLICATION-data`.
   *
   * @default - the construct's id, in lower case
   */
  readonly applicationName?: string;
  /**
   * Additions to its services, by their names in the file.
   *
   * @default - none
   */
  readonly services?: Record<string, ComposeServiceOptions>;
  /**
   * Networks that may connect to the `ports` of the file, like `203.0.113.0/24`; `0.0.0.0/0` is everyone. Ports of databases and of
   * 127.0.0.1 stay closed. If no service has a route, ports 80 and 443 go straight to their service, such as Caddy or nginx.
   *
   * The cluster must be in the same stack, and have `router`, whose `cidrs` do not apply to these ports.
   *
   * @default - `ports` opens nothing
   */
  readonly portCidrs?: string[];
  /**
   * Networks that may use its routes, like `203.0.113.0/24`; other visitors get 403. They narrow the routes from the labels of a proxy, and
   * are the default `cidrs` of those in `services`. Let's Encrypt still reaches the router. Public routes of the stack's other tasks must
   * then name their networks too.
   *
   * @default - `routeCidrs` of the cluster's `router`
   */
  readonly routeCidrs?: string[];
  /**
   * The volume that keeps all its data, with a folder for each volume of the file.
   *
   * @default - `APPLICATION-data` on `volumeHost`, if a service keeps data or the file declares a volume; on AWS a disk of 20 GiB
   */
  readonly volume?: IVolume;
  /**
   * The agent with its default volume, on which all services that keep data run. On AWS, that is a machine like `agent-1` or `master-2`.
   * On hosts of your own, it is the `name` of an agent, or else its `host`. After a change, run `cdktf-mesos move-volume`.
   *
   * @default - the first master if it runs tasks, or else the first agent
   */
  readonly volumeHost?: string;
  /**
   * Lets mounts keep their data after you have renamed a volume, a service or a mounted folder, as in `{ "volumes/new": "volumes/old" }`.
   * Each key is the folder that a mount would get in the volume, and its value is the folder to use instead. A deploy that needs an
   * entry stops, and prints it. Nothing is copied, so the entry must stay.
   *
   * @default - each folder is named after its volume, its service or its path
   */
  readonly dataFolders?: Record<string, string>;
  /**
   * Data without which services may start, as a refused deploy names it. A folder such as `blog-data/volumes/old` stays in its volume,
   * and a path of a container such as `blog-db:/data` is deleted. An entry such as `PostgreSQL 15 in blog-data/volumes/db` states that the folder no longer has
   * data of that version. Remove the entries after the deploy.
   *
   * @default - a deploy stops if a service would no longer find its data
   */
  readonly abandonedData?: string[];
  /**
   * Files with the variables for `${NAME}`. Later ones override earlier ones, and the shell overrides all.
   *
   * @default - `.env` beside the first Compose file, if there is one
   */
  readonly envFiles?: string[];
  /**
   * The active profiles.
   *
   * @default - those in the variable `COMPOSE_PROFILES`
   */
  readonly profiles?: string[];
  /**
   * Protection of its services. With `ENFORCE`, they reach each other by the `networks` of the file, and other tasks need a link.
   *
   * @default - that of the cluster
   */
  readonly protection?: Protection;
}
