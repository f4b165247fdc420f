import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { NodeSandbox } from "./node-sandbox";
import { shipped } from "./sandbox";
import { testWith } from "./test-with";

/** Since this version systemd-analyze verifies units below a root. */
const SYSTEMD_OF_ROOTS = 250;

const SYSTEMD = "etc/systemd/system";

/** Files that configure-node and join-node write, or user-data brings, besides those that are shipped. */
const WRITTEN = {
  master: [
    "acls.json",
    "node.env",
    "facts.env",
    "zoo.cfg",
    ...secrets("weave", "zk-url", "credentials.json", "tls.env"),
  ],
  agent: [
    ...["acls.json", "node.env", "facts.env", "image-gc.json", "cni"],
    ...secrets("weave", "agent-credential.json", "http-credentials.json"),
    ...secrets("tls.env"),
  ],
};

const SETTINGS = {
  master: ["CLUSTER_NAME", "MESOS_QUORUM", "NODE_ADDRESS"],
  // systemd's own is one of them
  agent: ["MESOS_MASTERS_URL", "MESOS_RESOURCES", "NODE_ADDRESS", "NODE_TYPE", "NODE_ZONE"],
};

/** Units that are started by others. */
const ON_DEMAND = ["mesos-dns@.service", "mesos-aliases@.service"];

function secrets(...names: string[]): string[] {
  return names.map((name) => `secrets/${name}`);
}

/** Units of a role: those that all have, and its own. */
function unitsOf(role: string): Record<string, string> {
  const directories = ["common", role].map((part) => shipped(`machines/rootfs/${part}/${SYSTEMD}`));
  return Object.fromEntries(
    directories.flatMap((directory) =>
      readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), "utf8")]),
    ),
  );
}

function isShipped(role: string, path: string): boolean {
  return ["common", role].some((part) => existsSync(shipped(`machines/rootfs/${part}${path}`)));
}

/** Flags of a program, with what they are set to. */
function flags(unit: string | undefined, program: string): string[] {
  const [, command = ""] =
    new RegExp(`^ExecStart=(?:\\S+/run-mesos )?${program}((?:.*\\\\\\n)*.*)$`, "m").exec(unit ?? "") ?? [];
  return command.split(/[\s\\]+/).filter((word) => word !== "");
}

