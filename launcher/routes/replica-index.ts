import { isSettled, type View } from "../model/view";
import type { Host } from "../system/ports";
import { readShared, share, writeShared } from "./router";
import { servedLines } from "./served";

/** Maximum requests per second for the index, from all agents together. A request costs Mesos up to 3 ms, and all may go to one master. */
const REQUESTS_PER_SEC = 20;
/** The shortest pause between two requests of an agent while a new replica is expected, in seconds. */
const SHORT_PAUSE_SEC = 0.2;
/** With more tasks than this, the leader is not asked more often than usual. */
const FEW_TASKS = 50;

/** The shared files `copies` and `index`, for one installation of the router. The more agents there are, the less often each one asks. */
export class ReplicaIndex {
  /** Seconds between two checks by this master. */
  public tickSec = 1;
  /** The same list until the replicas change; undefined while they are unknown. */
  public lines?: readonly string[];
  /** The inputs from which the lines were built. */
  private source?: { readonly view: View; readonly rest: string };
  /** The file `copies` in base64, and when it changed. */
  private news = { text: "", at: -Infinity };

  constructor(
    private readonly host: Host,
    private readonly secret: string,
  ) {}

  /** Whether it is known that no task has routes. */
  public get isEmpty(): boolean {
    return this.lines?.length === 0;
  }

  /**
   * @param expectsReplica whether agents should ask as often as they may
   * @param leaving frameworks that are about to end
   */
  public publish(view: View, expectsReplica: boolean, leaving: readonly string[]): void {
    const { host } = this;
    // The leading master orders the certificates.
    writeShared(host, "leads", view.leader?.address === host.address ? "yes" : "");
    if (view.leader === undefined) return;
    // A new leader knows the tasks of an agent only when that is back.
    const keepsEarlier = !isSettled(view, host.clock.now(), host.periods);
    if (keepsEarlier && this.lines === undefined) return;
    this.shareReplicas(view, keepsEarlier, leaving);
    this.tickSec = view.tasks.length > FEW_TASKS ? host.periods.VIEW_SEC : 1;
    const periodSec = Math.max(Math.ceil(view.agents.length / REQUESTS_PER_SEC), 1);
    // The longest time until every router knows of a change.
    writeShared(host, "lag", `${Math.ceil(2 * this.tickSec) + periodSec + 1}\n`);
    this.writeIndex(view, periodSec, expectsReplica);
  }

  private shareReplicas(view: View, keepsEarlier: boolean, leaving: readonly string[]): void {
    const rest = `${keepsEarlier} ${leaving.join(" ")}`;
    if (this.source?.view === view && this.source.rest === rest) return;
    const lines = servedLines(view.tasks, new Set(leaving), keepsEarlier ? this.lines : []);
    const text = lines.join("\n");
    if (text !== this.lines?.join("\n")) {
      const shared = share(this.host, this.secret, "copies", text);
      this.news = { text: shared.toString("base64"), at: this.host.clock.elapsed() };
      this.lines = lines;
    }
    this.source = { view, rest };
  }

  private writeIndex({ askedAt, agents }: View, periodSec: number, expectsReplica: boolean): void {
    const { host, news } = this;
    const ids = ["copies", "routes", "certificates"].map(
      (one) => readShared(host, `${one}.id`)?.trim() || "-",
    );
    // After two periods, every agent has asked.
    const recent = host.clock.elapsed() - news.at < 2 * periodSec + 1 ? news.text : "";
    const shortSec = Math.max(agents.length / REQUESTS_PER_SEC, SHORT_PAUSE_SEC);
    const lines = [`${Math.floor(askedAt)} ${periodSec} ${ids.join(" ")}`, recent];
    if (expectsReplica && shortSec < 1) lines.push(`${shortSec}`);
    writeShared(host, "public/index", `${lines.join("\n").trimEnd()}\n`);
  }
}
