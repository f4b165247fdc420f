import { chmodSync, cpSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import { routeSecrets, routingOf } from "../../../lib/task/definition/routing";
import type { TaskRoute } from "../../../lib/task/properties/task-route";
import type { TaskSettings } from "../../../lib/task/properties/task-rules";
import { type Run, type Running, Sandbox, shipped } from "../sandbox";
import type { PrivateNetwork } from "./private-network";

const ROOT = "opt/cdktf-mesos/router";
const NODE_LIBRARY = "opt/cdktf-mesos/lib/node.sh";
const PATHS = /\/(?:opt\/cdktf-mesos|etc\/cdktf-mesos|var\/lib\/cdktf-mesos|run\/mesos-route)/g;

const SYSTEMCTL = `run=$HOME/run/mesos-router
if [[ $1 == stop ]]; then kill "$(<"$run/pid")"; rm -f "$run/pid"
elif [[ -e $run/pid ]]; then kill -USR2 "$(<"$run/pid")"
else eval "setsid $(sed -n 's/^ExecStart=//p' systemd/mesos-router.service) &>/dev/null &"; echo $! >"$run/pid"; fi; true`;

/** A master or an agent with the scripts of the router, whose files are all in the sandbox. */
export class RouterMachine extends Sandbox {
  private scripts = 0;

  /** A command through which its scripts run, and so HAProxy. */
  prefix = "";

  constructor(
    private readonly network: PrivateNetwork,
    settings: object,
  ) {
    super();
    // HAProxy runs as a user of its own.
    chmodSync(this.directory, 0o755);
    cpSync(shipped("machines/scripts/router"), this.path(ROOT), { recursive: true });
    cpSync(shipped(`machines/rootfs/common/${NODE_LIBRARY}`), this.path(NODE_LIBRARY));
    const files = ["bin", "lib", "systemd"].flatMap((folder) =>
      readdirSync(this.path(ROOT, folder)).map((name) => `${ROOT}/${folder}/${name}`),
    );
    for (const file of [...files, NODE_LIBRARY]) {
      this.write(file, this.read(file).replace(PATHS, `${this.directory}$&`));
    }
    mkdirSync(this.path("run/mesos-router/private"), { recursive: true });
    this.write("proc/net/if_inet6", "");
    this.write("etc/cdktf-mesos/secrets/curl", "");
    this.write("etc/cdktf-mesos/router/secret", "the secret of the cluster\n");
    this.command("systemctl", SYSTEMCTL);
    this.settings(settings);
  }

  settings(settings: object): void {
    this.write("etc/cdktf-mesos/router/settings.json", JSON.stringify({ behindHttps: false, ...settings }));
  }

  /** Writes a file that a running program reads. */
  replace(name: string, content: string): void {
    renameSync(this.write(`${name}.new`, content), this.path(name));
  }

  /** Starts commands in the network, with the router's programs and functions. */
  begin(commands: string, env: Record<string, string> = {}): Running {
    const lines = [
      "set -euo pipefail",
      `cd '${this.path(ROOT)}'`,
      "PATH=$PWD/bin:$PATH",
      "source lib/router.sh",
    ];
    const script = this.write(`script-${++this.scripts}`, [...lines, commands].join("\n"));
    return this.start(
      this.write(`${this.scripts}`, `exec ${this.prefix} ${this.network.enter} bash '${script}'`),
      [],
      env,
    );
  }

  /** The output of commands that must succeed. */
  async output(commands: string): Promise<string> {
    const { code, stdout, stderr } = await this.begin(commands).ended;
    if (code !== 0) throw new Error(`${commands} exited with ${code}: ${stderr}`);
    return stdout;
  }

  /**
   * Runs accept-routes on routes as a deploy uploads them. Passwords and keys are given as their values.
   *
   * @param others the lines of other tasks
   * @param tokens the values that Terraform would put in
   */
  accept(task: string, routes: TaskRoute[], others = "", tokens: Record<string, string> = {}): Promise<Run> {
    return this.acceptTask({ taskName: task, routes, replicas: 2 } as TaskSettings, others, tokens);
  }

  /** The same for the routes and published ports of a task. */
  acceptTask(
    spec: TaskSettings,
    others = "",
    tokens: Record<string, string> = {},
    routing = routingOf(spec),
  ): Promise<Run> {
    const secrets = Object.entries(routeSecrets(spec)).map(([name, { _value = "" }]) => [
      name,
      Buffer.from(tokens[_value] ?? _value).toString("base64"),
    ]);
    const files = [
      JSON.stringify({ copies: spec.replicas, ...routing }),
      JSON.stringify(Object.fromEntries(secrets)),
      others,
    ];
    const [upload, secret, input] = files.map((text, at) => this.write(`upload-${this.scripts}/${at}`, text));
    return this.begin(`accept-routes ${spec.taskName} '${upload}' '${secret}' <'${input}'`).ended;
  }
}

/** Waits until a question gets the expected answer, and fails with the last one after 40 seconds. */
export async function becomes(ask: () => unknown, expected: unknown): Promise<void> {
  for (const deadline = Date.now() + 40_000; ; await new Promise((resolve) => setTimeout(resolve, 200))) {
    try {
      expect(await ask()).toEqual(expected);
      return;
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}