describe.each(["master", "agent"] as const)("units of a(n) %s", (role) => {
  const units = unitsOf(role);
  const texts = Object.values(units).join("\n");
  const services = Object.entries(units).filter(([name]) => name.endsWith(".service"));
  const atBoot = services.filter(([name]) => !ON_DEMAND.includes(name));

  it("are those its role names", () => {
    const text = ["common/opt/cdktf-mesos/lib/role.sh", `${role}/opt/cdktf-mesos/lib/role-${role}.sh`]
      .map((file) => readFileSync(shipped(`machines/rootfs/${file}`), "utf8"))
      .join("");
    const names = text.match(/(?<=^ROLE_UNITS\+?=\()[^)]*/gm)?.join(" ") ?? "";

    const joining = readFileSync(shipped("machines/rootfs/common/opt/cdktf-mesos/bin/join-node"), "utf8");
    const sometimes = role === "agent" ? (joining.match(/(?<= enable )mesos-\w+/g) ?? []) : [];

    expect(atBoot.map(([name]) => name).sort()).toEqual(
      [...names.split(" "), ...sometimes].map((name) => `${name}.service`).sort(),
    );
  });

  it("wait for the secrets, and start with the target of the node", () => {
    for (const unit of Object.values(units)) {
      expect(unit).toContain("\nConditionPathExists=/etc/cdktf-mesos/secrets/joined\n");
    }
    for (const [, unit] of atBoot) expect(unit).toContain("\nWantedBy=cdktf-mesos.target\n");
    expect(units["cdktf-mesos.target"]).toContain("\nWantedBy=multi-user.target\n");
  });

  it("restart without a limit", () => {
    for (const [, unit] of services) {
      expect(unit).toContain("\nRestart=always\n");
      expect(unit).toContain("\nStartLimitIntervalSec=0\n");
      // systemd drops the start of a unit for good when a required service fails, even if that one starts again
      expect(unit).not.toMatch(/^(Requires|Requisite|BindsTo|PartOf)=.*\.service/m);
    }
  });

  it("name only scripts that are shipped", () => {
    const scripts = texts.match(/\/opt\/cdktf-mesos\/[^\s:]+/g) ?? [];

    expect(scripts).not.toEqual([]);
    expect(scripts.filter((path) => !isShipped(role, path))).toEqual([]);
  });

  it("name only files that are written", () => {
    const named = texts.match(/(?<=\/etc\/cdktf-mesos\/)(?!secrets\/joined)\S+/g) ?? [];

    expect([...new Set(named)].sort()).toEqual([...WRITTEN[role]].sort());
  });

  it("use only settings a node has", () => {
    const used = (texts.match(/\$\{\w+\}/g) ?? []).map((name) => name.slice(2, -1));

    expect([...new Set(used)].sort()).toEqual(SETTINGS[role]);
  });

  testWith("systemd-analyze", `of a(n) ${role} are what systemd takes`, verify, SYSTEMD_OF_ROOTS);

  function verify() {
    const sandbox = new NodeSandbox(role);
    for (const name of ["sysinit", "basic", "shutdown", "network-online", "multi-user"]) {
      sandbox.write(`${SYSTEMD}/${name}.target`, "[Unit]\n");
    }
    for (const name of ["journald", "journald-varlink"])
      sandbox.write(`${SYSTEMD}/systemd-${name}@.socket`, "[Socket]\nListenStream=/run/%i\nAccept=yes\n");
    const called = ["mesos-agent", "mesos-master", "systemd-socket-activate"];
    const programs = called.map((name) => `usr/bin/${name}`);
    for (const path of [...programs, "bin/sh", "usr/sbin/dnsmasq", "usr/share/zookeeper/bin/zkServer.sh"])
      sandbox.program(path, "");

    const { status, stdout, stderr } = spawnSync(
      "systemd-analyze",
      ["verify", "--man=no", "--root", sandbox.directory, ...Object.keys(units)],
      { encoding: "utf8" },
    );
    sandbox.remove();

    expect({ status, output: stdout + stderr }).toEqual({ status: 0, output: "" });
  }
});

/** Rights that nothing of ours but Weave and the Mesos agent needs: those make networks and containers. */
const NOT_NEEDED = [
  "NoNewPrivileges=yes",
  "PrivateTmp=yes",
  "PrivateDevices=yes",
  "ProtectKernelTunables=yes",
  "ProtectKernelModules=yes",
  "ProtectKernelLogs=yes",
  "ProtectControlGroups=yes",
  "ProtectClock=yes",
  "ProtectHostname=yes",
  "LockPersonality=yes",
  "RestrictNamespaces=yes",
  "RestrictRealtime=yes",
  "RestrictSUIDSGID=yes",
  "SystemCallArchitectures=native",
  "RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX",
];

describe("units", () => {
  const launcher = readFileSync(shipped("machines/scripts/launcher/lib/mesos-launcher.service"), "utf8");
  const all: Record<string, string> = {
    ...unitsOf("master"),
    ...unitsOf("agent"),
    "mesos-launcher.service": launcher,
  };
  const services = Object.entries(all).filter(([name]) => name.endsWith(".service"));
  const bounded = [
    "mesos-aliases@.service",
    "mesos-cloudwatch.service",
    "mesos-dns.service",
    "mesos-dns@.service",
    "mesos-logs.service",
    "mesos-master.service",
    "mesos-notices.service",
    "mesos-reboots.service",
    "mesos-launcher.service",
    "zookeeper.service",
  ];

  it("restart the launcher after every end, leave its children alone, and stop it after the master", () => {
    const lines = [
      "Restart=always",
      "StartLimitIntervalSec=0",
      "KillMode=process",
      "Before=mesos-master.service",
    ];

    expect(launcher.split("\n")).toEqual(expect.arrayContaining(lines));
  });

  it("give up the rights they do not need, but for those that make networks and containers", () => {
    const lines = ([, unit]: [string, string]) =>
      NOT_NEEDED.filter((line) => unit.split("\n").includes(line));
    const left = services.filter((service) => lines(service).length === 0).map(([name]) => name);

    expect(left.sort()).toEqual(["mesos-agent.service", "weave.service"]);
    for (const name of bounded) expect(lines([name, all[name] ?? ""])).toEqual(NOT_NEEDED);
  });

  it.each([
    ["mesos-cloudwatch.service", "", "strict"],
    ["mesos-dns.service", "CAP_NET_BIND_SERVICE", "strict"],
    ["mesos-logs.service", "CAP_DAC_OVERRIDE", "strict"],
    ["mesos-master.service", "", "strict"],
    ["mesos-notices.service", "", "full"],
    ["mesos-reboots.service", "", "full"],
    ["mesos-launcher.service", "", "full"],
    ["zookeeper.service", "", "strict"],
  ])("bound the capabilities of %s to [%s], and its writable paths: %s", (name, capabilities, system) => {
    const unit = all[name]?.split("\n");

    expect(unit).toContain(`CapabilityBoundingSet=${capabilities}`);
    expect(unit).toContain(`ProtectSystem=${system}`);
  });
});

