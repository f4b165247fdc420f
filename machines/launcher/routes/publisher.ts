/** Publishes which replicas may get requests. Every master does, from its own view, so agents never ask for the state of the cluster. */
import { HOLDS, SOURCES } from "../../runtime/feed/route-tables";
import type { Host } from "../../runtime/system/ports";
import type { Launcher, Controller, PollIntervals, Update } from "../daemon/controller";
import type { TopicWriter } from "../feed/broadcast";
import { FedTables } from "./fed-tables";
import { Holds } from "./holds";
import { changeMarks, leavingFrameworks } from "./marks";
import { OtherMasters } from "./other-masters";
import { ReplicaLines } from "./replica-lines";
import { routerSecret } from "./router";
import { shareRoutes } from "./service-routes";
import { Sources } from "./sources";

/** The pause after a failure. */
const AGAIN_SEC = 2;

interface Router {
  readonly secret: string;
  readonly settings?: string;
}

export class RoutesPublisher implements Controller {
  private readonly host: Host;
  private readonly tables: FedTables;
  private readonly others: OtherMasters;
  private readonly holds: Holds;
  private readonly sources: Sources;
  /** The router for which the routes have been shared. */
  private current?: Router & { readonly replicas: ReplicaLines };
  private isSettingUp = false;
  private retryAt = 0;
  private lastError = "";

  constructor(
    private readonly launcher: Launcher,
    private readonly writer: TopicWriter,
  ) {
    this.tables = new FedTables(launcher.host, writer);
    this.host = launcher.host;
    this.others = new OtherMasters(launcher);
    this.holds = new Holds(launcher);
    this.sources = new Sources(launcher.host);
  }

  /** A replica has become healthy, or has failed: the routers should know before the next view is due. */
  public update(update: Update): void {
    const { service, framework, state, healthy } = update;
    const { view, services } = this.launcher;
    this.holds.note(update);
    if (!this.writer.isWanted) return;
    const task = view.tasks.find((one) => one.framework === framework);
    // A quick task runs before any view has it.
    const isNews = task
      ? task.route && (task.state !== state || task.checkPassed !== healthy)
      : state === "TASK_RUNNING" && services.get(service)?.installed.some(({ isRouted }) => isRouted);
    if (isNews) void this.launcher.refresh();
  }

  public reconcile(): PollIntervals | undefined {
    if (this.isSettingUp || this.host.clock.elapsed() < this.retryAt) return undefined;
    try {
      return this.publish();
    } catch (error) {
      this.fail(error);
      return undefined;
    }
  }

  /** The launcher is not notified when the router is installed, changed or removed, so each pass checks. */
  private publish(): PollIntervals | undefined {
    const { host, current } = this;
    const router = installedRouter(host);
    if (router === undefined) {
      this.current = undefined;
      this.tables.set(undefined);
      return undefined;
    }
    const isSame = current?.secret === router.secret && current.settings === router.settings;
    // The shared files are gone if the router was removed and installed again since the last pass.
    if (!isSame || !host.files.exists(`${host.paths.routes}/marks`)) {
      void this.setUp(router);
      return undefined;
    }
    const { replicas } = current;
    this.others.follow(replicas.tickSec);
    const { view } = this.launcher;
    const leaving = [...leavingFrameworks(host), ...this.writer.leaving];
    replicas.update(view, leaving);
    this.writer.set(HOLDS, replicas.lines && this.holds.rows(replicas.lines, new Set(leaving)));
    if (this.writer.isWanted) {
      this.tables.set(replicas.lines, view.tasks, replicas.canaries);
      this.writer.set(SOURCES, replicas.lines && this.sources.rows(replicas.lines, view.tasks));
    }
    this.lastError = "";
    // Until a replica is launched there is no hurry, as it takes some seconds to become healthy.
    return replicas.isEmpty ? undefined : { reconcileSec: replicas.tickSec, viewSec: replicas.tickSec };
  }

  private async setUp(router: Router): Promise<void> {
    const { host } = this;
    this.isSettingUp = true;
    this.current = undefined;
    try {
      // This creates the file of marks, which the other masters read.
      changeMarks(host, []);
      await shareRoutes(host);
      this.current = { ...router, replicas: new ReplicaLines(host) };
    } catch (error) {
      this.fail(error);
    }
    this.isSettingUp = false;
    if (this.current !== undefined) this.launcher.wake();
  }

  /** Tasks do not depend on routes, so the process continues. */
  private fail(error: unknown): void {
    const { message } = error as Error;
    if (message !== this.lastError) this.host.log(`the routes cannot be published: ${message}`);
    this.lastError = message;
    this.retryAt = this.host.clock.elapsed() + AGAIN_SEC;
  }
}

function installedRouter(host: Host): Router | undefined {
  const { files, paths } = host;
  const secret = routerSecret(host);
  if (secret === undefined) return undefined;
  // `remove-router` begins with this unit. It would fail if files were written to the shared folder while it deletes that.
  const isSetUp = files.exists(`${paths.units}/mesos-certificates.service`);
  if (!isSetUp && files.exists(`${paths.routerSettings}/link`)) return undefined;
  return { secret, settings: files.read(`${paths.routerSettings}/settings.json`) };
}
