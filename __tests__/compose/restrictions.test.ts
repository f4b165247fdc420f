/** Each key that tightens a service is enforced or refused. */
import { TerraformStack } from "cdktf";
import type { ContainerSpec } from "../../lib/contracts/container-spec";
import {
  ComposeApplication,
  type ComposeApplicationProps,
  HostCluster,
  MesosCluster,
  Protection,
} from "../../lib";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { testStack } from "../support/stacks";
import { declare, inspect, web } from "./application";
import { withKnownImages } from "./known-images";
import { writeProject } from "./projects";

const INTERNAL = `
services:
  web: { image: app:1, networks: [front, back], ports: ["8080:8080"] }
  db: { image: app:1, networks: [back], ports: ["81:81", "80:80"] }
  worker: { image: app:1 }
  bridged: { image: app:1, network_mode: bridge }
networks: { front: {}, back: { internal: true }, default: { internal: true } }`;

function offline(props: Partial<ComposeApplicationProps> = {}): string[] {
  const { specs, policies } = TaskRegistry.of(
    declare(INTERNAL, {}, props).stack.node.findChild("Cluster") as MesosCluster,
  );
  return specs.map(({ taskName }) => taskName).filter((name) => policies.of(name)?.isOffline);
}

describe("internal networks", () => {
  it("keep the services that have no other network inside the cluster", () => {
    expect(offline()).toEqual(["blog-db", "blog-worker"]);
    expect(offline({ services: { db: { ignoreKeys: ["networks.internal"] } } })).toEqual(["blog-worker"]);
  });

  it("publish no port, and have no page", () => {
    const { ports, web: page } = inspect(INTERNAL);

    expect(page).toEqual({ service: "web", port: 8080 });
    expect(ports.closed).toContainEqual(
      expect.objectContaining({ port: 81, reason: "all networks of the service are internal" }),
    );
  });

  it.each([Protection.OFF, Protection.REPORT])("are refused with the protection %s", (protection) => {
    const ignoring = { protection, ignoreKeys: ["networks.internal"] };

    expect(() => offline({ protection })).toThrow(/db: networks.internal: .*Protection.ENFORCE/);
    expect(() => offline({ services: { db: { protection } } })).toThrow("for 1 reason");
    expect(offline({ services: { db: ignoring } })).toEqual(["blog-worker"]);
  });
});

const TMPFS = { kind: "tmpfs", path: "/tmp", mode: "1777" };

it.each<[string, keyof ContainerSpec, unknown]>([
  ["cpus: 0.5", "cpuLimit", 0.5],
  ["deploy: { resources: { limits: { cpus: '2' } } }", "cpuLimit", 2],
  ["cpu_quota: 25000", "cpuLimit", 0.25],
  ["cpu_quota: 25000\ncpu_period: 50000\ncpus: 3", "cpuLimit", 0.5],
  ["cpus: 0.0001", "cpuLimit", 0.01],
  ["cpus: 0\ncpu_quota: -1", "cpuLimit", undefined],
  ["pids_limit: 100", "processLimit", 100],
  ["deploy: { resources: { limits: { pids: 50 } } }", "processLimit", 50],
  ["logging: { driver: none }", "dropsOutput", true],
  ["logging: { driver: json-file, options: { max-size: 10m } }", "dropsOutput", undefined],
  ["pids_limit: -1", "processLimit", undefined],
  ["tmpfs: '/tmp:noexec,ro'", "mounts", [{ ...TMPFS, flags: ["noexec", "ro"] }]],
  ["volumes: [{ type: tmpfs, target: /tmp, read_only: true }]", "mounts", [{ ...TMPFS, flags: ["ro"] }]],
])("%j sets %s to %j", (keys, name, value) => {
  expect(declare(web(keys)).spec("web").container[name]).toEqual(value);
});

const placed = (constraints: string) => `deploy: { placement: { constraints: [${constraints}] } }`;

const networkWith = (option: string) =>
  `networks: { default: { driver_opts: { com.docker.network.bridge.${option} } } }`;