describe("the unit of the Mesos master", () => {
  it("requires a login, and contains no password", () => {
    expect(flags(unitsOf("master")["mesos-master.service"], "mesos-master")).toEqual([
      "--zk=file:///etc/cdktf-mesos/secrets/zk-url",
      "--quorum=${MESOS_QUORUM}",
      "--work_dir=/var/lib/mesos/master",
      "--cluster=${CLUSTER_NAME}",
      "--ip=${NODE_ADDRESS}",
      "--hostname=${NODE_ADDRESS}",
      "--port=5050",
      "--credentials=file:///etc/cdktf-mesos/secrets/credentials.json",
      "--authenticate_agents",
      "--authenticate_http_readwrite",
      "--authenticate_http_readonly",
      "--authenticate_http_frameworks",
      "--http_framework_authenticators=basic",
      "--external_log_file=/run/mesos-reboots/state",
      "--acls=file:///etc/cdktf-mesos/acls.json",
    ]);
  });
});

describe("the unit of the Mesos agent", () => {
  const unit = unitsOf("agent")["mesos-agent.service"] as string;

  it("runs images on the CNI network, each task within its limits", () => {
    expect(flags(unit, "mesos-agent")).toEqual([
      "--master=${MESOS_MASTERS_URL}",
      "--credential=file:///etc/cdktf-mesos/secrets/agent-credential.json",
      "--http_credentials=file:///etc/cdktf-mesos/secrets/http-credentials.json",
      "--authenticate_http_readonly",
      "--authenticate_http_readwrite",
      "--external_log_file=/run/mesos-reboots/state",
      "--acls=file:///etc/cdktf-mesos/acls.json",
      "--ip=${NODE_ADDRESS}",
      "--hostname=${NODE_ADDRESS}",
      "--port=5051",
      "--work_dir=/var/lib/mesos/agent",
      "--resources=${MESOS_RESOURCES}",
      "--attributes=zone:${NODE_ZONE};instance_type:${NODE_TYPE}",
      "--containerizers=mesos",
      "--launcher=linux",
      "--launcher_dir=/run/cdktf-mesos-programs",
      "--no-systemd_enable_support",
      "--isolation=filesystem/linux,docker/runtime,network/cni,cgroups/cpu,cgroups/mem,volume/sandbox_path," +
        "linux/capabilities,linux/nnp,namespaces/pid",
      `'--bounding_capabilities={"capabilities":["CHOWN","DAC_OVERRIDE","FOWNER","FSETID","KILL","SETGID","SETUID","NET_BIND_SERVICE","SETPCAP","SYS_CHROOT"]}'`,
      "--image_providers=docker",
      "--docker_store_dir=/var/lib/mesos/store/docker",
      "--image_gc_config=file:///etc/cdktf-mesos/image-gc.json",
      "--network_cni_config_dir=/etc/cdktf-mesos/cni",
      "--network_cni_plugins_dir=/opt/cni/bin:/opt/cdktf-mesos/bin",
      "--network_cni_root_dir_persist",
      "--executor_registration_timeout=10mins",
    ]);
  });

  it("leaves tasks alone when the agent's process ends", () => {
    expect(unit).toContain("\nKillMode=process\nDelegate=yes\n");
  });
});
