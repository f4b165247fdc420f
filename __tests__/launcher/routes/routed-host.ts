import { LABELS } from "../../../machines/runtime/model/definition";
import type { FrameworkJson } from "../../../machines/runtime/model/mesos-json";
import { frameworkJson, taskJson, type TaskOptions } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

/** The framework of a healthy task with routes, whose open requests get 5 seconds. */
export function routed(framework: string, replica: string, options: TaskOptions = {}): FrameworkJson {
  const labels = { [LABELS.routes]: "5 80,81" };
  return frameworkJson(
    framework,
    taskJson(`${replica}-20260101000000`, { healthy: true, labels, ...options }),
  );
}

/** A master with a router, whose programs succeed and print nothing. */
export class RoutedHost extends TestHost {
  constructor() {
    super();
    this.processes.run = async () => ({ code: 0, stdout: "", stderr: "" });
    this.setUpRouter();
  }

  public setUpRouter(secret = "secret"): void {
    const { files, paths } = this;
    files.put(`${paths.router}/lib/router.sh`, "");
    files.put(`${paths.routerSettings}/secret`, `${secret}\n`);
    files.put(`${paths.routerSettings}/settings.json`, "{}");
    files.put(`${paths.routerSettings}/link`, "/webui/assets/cdktf-mesos\n");
    files.put(`${paths.units}/mesos-certificates.service`, "");
  }

  public removeRouter(): void {
    const { router, routerSettings, routes, units } = this.paths;
    for (const path of [units, routes, routerSettings, router]) this.files.remove(path);
  }

  public shared(name: string): string | undefined {
    return this.files.read(`${this.paths.routes}/${name}`);
  }

  public putShared(name: string, text: string): void {
    this.files.put(`${this.paths.routes}/${name}`, text);
  }
}