it.each([
  ["security_opt", "security_opt: [seccomp=strict.json]"],
  ["security_opt", "security_opt: ['apparmor:strict']"],
  ["security_opt", "security_opt: ['label:type:strict_t']"],
  ["cpuset", "cpuset: '0'"],
  ["cgroup_parent", "cgroup_parent: limited.slice"],
  ["storage_opt", "storage_opt: { size: 1G }"],
  ["blkio_config", "blkio_config: { device_write_bps: [{ path: /dev/sda, rate: 1mb }] }"],
  ["ipc", "ipc: none"],
  ["dns", "dns: [0.0.0.0]"],
  ["logging.options", "logging: { driver: syslog, options: { cache-disabled: 'true' } }"],
  ["deploy.placement.constraints", placed("node.labels.zone == private")],
  ["deploy.placement.constraints", placed("node.hostname != edge")],
  ["deploy.placement.constraints", placed("node.platform.arch == aarch64")],
  ["deploy.placement.constraints", placed("node.platform.os")],
  [
    "deploy.placement.max_replicas_per_node",
    "deploy: { replicas: 3, placement: { max_replicas_per_node: 2 } }",
  ],
  ["userns_mode", "userns_mode: auto"],
  ["sysctls", "sysctls: [net.ipv4.ip_unprivileged_port_start=1024]"],
  ["sysctls", "sysctls: { net.ipv4.conf.all.rp_filter: 1 }"],
  ["build.network", "build: { dockerfile_inline: FROM scratch, network: none }\npull_policy: build"],
  ["networks.driver_opts", "", networkWith("enable_icc: 'false'")],
  ["networks.driver_opts", "", networkWith("enable_ip_masquerade: false")],
  ["networks.driver_opts", "", networkWith("host_binding_ipv4: 127.0.0.1")],
])("%s is refused unless ignoreKeys names it: %j %s", (key, keys, rest = "") => {
  const refused = (ignoreKeys: string[]) =>
    inspect(web(keys, rest), {}, { services: { web: { ignoreKeys } } }).findings.refused;

  expect(refused([])).toEqual([expect.stringContaining(`web: ${key}: `)]);
  expect(refused([key])).toEqual([]);
});

it.each([
  ["security_opt: [apparmor=unconfined, apparmor=docker-default, 'label:disable', no-new-privileges]"],
  ["sysctls: [net.core.somaxconn=1024, net.ipv4.ip_unprivileged_port_start=0]"],
  ["blkio_config: { weight: 300 }\ncpu_shares: 512\nipc: private\nuserns_mode: host\ncpuset: ''"],
  ["", networkWith("enable_icc: 'true'")],
  [placed("node.platform.os==Linux, node.platform.arch != arm64, node.platform.arch == x86_64")],
  [
    "deploy: { replicas: 2, placement: { max_replicas_per_node: 2, preferences: [{ spread: node.labels.zone }] } }",
  ],
])("%j %s tightens nothing, and is accepted", (keys, rest = "") => {
  expect(inspect(web(keys, rest)).findings.refused).toEqual([]);
});

it("a service whose seccomp profile is ignored gets the default filter", () => {
  const services = { web: { ignoreKeys: ["security_opt"] } };

  const { environment } = declare(web("security_opt: [seccomp=strict.json]"), {}, { services }).spec("web");

  expect(environment).toEqual(declare(web("")).spec("web").environment);
});

describe("deploy.placement", () => {
  it("spreads a service with one replica for each node, and gives way to the properties", () => {
    const file = web("deploy: { replicas: 2, placement: { max_replicas_per_node: 1 } }");
    const services = { web: { agentGroup: "Private" } };

    expect(declare(file).spec("web").spread).toBe(true);
    expect(
      inspect(web(placed("node.labels.zone == private")), {}, { services }).findings.refused.join(),
    ).not.toContain("placement");
  });

  it.each([
    ["node.role == manager", [1], true],
    ["node.role != worker", [1, 2], false],
    ["node.role == manager", [2], false],
    ["node.role == worker", [2, 3], true],
    ["node.role != manager", [1, 2], false],
  ])("with %s, the master 1 and the agents %j is accepted: %s", (constraint, agents, isAccepted) => {
    for (const isOfOtherStack of [false, true]) {
      const home = testStack();
      const machines = new HostCluster(home, "Mesos", {
        clusterName: "blog",
        masters: [{ host: "192.0.2.1" }],
        agents: agents.map((number) => ({ host: `192.0.2.${number}` })),
        ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
      });
      const stack = isOfOtherStack ? new TerraformStack(home.node.root, "other") : home;
      const cluster = isOfOtherStack ? MesosCluster.fromCluster(stack, "Mesos", machines) : machines;
      const files = [writeProject({ "compose.yaml": web(placed(constraint)) })];
      const { node } = withKnownImages(() => new ComposeApplication(stack, "Blog", { cluster, files }));

      expect(node.validate()).toEqual(
        isAccepted
          ? []
          : [expect.stringMatching(/^web: deploy.placement.constraints: node.role .*ignoreKeys/)],
      );
    }
  });
});
