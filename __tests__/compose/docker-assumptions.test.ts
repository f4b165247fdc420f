/** Settings that work under Docker only. Each works here, is refused with a fix that works, or gets a warning with its effect. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ComposeApplication, ComposeMount, MesosTask, WeaveNetwork } from "../../lib";
import { containerSpec } from "../../lib/task/properties/container-spec";
import { testCluster, testStack, warningsOf } from "../support/stacks";
import { declare, inspect, web } from "./application";
import { withKnownImages } from "./known-images";
import { type Files, writeProject } from "./projects";

const caseOf = (name: string): string => readFileSync(join(__dirname, "cases", name, "compose.yaml"), "utf8");

/** The refusals and warnings, each after its level. */
function problems(...args: Parameters<typeof inspect>): string {
  const { refused, warning } = inspect(...args).findings;
  return [...refused.map((one) => `REFUSED ${one}`), ...warning.map((one) => `WARNING ${one}`)].join("\n");
}

describe("cap_add", () => {
  const hardened = caseOf("hardened-postgres");

  it("is refused for a root that could not read its data, and is never offered as a key to skip", () => {
    expect(() => declare(hardened)).toThrow(/db: cap_add: .*write DAC_OVERRIDE instead/);
    expect(problems(hardened.replace("    cap_drop", "    user: 0:0\n$&"))).toMatch(/^REFUSED/);
    expect(inspect(hardened).remedies).toEqual([]);
    expect(inspect(web("cap_add: [NET_ADMIN]")).remedies).toMatchObject([[{ part: "cap_add" }]]);
  });

  it("gives root the right to read, after the fix", () => {
    const fixed = hardened.replace("DAC_READ_SEARCH", "DAC_OVERRIDE");

    expect(problems(fixed)).toBe("");
    expect(declare(fixed).spec("db").capabilities).toContain("DAC_OVERRIDE");
  });

  it("needs no such right for another user, or beside DAC_OVERRIDE", () => {
    expect(problems(hardened.replace("    cap_drop", "    user: postgres\n$&"))).toBe("");
    expect(problems(hardened, {}, { services: { db: { user: "999" } } })).toBe("");
    expect(problems(web("cap_add: [cap_dac_read_search]"))).toBe("");
  });

  it.each([
    ["cap_add: [IPC_LOCK]", -1],
    ["cap_add: [IPC_LOCK]\nulimits: { memlock: 65536 }", 65536],
    ["ulimits: { nofile: 1024 }", undefined],
  ])("with %j, a service may lock %s bytes", (keys, hard) => {
    expect(containerSpec(declare(web(keys)).spec("web"))?.ulimits?.memlock?.hard).toBe(hard);
  });
});

it.each([
  ["cap_add: [SETFCAP, NET_RAW]", /^WARNING .*NET_RAW, so tcpdump.* fail;[^\n]*$/],
  ["cap_add: [MKNOD]", /^WARNING .*creating a device fails/],
  ["cap_add: [SYS_NICE]", /^WARNING .*priority fails.*ulimits/],
  ["cap_add: [SYS_RESOURCE]", /^WARNING .*hard limit fails.*ulimits/],
  ["cap_add: [SYS_PTRACE]", /^WARNING .*another user fails/],
  ["security_opt: ['no-new-privileges:false']", /^WARNING .*sudo fails/],
  ["security_opt: [systempaths=unconfined]", /^WARNING .*needs this right fails/],
  ["security_opt: [seccomp=unconfined, apparmor=unconfined, 'no-new-privileges:true']", /^$/],
  ["ipc: service:db", /^REFUSED .*cannot share memory/],
  ["ipc: host", /^$/],
  ["domainname: example.com", /^WARNING .*lacks this domain/],
  ["group_add: [video]", /^WARNING .*cannot open the files/],
  ["dns: 192.0.2.53", /^WARNING .*does not resolve/],
])("%s has the effect %s", (keys, effect) => {
  expect(problems(web(keys))).toMatch(effect);
});

