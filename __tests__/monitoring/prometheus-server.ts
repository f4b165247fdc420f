import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { renameSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

import type { MonitoringChart } from "../../lib/monitoring/monitoring-props";
import { prometheusTask } from "../../lib/monitoring/own-tasks";
import type { ClusterModel } from "./cluster-model";
import { StartedTask } from "./started-task";

interface Job {
  readonly job_name: string;
}

/** Options of a Prometheus. */
export interface ServerOptions {
  readonly charts?: MonitoringChart[];
  /** Settings that replace those of its configuration. */
  readonly config?: object;
}

/** A real Prometheus, started as our task, that scrapes a small server for each target of a model. Files take the place of DNS. */
export class PrometheusServer extends StartedTask {
  public url = "";
  private readonly servers = new Map<string, Server>();

  constructor(private readonly cluster: ClusterModel) {
    super();
  }

  public async open({ charts, config: changed }: ServerOptions = {}): Promise<void> {
    const task = prometheusTask({ ...this.cluster.props, charts }, this.cluster.tasks);
    const config = JSON.parse(task.environment?.CONFIG as string) as { scrape_configs: Job[] };
    const jobs = config.scrape_configs.map((job) => ({
      ...job,
      dns_sd_configs: undefined,
      static_configs: undefined,
      metrics_path: undefined,
      scrape_timeout: undefined,
      file_sd_configs: [{ files: [this.path(`targets/${job.job_name}.json`)] }],
    }));
    const program = execFileSync("sh", ["-c", "command -v prometheus"], { encoding: "utf8" }).trim();
    this.command("prometheus", `exec ${program} "$@" --web.listen-address=127.0.0.1:0`);
    await this.follow();
    this.url = await this.launch(task, {
      CONFIG: JSON.stringify({ ...config, alerting: undefined, scrape_configs: jobs, ...changed }),
    });
    this.list("own_metrics", [new URL(this.url).host]);
  }

  /** Makes Prometheus find the replicas and targets that the model has now. */
  public async follow(): Promise<void> {
    const found: Record<string, string[]> = {};
    // these are only counted
    for (const [task, copies] of Object.entries(this.cluster.listed))
      found[task] = Array.from({ length: copies }, (_, index) => `127.0.0.1:${index + 1}`);
    const targets = this.cluster.targets(Date.now() / 1000);
    for (const { job } of targets) found[job] = [];
    for (const { job, instance } of targets) found[job]?.push(await this.serve(instance));
    for (const [job, addresses] of Object.entries(found))
      this.list(job === "masters" ? "of_masters" : job, addresses);
  }

  /** Number of the results of a query; 0 until it is ready. */
  public async count(query: string): Promise<number> {
    const answer = await fetch(`${this.url}/api/v1/query?${new URLSearchParams({ query })}`);
    return answer.ok ? ((await answer.json()) as { data: { result: unknown[] } }).data.result.length : 0;
  }

  public override remove(): void {
    super.remove();
    for (const server of this.servers.values()) server.close().closeAllConnections();
  }

  private list(job: string, targets: readonly string[]): void {
    renameSync(
      this.write(`targets/${job}.new`, JSON.stringify([{ targets }])),
      this.path(`targets/${job}.json`),
    );
  }

  private async serve(instance: string): Promise<string> {
    let server = this.servers.get(instance);
    if (server === undefined) {
      server = createServer((_, response) => {
        const { series } =
          this.cluster.targets(Date.now() / 1000).find((one) => one.instance === instance) ?? {};
        if (series === undefined) return void response.destroy();
        response.end(
          Object.entries(series)
            .map(([name, value]) => `${name} ${value}\n`)
            .join(""),
        );
      });
      this.servers.set(instance, server);
      await once(server.listen(0, "127.0.0.1"), "listening");
    }
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
}
