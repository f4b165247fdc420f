import type { TerraformStack } from "cdktf";

import * as library from "../lib";
import { HealthCheck, HostCluster, MesosJob, MesosTask, Monitoring, SockShop, TaskSecret } from "../lib";
import { appStacks } from "./support/app";
import { importedCluster, testCluster, testStack } from "./support/stacks";

/** A misspelt property, which no compiler sees once it is spread. */
const wrong = (name: string, value: unknown = 1): object => ({ [name]: value });

function task(stack: TerraformStack, more: object): MesosTask {
  const cluster = importedCluster(stack, { agentCount: 3 });
  return new MesosTask(stack, "Web", { cluster, taskName: "web", image: "app:1", ...more });
}

function hosts(stack: TerraformStack, more: object = {}): HostCluster {
  const machines = { masters: [{ host: "192.0.2.1" }], agents: [{ host: "192.0.2.2" }] };
  return new HostCluster(stack, "Mesos", {
    clusterName: "demo",
    ssh: { privateKeyFile: "/key", user: "me" },
    ...machines,
    ...more,
  });
}

describe("a property that does not exist", () => {
  it.each([
    ["volume", "did you mean 'volumes'?"],
    ["replica", "did you mean 'replicas'?"],
    ["memory", "did you mean 'memoryMiB'?"],
    ["env", "did you mean 'environment'?"],
    ["instances", "remove it, or find the right name in API.md"],
    ["defaultsVersion", "remove it, or find the right name in API.md"],
  ])("is refused without its value: %s", (name, fix) => {
    expect(() => task(testStack(), wrong(name, "secret"))).toThrow(
      new Error(`test/Web: '${name}' is not a property of MesosTaskProps; ${fix}`),
    );
  });

  it.each<[string, (stack: TerraformStack) => unknown]>([
    ["healthCheck.grace", (stack) => task(stack, { healthCheck: HealthCheck.tcp(80, wrong("grace")) })],
    [
      "secrets.A.feld",
      (stack) => task(stack, { secrets: { A: TaskSecret.fromParameter("a", wrong("feld")) } }),
    ],
    ['ulimits["nofile"].max', (stack) => task(stack, { ulimits: { nofile: { soft: 1, max: 2 } } })],
    ["agentsCount", (stack) => testCluster(stack, wrong("agentsCount"))],
    ["artifacts.mesosDns", (stack) => testCluster(stack, { artifacts: wrong("mesosDns") })],
    [
      "data.sizeGB",
      (stack) => testCluster(stack).addVolume("data", { deleteOnRemoval: true, ...wrong("sizeGB") }),
    ],
    [
      "big.spott",
      (stack) =>
        testCluster(stack).addAgentGroup("big", { agentType: "m7i.large", agentCount: 1, ...wrong("spott") }),
    ],
    ["agentcount", (stack) => importedCluster(stack, wrong("agentcount"))],
    [
      "ssh.bastion",
      (stack) => hosts(stack, { ssh: { privateKeyFile: "/key", user: "me", bastion: "gate" } }),
    ],
    ["agents[0].usr", (stack) => hosts(stack, { agents: [{ host: "192.0.2.2", usr: "me" }] })],
    ["zone", (stack) => new library.Network(stack, "Network", { networkName: "demo", ...wrong("zone") })],
    [
      "domainName",
      (stack) =>
        new library.NetworkLoadBalancer(stack, "Balancer", {
          cluster: testCluster(stack, { router: { cidrs: ["0.0.0.0/0"] } }),
          ...wrong("domainName"),
        }),
    ],
    [
      "chart",
      (stack) => new Monitoring(stack, "Monitoring", { cluster: testCluster(stack), ...wrong("chart") }),
    ],
    [
      'services["carts"].memory',
      (stack) =>
        new SockShop(stack, "Shop", { cluster: testCluster(stack), services: { carts: wrong("memory") } }),
    ],
    [
      "volumes[0].readonly",
      (stack) => {
        const cluster = hosts(stack);
        const volumes = [{ volume: cluster.addVolume("data"), path: "/data", ...wrong("readonly") }];
        return new MesosJob(stack, "Job", { cluster, jobName: "job", image: "app:1", volumes });
      },
    ],
    [
      "artifacts.mesos[0].sha265",
      (stack) => {
        const mesos = library.ArtifactSource.download("https://example.com/mesos.deb", wrong("sha265"));
        return hosts(stack, { artifacts: { mesos: [mesos] } });
      },
    ],
  ])("is found at %s", (path, declare) => {
    expect(() => declare(testStack())).toThrow(`'${path}' is not a property`);
  });

  it("may be among the settings that the stacks of the demo shop pass on", () => {
    expect(() => appStacks({ CDKTF_MESOS_MONITORING: "true" })).not.toThrow();
  });

  it("may be undefined", () => {
    expect(() => task(testStack(), { replica: undefined })).not.toThrow();
  });
});
