import {
  CANARIES,
  type CanaryShare,
  CERTIFICATES,
  REPLICAS,
  ROUTES,
  rowsOfLines,
} from "../../runtime/feed/route-tables";
import type { Rows, Table } from "../../runtime/feed/table";
import type { Task } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import type { TopicWriter } from "../feed/broadcast";
import { readShared } from "./router";
import { lineOf } from "./served";
import { routeLines } from "./service-routes";

/** Puts routes, certificates and replicas into the feed. Other processes write the first two, whose ids show a change. */
export class FedTables {
  /** The id or the lines from which each table was last built. */
  private readonly sources = new Map<string, unknown>();

  constructor(
    private readonly host: Host,
    private readonly writer: TopicWriter,
  ) {}

  /** @param replicas the lines of `REPLICAS`; undefined while they are unknown */
  public set(
    replicas: readonly string[] | undefined,
    tasks: readonly Task[] = [],
    canaries?: Rows<CanaryShare>,
  ): void {
    const { host, writer } = this;
    const idOf = (name: string): string | undefined => replicas && (readShared(host, `${name}.id`) ?? "-");
    this.update(ROUTES, idOf("routes"), () => routeLines(host));
    this.update(CERTIFICATES, idOf("certificates"), () => [host.files.read(host.paths.certificates) ?? ""]);
    if (!this.update(REPLICAS, replicas, () => replicas ?? [])) return;
    writer.set(CANARIES, replicas && canaries);
    const lines = new Set(replicas);
    const tried = new Set(
      [...(canaries?.values() ?? [])].flatMap(({ targets }) => targets.map((one) => one.split(":")[0])),
    );
    const served = tasks.filter(
      (task) => lines.has(lineOf(task)) || (task.canary && tried.has(task.address)),
    );
    writer.setServed(new Set(served.map((task) => task.framework)));
  }

  /** Returns whether the source has changed. */
  private update(table: Table<string>, source: unknown, lines: () => readonly string[]): boolean {
    if (source === this.sources.get(table)) return false;
    this.writer.set(table, source === undefined ? undefined : rowsOfLines(lines().join("\n")));
    this.sources.set(table, source);
    return true;
  }
}
