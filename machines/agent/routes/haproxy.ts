import { ConfigurationFiles, type Wanted } from "./configuration-files";
import { outputOf, type Router } from "./router";

/** The ids of what HAProxy uses. */
export interface HaproxyState {
  /** Undefined while it closes. */
  readonly configuration?: string;
  readonly replicas: string;
}

/** Queries HAProxy at `STATE_PATH`, which also makes it read the replicas. Undefined if it does not answer. */
export type QueryHaproxy = () => Promise<HaproxyState | undefined>;

const UNIT = "mesos-router.service";
const RELOAD_SEC = 10;
const QUERY_AGAIN_SEC = 0.05;
/** The pause after a failure, and between two reloads for certificates or packages, which come in bursts. */
const PAUSE_SEC = 10;

/** HAProxy's unit. It runs only while there are routes or published ports. */
export class Haproxy {
  private readonly configuration: ConfigurationFiles;
  private last?: { readonly wanted: Wanted; readonly at: number; readonly failure?: Error };
  private cancelPause?: () => void;
  /** The id of the replicas that it is known to use. */
  private replicas?: string;

  constructor(
    private readonly router: Router,
    private readonly query: QueryHaproxy,
    private readonly wake: () => void,
  ) {
    this.configuration = new ConfigurationFiles(router);
  }

  /** Makes HAProxy load the list of replicas that has this id. Returns true once new requests go only to those replicas. */
  public async use(replicas: string): Promise<boolean> {
    if (replicas !== this.replicas)
      this.replicas = (await this.query())?.replicas === replicas ? replicas : undefined;
    return replicas === this.replicas;
  }

  /** Starts, reloads or stops it, unless `wanted` is the same object as before. */
  public async serve(wanted: Wanted): Promise<void> {
    const { clock, files, paths } = this.router;
    const { last } = this;
    if (wanted === last?.wanted && last.failure === undefined) return;
    const pauseSec = wanted.lines === last?.wanted.lines ? last.at + PAUSE_SEC - clock.elapsed() : 0;
    this.cancelPause?.();
    if (pauseSec > 0) {
      this.cancelPause = clock.after(pauseSec, this.wake);
    } else {
      if (files.exists(paths.closes)) throw new Error("HAProxy gets no new configuration while it closes");
      const failure = await this.configure(wanted).then(
        () => undefined,
        (error: Error) => error,
      );
      this.last = { wanted, failure, at: clock.elapsed() };
    }
    if (this.last?.failure !== undefined) throw this.last.failure;
  }

  private async configure(wanted: Wanted): Promise<void> {
    const { router } = this;
    if (wanted.services.length === 0) {
      router.files.remove(router.paths.applied);
      await outputOf(router, `systemctl stop ${UNIT}`);
      return;
    }
    const id = await this.configuration.write(wanted);
    if ((await this.query())?.configuration === id) return;
    await outputOf(router, `systemctl reload-or-restart ${UNIT}`);
    const end = router.clock.elapsed() + RELOAD_SEC;
    for (let pauseSec = QUERY_AGAIN_SEC; (await this.query())?.configuration !== id; pauseSec *= 1.5) {
      if (router.clock.elapsed() >= end)
        throw new Error(`HAProxy does not serve the current routes ${RELOAD_SEC}s after its reload`);
      await router.clock.sleep(pauseSec);
    }
    router.log(`HAProxy serves the routes of ${wanted.services.length} services`);
  }
}
