/** A router that follows the leader's feed, with steady visitors. The counts for canaries are those of the real program. */
import { Received } from "../../../machines/agent/feed/received";
import { CanaryCounts } from "../../../machines/agent/request-log/canary-counts";
import { callLauncher } from "../../../machines/runtime/feed/call";
import { CANARIES, REPLICAS } from "../../../machines/runtime/feed/route-tables";
import { PATHS } from "./host-process";
import type { LauncherMachine } from "./launcher-machine";
import type { Cluster } from "./mesos/cluster";
import type { Task } from "./mesos/task";
import { EPOCH } from "./world/world";

export class Router {
  /** The visitors of each service that has a canary. */
  public requestsPerSec = 20;
  private readonly counts = new CanaryCounts(async () => undefined);
  private readonly received: Received;

  /** @param answer gives the status of a task for one request */
  constructor(
    private readonly cluster: Cluster,
    private readonly masters: readonly LauncherMachine[],
    private readonly answer: (task: Task) => number,
  ) {
    for (const { disk } of masters) disk.put(`${PATHS.secrets}/weave`, "secret");
    this.received = new Received({ files: (masters[0] as LauncherMachine).disk });
    void this.follow();
  }

  /** The tasks that get the requests of a service, and those that get a canary's share of them. */
  public targetsOf(service: string): { regular: Task[]; canaries: Task[]; percent: number } {
    const { tables } = this.received;
    const [, share] = [...(tables.get(CANARIES) ?? [])].find(([key]) => key.startsWith(`${service}:`)) ?? [];
    const tasks = this.cluster.agents.flatMap(({ executors }) =>
      [...executors.values()].map(({ task }) => task),
    );
    return {
      regular: tasks.filter(({ address }) => tables.get(REPLICAS)?.get(service)?.includes(` ${address} `)),
      canaries: tasks.filter(({ address }) => share?.targets.some((one) => one.startsWith(`${address}:`))),
      percent: share?.percent ?? 0,
    };
  }

  /** The connection is in the launcher's own process, and ends with that. */
  private async follow(): Promise<void> {
    const { cluster, received, counts } = this;
    for (; ; await cluster.world.sleep(1)) {
      const { daemon } = this.masters.find(({ machine }) => machine === cluster.elected?.machine) ?? {};
      if (!daemon?.isAlive) continue;
      await new Promise<void>((done) => {
        daemon.atExit.add(done);
        void callLauncher(daemon.host, {
          master: daemon.host.address,
          topic: "routes",
          first: { hello: { address: "router", has: {}, takesStandby: false } },
          message: ({ version, changes = [], asksSamples }, reply) => {
            if (asksSamples) {
              this.visit(2);
              void counts.take(EPOCH + cluster.world.time).then((samples) => reply({ samples }));
            }
            if (version === undefined) return;
            received.take(changes);
            counts.learn(received.tables.get(CANARIES), EPOCH + cluster.world.time);
            reply({ applied: version });
          },
        }).then(() => (daemon.atExit.delete(done), done()));
      });
    }
  }

  private visit(seconds: number): void {
    const { random, time } = this.cluster.world;
    for (const backend of this.received.tables.get(CANARIES)?.keys() ?? []) {
      const { regular, canaries, percent } = this.targetsOf(backend.replace(/:.*/, ""));
      for (let left = seconds * this.requestsPerSec; left > 0; left--) {
        const tasks = (random.chance(percent / 100) ? canaries : regular).filter(({ serves }) => serves);
        if (tasks.length === 0) continue;
        const task = random.pick(tasks);
        const end = Math.round(1000 * (EPOCH + time));
        this.counts.add(
          `${end} ${backend}:0 ${task.address} client=192.0.2.1 status=${this.answer(task)} bytes=1 ms=20\n`,
        );
      }
    }
  }
}
