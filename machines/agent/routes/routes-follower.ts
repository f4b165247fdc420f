import {
  CANARIES,
  type CanaryShare,
  CERTIFICATES,
  type Hold,
  HOLDS,
  REPLICAS,
  ROUTES,
  rowsOfLines,
  TRAFFIC_RULES,
} from "../../runtime/feed/route-tables";
import type { Rows, Table, Tables } from "../../runtime/feed/table";
import { idOf } from "../../runtime/router/encryption";
import { preservedRoutes, parseServices, textOfRows } from "../../runtime/router/routes";
import type { Follower } from "../follower";
import type { Machine } from "../machine";
import { storeCertificates } from "./certificate-files";
import type { Wanted } from "./configuration-files";
import { type QueryHaproxy, Haproxy } from "./haproxy";
import { type ForwardedPort, forwardedPorts } from "./port-rules";
import { PublishedPorts } from "./published-ports";
import { openRouter, type Router } from "./router";
import { SavedTables } from "./saved-tables";
import { ActiveTrafficRules } from "./client-marks";

/** HAProxy reads these files as a user of its own. */
const READABLE = 0o644;
/** dpkg rewrites its list many times in one run, so that must have stayed the same for this long. */
const PACKAGES_SEC = 5;
/** How long the router waits for the masters before it starts with the saved tables. */
const MASTERS_SEC = 15;

/**
 * Reconciles this agent's router with the masters' tables. New replicas only change a file, see `copies.lua`; routes and certificates
 * reload HAProxy. The kernel forwards published ports.
 */
export class RoutesFollower implements Follower {
  private readonly router: Router;
  private readonly haproxy: Haproxy;
  private readonly kernel: PublishedPorts;
  private readonly saved: SavedTables;
  private readonly holds = new HoldLines();
  private readonly trafficRules: ActiveTrafficRules;
  /** Used in place of the tables that no master has sent yet. */
  private restored?: Tables;
  /** The tables from which the fields below were made. */
  private tables?: Tables;
  private routes: Rows<string>;
  private wanted: Wanted;
  private ports: readonly ForwardedPort[] = [];
  private replicasId = "";
  private writtenMarks = "";

  constructor(
    machine: Machine,
    private readonly wake: () => void,
    ask: QueryHaproxy,
  ) {
    const router = (this.router = openRouter(machine));
    this.haproxy = new Haproxy(router, ask, wake);
    this.kernel = new PublishedPorts(router, wake);
    this.routes = rowsOfLines(router.files.read(router.paths.routes) ?? "");
    this.wanted = { lines: "", services: [], certificates: storeCertificates(router, ""), packages: "" };
    this.saved = new SavedTables(router);
    this.trafficRules = new ActiveTrafficRules(router.clock, this.saved, wake);
    router.clock.after(MASTERS_SEC, () => this.restore());
    this.followPackages();
  }

  public async apply(received: Tables): Promise<void> {
    const tables = this.withRestored(received);
    const [routes, replicas] = [tables.get(ROUTES), tables.get(REPLICAS)];
    if (routes === undefined || replicas === undefined) return;
    this.trafficRules.update(tables.get(TRAFFIC_RULES));
    if (
      this.trafficRules.lines !== this.writtenMarks ||
      [REPLICAS, HOLDS, CANARIES].some(
        (table: Table<unknown>) => tables.get(table) !== this.tables?.get(table),
      )
    )
      this.writeReplicas(replicas, tables);
    // This comes first, so that neither a slow reload nor a failure keeps requests going to a replica that ends.
    if (this.routes.size > 0) await this.haproxy.use(this.replicasId);
    if (tables !== this.tables) this.takeRoutes(routes, replicas);
    this.takeCertificates(tables.get(CERTIFICATES));
    this.tables = tables;
    await this.kernel
      .forward(this.ports, this.trafficRules.current)
      .finally(() => this.haproxy.serve(this.wanted));
    if (this.routes.size > 0 && !(await this.haproxy.use(this.replicasId)))
      throw new Error("HAProxy does not confirm the current replicas at port 80");
  }

  private restore(): void {
    if (this.replicasId !== "") return;
    this.restored = this.saved.read();
    if (this.restored === undefined) return;
    this.router.log("no master has sent routes and replicas; using the last known ones");
    this.wake();
  }

  private withRestored(received: Tables): Tables {
    let tables = received;
    for (const table of [ROUTES, REPLICAS]) {
      const rows = this.restored?.get(table);
      if (rows !== undefined && received.get(table) === undefined) tables = tables.with(table, rows);
    }
    return tables;
  }

  private writeReplicas(replicas: Rows<string>, tables: Tables): void {
    const { clock, files, paths, secret } = this.router;
    const holds = this.holds.of(tables.get(HOLDS), clock.now());
    const text = textOfRows(replicas) + holds + canaryLines(tables.get(CANARIES)) + this.trafficRules.lines;
    files.write(paths.replicas, text, READABLE);
    this.replicasId = idOf(secret, text);
    files.write(paths.state, `${Math.floor(clock.now())} ${this.replicasId}\n`, READABLE);
    this.writtenMarks = this.trafficRules.lines;
  }

  private takeRoutes(published: Rows<string>, replicas: Rows<string>): void {
    const { files, paths, options } = this.router;
    const routes = preservedRoutes(published, this.routes, replicas);
    const lines = textOfRows(routes);
    if (lines !== this.wanted.lines || this.tables === undefined) {
      const services = parseServices(lines);
      files.write(paths.routes, lines);
      this.wanted = { ...this.wanted, lines, services };
    }
    this.saved.save(lines, replicas);
    this.routes = routes;
    this.ports = forwardedPorts(this.wanted.services, replicas, options);
  }

  private takeCertificates(rows?: Rows<string>): void {
    if (rows === undefined || rows === this.tables?.get(CERTIFICATES)) return;
    this.wanted = { ...this.wanted, certificates: storeCertificates(this.router, textOfRows(rows)) };
  }

  private followPackages(): void {
    const { files, clock, root, secret } = this.router;
    const folder = `${root}/var/lib/dpkg`;
    if (!files.exists(folder)) return;
    // A package that is installed again leaves the same list, so the time of a change counts too.
    const read = (changedAt = 0): void => {
      this.wanted = {
        ...this.wanted,
        packages: idOf(secret, `${changedAt} ${files.read(`${folder}/status`)}`),
      };
    };
    let cancel: (() => void) | undefined;
    this.router.watch(folder, (name) => {
      if (name !== "status") return;
      cancel?.();
      cancel = clock.after(PACKAGES_SEC, () => {
        read(clock.now());
        this.wake();
      });
    });
    read();
  }
}

/** The lines `SERVICE:PORT tries PERCENT,TARGET,…`, which `copies.lua` reads with the replicas. */
function canaryLines(shares: Rows<CanaryShare> = new Map()): string {
  return [...shares]
    .map(([key, { percent, targets }]) => `${key} tries ${[percent, ...targets].join()}\n`)
    .join("");
}

/** Gives each hold an end by this agent's clock, so that it ends even if no launcher answers any more. */
class HoldLines {
  /** By the ids of the holds, in seconds since 1970. */
  private ends = new Map<string, number>();

  /** The lines `SERVICE until TIME`, which `copies.lua` reads with the replicas. */
  public of(holds: Rows<Hold> | undefined, now: number): string {
    const all = [...(holds ?? [])];
    this.ends = new Map(
      all.map(([, { id, seconds }]) => [id, this.ends.get(id) ?? Math.ceil(now + seconds)]),
    );
    return all.map(([service, { id }]) => `${service} until ${this.ends.get(id)}\n`).join("");
  }
}
