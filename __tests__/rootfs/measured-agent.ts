import { NodeSandbox } from "./node-sandbox";

const task = (framework: string, id: string, labels: readonly object[] = []) => {
  const statuses = [{ timestamp: 1797854410.5 }, { timestamp: 1797854499 }];
  const tasks = [{ id, state: "TASK_RUNNING", resources: { cpus: 0.5, mem: 512 }, statuses, labels }];
  return { id: framework, executors: [{ id, tasks, queued_tasks: [] }] };
};

/** `/state` of an agent with a copy of a service, one whose volumes are being filled, and the run of a job. */
export const AGENT_STATE = {
  frameworks: [
    task("F-1", "my-web-2-20261221120000"),
    task("F-2", "db-2-fill-20261221120000"),
    task("F-3", "report-1-20261221030000", [{ key: "cdktf-mesos:job", value: "1" }]),
  ],
};

/** Its `/monitor/statistics` at a time in seconds. The copy uses a quarter of a CPU. */
export function statistics(timestamp: number): object[] {
  const cpu = { cpus_user_time_secs: 10 + timestamp / 4, cpus_system_time_secs: 2.5 };
  const memory = { mem_rss_bytes: 50 * 2 ** 20, mem_total_bytes: 500 * 2 ** 20 };
  return [
    {
      framework_id: "F-1",
      executor_id: "my-web-2-20261221120000",
      statistics: { timestamp, ...cpu, ...memory },
    },
  ];
}

/** An agent whose metrics can be asked for. Its services are pages of JSON, by URL without the protocol of Mesos. */
export class MeasuredAgent {
  private readonly sandbox = new NodeSandbox("agent");

  constructor(settings: Record<string, string> = {}) {
    this.sandbox.settings(settings);
    this.sandbox.write("run/mesos-metrics/.keep", "");
    this.serve({});
  }

  /** Sets what answers; nothing else does. */
  serve(pages: Readonly<Record<string, object>>): void {
    const cases = Object.entries(pages).map(
      ([url, page]) => `*' ${url}') printf '%s' '${JSON.stringify(page)}' ;;`,
    );
    this.sandbox.command("curl", `case " $*" in ${cases.join(" ")} *) exit 7 ;; esac`);
  }

  /** Number of requests for a URL. */
  requests(url: string): number {
    return this.sandbox.calls("curl").filter((call) => call.at(-1) === url).length;
  }

  /**
   * Asks `tell-metrics` for a path.
   *
   * @throws Error with what it says, if it fails
   */
  async ask(path: string): Promise<{ readonly head: string; readonly body: string }> {
    const script = this.sandbox.path("opt/cdktf-mesos/bin/tell-metrics");
    const request = `printf 'GET ${path} HTTP/1.1\\r\\nHost: 10.0.1.7:6781\\r\\n\\r\\n'`;
    const ask = this.sandbox.write("ask", `set -o pipefail\n${request} | ${script}`);
    const { code, stdout, stderr } = await this.sandbox.run(ask, []);
    if (code !== 0 || stderr !== "") throw new Error(`tell-metrics ended with ${code}: ${stderr}`);
    const [head = "", body = ""] = stdout.split("\r\n\r\n");
    return { head, body };
  }

  remove(): void {
    this.sandbox.remove();
  }
}