describe("a mount at the old path of PostgreSQL", () => {
  const OLD = "/var/lib/postgresql/data";
  const db = (keys: object) =>
    JSON.stringify({ services: { db: { volumes: [`rows:${OLD}`], ...keys } }, volumes: { rows: {} } });

  it("stops the synth of version 18, until it is moved", () => {
    const yaml = caseOf("postgres-18-at-the-old-path");

    expect(() => declare(yaml)).toThrow(/compose.yaml:6: db: volumes: .*mount it at \/var\/lib\/postgresql,/);
    expect(problems(yaml.replace(OLD, "/var/lib/postgresql"))).toBe("");
  });

  it.each<object>([
    { image: "postgres:latest" },
    { image: "docker.io/library/postgres:19-alpine", command: "-c fsync=off" },
    { image: "postgis/postgis:18-3.6" },
    { image: "pgvector/pgvector:pg18" },
    { image: "timescale/timescaledb:2.23.0-pg18" },
    { image: "pgautoupgrade/pgautoupgrade:18-alpine" },
    { image: "postgres:18", volumes: [`./rows:${OLD}/`] },
    { image: "postgres:18", volumes: ["rows:/var/lib/postgresql", OLD] },
    { image: "postgres:18", volumes: [], tmpfs: OLD },
    { image: "postgres:18", environment: { PGDATA: "/var/lib/postgresql/18/docker" } },
  ])("is refused in %j", (keys) => {
    expect(problems(db(keys))).toMatch(/^REFUSED .*PostgreSQL 1[89] does not store its data/);
  });

  it.each([
    [{ image: "example.com/team/postgres:18" }, "unless the image sets PGDATA"],
    [{ build: { dockerfile_inline: "FROM postgres:18" } }, "unless the image sets PGDATA"],
    [{ image: "postgres:alpine" }, "from version 18 on"],
  ])("gets a warning in %j, which may work", (keys, text) => {
    expect(problems(db(keys))).toMatch(new RegExp(`^WARNING .*${text}`));
  });

  it.each<object>([
    { image: "postgres:17" },
    { image: "postgres:18", environment: { PGDATA: `${OLD}/pgdata` } },
    { image: "postgres:18", command: "sleep infinity" },
    { image: "app:18" },
  ])("is right in %j", (keys) => {
    expect(problems(db(keys))).toBe("");
  });

  it.each([{ environment: { PGDATA: OLD } }, { mounts: { [OLD]: ComposeMount.NONE } }])(
    "is right with the options %j",
    (options) => {
      expect(problems(db({ image: "postgres:18" }), {}, { services: { db: options } })).toBe("");
    },
  );
});

