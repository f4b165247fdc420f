import { spawnSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";

import { FORMAT } from "../../../../lib/contracts/format";
import { servesApi } from "../../../support/fake-launcher";
import { BEGINS } from "../../../support/login-shells";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../../../tools/bin/sock-shop.js");

const { directory, remove } = temporaryDirectory();
afterAll(remove);

const OUTPUTS = {
  cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }] } },
  agent_addresses: { value: ["192.0.2.7"] },
  exports: { value: "export KEY=key SSH_PORT=22" },
  mesos_cluster_shop_0123abcd: {
    value: { format: FORMAT, masters: [{ host: "192.0.2.1" }], node_addresses: ["10.0.0.4", "10.0.16.4"] },
  },
};

/** Runs the command where ssh lists these services with their state, and prints the port that it is asked to forward. */
function openMonitoring(services: Readonly<Record<string, string>>, ...args: string[]) {
  const folder = mkdtempSync(join(directory, "project-"));
  const program = (file: string, text: string) =>
    writeFileSync(join(folder, file), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  const replicas = Object.entries(services).map(([service, state]) => ({
    task: `${service}-1`,
    service,
    mesos: [{ state, agent: "10.0.16.4" }],
  }));
  program("terraform", `echo '${JSON.stringify(OUTPUTS)}'`);
  const answers = Object.keys(services)
    .filter((service) => services[service] === "TASK_RUNNING")
    .map((service) => `if [[ $* == *' ${service}.mesos'*/-/healthy* ]]; then echo '200 b2s='; fi\n`);
  // No master answers if there is a standby.
  const master =
    "monitoring-standby" in services
      ? "[[ $* != */bin/api* ]] || exit 255\n"
      : servesApi(`status*) echo '${JSON.stringify(replicas)}' ;;`);
  program(
    "ssh",
    `${BEGINS}\n${master}if [[ $* == *'bash -s'* ]]; then cat >/dev/null; fi\n${answers.join("")}` +
      'while (($# > 0)); do if [[ $1 == -L ]]; then echo "forwards $2"; fi; shift; done',
  );
  const { status, stdout, stderr } = spawnSync(process.execPath, [COMMAND, "open", "--monitoring", ...args], {
    cwd: folder,
    encoding: "utf8",
    env: { ...process.env, HOME: folder, PATH: `${folder}:${process.env.PATH}` },
  });
  return { status, stdout, stderr };
}

const SERVICES = { carts: "TASK_RUNNING", monitoring: "TASK_RUNNING" };

describe("the command sock-shop open --monitoring", () => {
  it("prints the URL of the page with the names of the machines, and forwards its port to Prometheus", () => {
    expect(openMonitoring(SERVICES, "--port", "29091")).toEqual({
      status: 0,
      stdout:
        "http://localhost:29091/consoles/services.html?10.0.0.4=master-1&10.0.16.4=agent-1\nuntil Ctrl-C\n" +
        "forwards localhost:29091:monitoring.mesos-executeinstance.weave.local:9090\n",
      stderr: "",
    });
  });

  it("takes a standby if the first Prometheus is gone, also without a master", () => {
    const services = { monitoring: "TASK_UNREACHABLE", "monitoring-standby": "TASK_RUNNING" };

    expect(openMonitoring(services, "--port", "29091")).toEqual({
      status: 0,
      stdout: expect.stringContaining("forwards localhost:29091:monitoring-standby.mesos"),
      stderr: "monitoring does not answer; monitoring-standby has the page too, with less history\n",
    });
  });

  it("names the setting if monitoring is not deployed", () => {
    expect(openMonitoring({ carts: "TASK_RUNNING" })).toEqual({
      status: 2,
      stdout: "",
      stderr:
        'sock-shop: monitoring is not deployed; add the construct Monitoring to your stack, or "monitoring": true to "context" in cdktf.json ' +
        "if your program has that setting, and deploy\n",
    });
  });

  it("reports it if monitoring is stopped", () => {
    const { status, stdout, stderr } = openMonitoring({ monitoring: "TASK_KILLED" });

    expect([status, stdout]).toEqual([2, ""]);
    expect(stderr).toMatch(/^sock-shop: monitoring does not run; .*npx sock-shop start monitoring\n$/);
  });

  it("reports it if the port is in use", async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, "localhost", resolve));
    const { port } = other.address() as AddressInfo;

    expect(openMonitoring(SERVICES, "--port", String(port))).toEqual({
      status: 2,
      stdout: "",
      stderr: `sock-shop: port ${port} is in use on this computer; choose another with --port\n`,
    });
    other.close();
  });
});
