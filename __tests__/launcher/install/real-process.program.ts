import { requestCommand } from "../../support/request-command";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync } from "node:fs";
import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import type { FrameworkJson, MasterState } from "../../../machines/runtime/model/mesos-json";
import { NODE_JS } from "../../../lib/contracts/file-paths";
import { FORMAT } from "../../../lib/contracts/format";
import { launcherFolder } from "../../../lib/deployment/launcher-folder";
import { eventually, Sandbox } from "../../rootfs/sandbox";
import { agentJson, definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";

const TASK = "web-1-20260101000000";

/** A leading master with one agent, which has a task once `mesos-execute` has run. */
class Leader {
  public readonly calls: string[] = [];
  public frameworks: FrameworkJson[] = [];
  public readonly server: Server = createServer(async (request, response) => {
    const body = await text(request);
    if (request.url === "/state") return void response.end(JSON.stringify(this.state()));
    if (request.url === "/launch")
      this.frameworks = [frameworkJson("M-1", taskJson(TASK), { failover_timeout: 0 })];
    if (request.url === "/teardown") this.frameworks = [];
    const type = /"type":"(\w+)"/.exec(body)?.[1];
    this.calls.push(type ?? request.url ?? "");
    if (type === "SUBSCRIBE") this.subscribe(response);
    else response.end("{}");
  });

  public get endpoint(): string {
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  private state(): MasterState {
    const slaves = [agentJson(1, { hostname: "127.0.0.1", pid: `slave(1)@${this.endpoint}` })];
    return masterState(this.frameworks, { leader: `master@${this.endpoint}`, slaves });
  }

  private subscribe(response: ServerResponse): void {
    this.frameworks = [frameworkJson("M-1", taskJson(TASK))];
    const status = {
      task_id: { value: TASK },
      agent_id: { value: "A-1" },
      state: "TASK_RUNNING",
      uuid: "dQ==",
    };
    response.writeHead(200, { "Mesos-Stream-Id": "S-1" });
    for (const event of [
      { type: "SUBSCRIBED", subscribed: { framework_id: { value: "M-1" }, heartbeat_interval_seconds: 15 } },
      { type: "UPDATE", update: { status } },
    ])
      response.write(`${JSON.stringify(event).length}\n${JSON.stringify(event)}`);
  }
}

describe("the launcher on the oldest Node that it supports", () => {
  let sandbox: Sandbox;
  let leader: Leader;

  beforeEach(async () => {
    sandbox = new Sandbox();
    leader = new Leader();
    await new Promise<void>((listening) => leader.server.listen(0, "127.0.0.1", listening));
    cpSync(launcherFolder(), sandbox.path("upload"), { recursive: true });
    sandbox.write("upload/etc/master", leader.endpoint);
    sandbox.write("upload/etc/amendments", "");
    sandbox.write("etc/cdktf-mesos/facts.env", 'NODE_ADDRESS="127.0.0.1"\n');
    for (const folder of ["run", "etc/systemd/system"]) mkdirSync(sandbox.path(folder), { recursive: true });
    sandbox.command(
      "systemctl",
      `case $* in
        restart*) $(sed -n 's/^ExecStart=//p' ~/etc/systemd/system/mesos-launcher.service) &>~/journal & echo $! >~/pid ;;
        *disable*) kill "$(<~/pid)" ;;
      esac`,
    );
    sandbox.command(
      "mesos-execute",
      `echo "Subscribed with ID M-1"
      curl --silent --noproxy '*' ${leader.endpoint}/launch >/dev/null
      echo "Submitted task '${TASK}' to agent 'A-1'"
      echo "Received status update TASK_RUNNING for task '${TASK}'"
      exec sleep 60`,
    );
  });

  afterEach(() => {
    sandbox.remove();
    leader.server.closeAllConnections();
    leader.server.close();
  });

  it("is installed, starts a task, takes its framework over, reports it, grants a lease, and is removed", async () => {
    sandbox.provideNode();
    sandbox.relocate("upload/bin/install-launcher", NODE_JS);
    const root = sandbox.path("opt/launcher");
    const run = (script: string, ...args: string[]) =>
      sandbox.run(script, args, { CDKTF_MESOS_SYSTEM_FOLDER: sandbox.directory });
    sandbox.write(`opt/launcher/tasks/${TASK}.json`, JSON.stringify(definitionOf(TASK)));
    sandbox.write("opt/launcher/tasks/web-1.wanted", `${TASK} h1 20260101000000\n`);

    expect(await run(sandbox.path("upload/bin/install-launcher"), root, "1")).toMatchObject({
      code: 0,
      stdout: "",
    });
    expect(sandbox.read("opt/launcher/bin/status")).toContain(`exec ${sandbox.path(NODE_JS)} `);
    await eventually(() => leader.calls.includes("ACKNOWLEDGE")).catch((cause: unknown) => {
      throw new Error(`the leader got ${leader.calls.join()}; the log is:\n${sandbox.read("journal")}`, {
        cause,
      });
    });

    const status = await run(`${root}/bin/status`);
    expect(JSON.parse(status.stdout)).toMatchObject([{ task: TASK, mesos: [{ well: true }] }]);

    // A lease holds against other processes, and ends with the connection of its command.
    const env = { PATH: process.env.PATH, CDKTF_MESOS_SYSTEM_FOLDER: sandbox.directory };
    const holder = spawn(`${root}/bin/api`, { env });
    const params = { kind: "restore", person: "alice", names: ["web"] };
    holder.stdin.write(`${JSON.stringify({ id: 1, format: FORMAT, request: "acquire-lease", params })}\n`);
    for await (const line of createInterface(holder.stdout)) if (line.includes('"acquired"')) break;
    const refused = await run(`${root}/bin/api`, "start", "name=web");
    holder.stdin.end();
    await once(holder, "exit");
    expect(refused.stderr).toContain("a restore of web by alice is running");
    expect(await run(`${root}/bin/api`, "start", "name=web")).toMatchObject({ code: 0 });

    const uninstall = requestCommand(
      "uninstall-launcher",
      { owner: { id: "1", stack: "shop" }, declared: ["web"] },
      root,
    );
    expect(await run(sandbox.write("uninstall", uninstall, 0o755))).toMatchObject({
      code: 0,
    });
    expect([leader.frameworks, existsSync(root)]).toEqual([[], false]);
    expect(sandbox.calls("mesos-execute")).toHaveLength(1);
    expect(sandbox.read("journal")).not.toMatch(/Error|Warning/);
  });
});