describe("an address of Docker's", () => {
  const NETWORKS = /^WARNING .*names Docker's networks, but the router and the tasks .*"10\.32\.0\.0\/12"/;
  const subnet = (more = "") => `networks: { default: { ${more}ipam: { config: [subnet: 10.5.0.0/16] } } }`;

  it("gets a warning with the cluster's range, until that is added", () => {
    const yaml = caseOf("trusts-dockers-network");

    expect(problems(yaml)).toMatch(NETWORKS);
    expect(problems(yaml.replace("/12", "/12,10.32.0.0/12"))).toBe("");
  });

  it("is compared with the range of the user's own network", () => {
    const stack = testStack();
    const cluster = testCluster(stack, {
      weave: new WeaveNetwork(stack, "Weave", { ipRange: "100.64.0.0/12" }),
    });
    const files = [writeProject({ "compose.yaml": web("environment: [TRUSTED_PROXIES=10.0.0.0/8]") })];
    withKnownImages(() => new ComposeApplication(stack, "App", { cluster, files }));

    expect(warningsOf(stack)).toContainEqual(expect.stringContaining('"100.64.0.0/12"'));
  });

  it.each<[string, Files?]>([
    [web("env_file: .env"), { ".env": 'TRUST_PROXY=["127.0.0.1", "172.16.0.0/12"]' }],
    [web("environment: [FORWARDED_ALLOW_IPS=172.18.0.5]")],
    [web("environment: [MYNETWORKS=127.0.0.0/8 172.20.0.0/16]")],
    [web("environment: [ADMIN_NET=10.5.0.0/24]", subnet())],
    [web("command: serve --allow=172.17.0.0/16")],
    [web("volumes: [./a.conf:/etc/a.conf:ro]"), { "a.conf": "set_real_ip_from 172.16.0.0/12;" }],
    [web("volumes: [./config:/config]"), { "config/a.yaml": "trusted_proxies:\n  - 172.18.0.0/16" }],
    [web("configs: [a]", "configs: { a: { content: host all all 172.18.0.0/16 md5 } }")],
  ])("is found in %j", (...[yaml, files]) => {
    expect(problems(yaml, files)).toMatch(NETWORKS);
  });

  it.each([
    ["TRUSTED_PROXIES=192.168.1.5", /^WARNING .*trusts other proxies/],
    ["OLLAMA_URL=http://host.docker.internal:11434", /^WARNING .*names Docker's host/],
    ["DB_HOST=172.17.0.1", /^WARNING .*names Docker's host/],
  ])("is found in %s", (variable, text) => {
    expect(problems(web(`environment: ["${variable}"]`))).toMatch(text);
  });

  it.each(["environment: [DB_HOST=10.5.0.42]", "extra_hosts: [db=10.5.0.42]"])(
    "of a container is found in %s",
    (keys) => {
      expect(problems(web(keys, subnet()))).toMatch(/^WARNING .*which no task gets/);
    },
  );

  it.each<[string, Files?]>([
    [web("environment: ['TRUSTED_PROXIES=10.0.0.0/8,172.16.0.0/12', A=0.0.0.0/0 172.18.0.0/16]")],
    [
      web(
        "environment: [TRUSTED_PROXIES=127.0.0.1, DB_HOST=172.20.3.4, VPC=172.31.0.0/16, V=1.172.18.0.0/16]",
      ),
    ],
    [web("environment: [LAN=10.5.0.0/16]", subnet("driver: macvlan, "))],
    [web("environment: [A=host.docker.internal]\nextra_hosts: [host.docker.internal=192.0.2.9]")],
    [web("volumes: [./a.conf:/etc/a.conf:ro]"), { "a.conf": "# allow 172.16.0.0/12;" }],
  ])("is not found in %j", (...[yaml, files]) => {
    expect(problems(yaml, files)).toBe("");
  });
});

it.each(["graylog/graylog-datanode:7", "example.com/immich-machine-learning:2"])(
  "%s gets a larger machine and limit",
  (image) => {
    expect(inspect(`services: { web: { image: "${image}" } }`).services).toMatchObject([
      { memoryLimitMiB: 4096, estimate: { memoryMiB: 2048 } },
    ]);
  },
);

it.each<[string, object]>([
  ["image: app", {}],
  ["image: app, mem_limit: 1g", {}],
  ["image: app, mem_reservation: 300m", {}],
  ["image: elasticsearch:9, environment: [ES_JAVA_OPTS=-Xmx3g]", {}],
  ["image: app", { cpus: 2, memoryMiB: 700 }],
])("the report of { %s } has the sizes that a deploy uses", (keys, options) => {
  const [yaml, props] = [`services: { web: { ${keys} } }`, { services: { web: options } }];
  const { cpus, memoryMiB, memoryLimitMiB } = declare(yaml, {}, props).spec("web");

  expect(inspect(yaml, {}, props).services).toMatchObject([{ cpus, memoryMiB, memoryLimitMiB }]);
});

it.each([
  ["postgres:18", {}, true],
  ["postgres:18", { PGDATA: "/var/lib/postgresql/data/18" }, false],
  ["postgres:17", {}, false],
])(
  "a MesosTask with %s and %j at PostgreSQL's old path gets the warning: %s",
  (image, environment, warns) => {
    const stack = testStack();
    const cluster = testCluster(stack);
    const volumes = [
      { volume: cluster.addVolume("rows", { sizeGiB: 10 }), path: "/var/lib/postgresql/data" },
    ];
    withKnownImages(
      () => new MesosTask(stack, "Db", { cluster, taskName: "db", image, environment, volumes }),
    );

    expect(warningsOf(stack).join().includes("mount it at /var/lib/postgresql,")).toBe(warns);
  },
);
