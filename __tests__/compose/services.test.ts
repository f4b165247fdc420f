import { ComposeApplication, HealthCheck, MesosTask, UpdateStrategy } from "../../lib";
import { importedCluster, testStack } from "../support/stacks";
import { allResources } from "../support/template";
import { declare, inspect, web } from "./application";
import { writeProject } from "./projects";

describe("a service becomes a task", () => {
  it("with its keys as properties", () => {
    const { spec } = declare(
      web(`container_name: Blog_Web
hostname: www
user: app
working_dir: /srv
stop_signal: SIGQUIT
stop_grace_period: 1m
ports: ["8080:80", "53:53/udp"]
expose: [9000]
tmpfs: ["/tmp:size=10m,mode=755"]
shm_size: 1g
read_only: true
cap_drop: [ALL]
cap_add: [cap_chown]
ulimits: { nofile: 1000 }
extra_hosts: ["mail:192.0.2.25"]
deploy:
  replicas: 2
  endpoint_mode: dnsrr
  update_config: { order: stop-first }
  resources: { limits: { memory: 1g }, reservations: { memory: 300m, cpus: "0.5" } }`),
    );

    expect(spec("web")).toMatchObject({
      image: "app:1",
      application: "blog",
      aliases: ["web", "blog_web", "www", "_replicas.blog-web"],
      localHostName: "www",
      user: "app",
      workingDirectory: "/srv",
      stopSignal: "SIGQUIT",
      killGraceSec: 60,
      ports: [80, 9000],
      hostPorts: [],
      routes: [],
      tmpfs: [{ path: "/tmp", sizeMiB: 10, mode: "755" }],
      sharedMemoryMiB: 1024,
      readOnlyRoot: true,
      capabilities: ["CHOWN", "NET_BIND_SERVICE"],
      ulimits: { nofile: { soft: 1000, hard: 1000 } },
      extraHosts: { mail: "192.0.2.25" },
      replicas: 2,
      fixedAddress: false,
      updateStrategy: UpdateStrategy.STOP_FIRST,
      memoryMiB: 300,
      memoryLimitMiB: 1024,
      cpus: 0.5,
    });
    expect(spec("web").publishedPorts ?? []).toEqual([]);
  });

  it.each([
    ["command: a 'b c'", { args: ["a", "b c"] }],
    ["entrypoint: run\ncommand: [a]", { command: ["run", "a"] }],
    ["entrypoint: run", { command: ["run"] }],
    ["entrypoint: []\ncommand: a b", { command: ["a", "b"] }],
  ])("that runs %j", (keys, program) => {
    const { command, args } = declare(web(keys)).spec("web");

    expect({ command, args }).toEqual(program);
  });

  it.each([
    ["app:1", 128, 2048],
    ["mysql:8.4", 512, 2048],
    ["elasticsearch:8.1.0", 2048, 4096],
  ])("that reserves little for %s, and may grow", (image, memoryMiB, memoryLimitMiB) => {
    expect(inspect(`services: { web: { image: "${image}" } }`).services).toMatchObject([
      { memoryMiB: 32, memoryLimitMiB, estimate: { memoryMiB } },
    ]);
  });

  it("with the user's properties over the file's", () => {
    const { spec } = declare(
      web(
        "environment: { A: file, B: file }\nmem_limit: 100m\nprivileged: true\nentrypoint: run\ncommand: old",
      ),
      {},
      {
        services: {
          web: {
            environment: { B: "own" },
            args: ["new"],
            memoryMiB: 500,
            ignoreKeys: ["privileged"],
            routes: [{ port: 80 }],
          },
        },
      },
    );

    expect(spec("web")).toMatchObject({
      environment: { B: "own" },
      secrets: { A: expect.anything() },
      command: ["run", "new"],
      memoryLimitMiB: 500,
      ports: [80],
    });
  });

  it("with the image's user if the variables for another one are not set", () => {
    expect(declare(web("user: ${NO_UID}:${NO_GID}")).spec("web").user).toBeUndefined();
  });

  it("that other tasks can link to", () => {
    const { application } = declare(web("expose: [80]"));

    expect(application.task("web")).toBeInstanceOf(MesosTask);
    expect(application.task("web").link()).toEqual({ taskName: "blog-web", port: 80 });
    expect(() => application.job("web")).toThrow(
      `test/Blog: 'service' must name a job of the application, got "web"; there are none`,
    );
  });
});

describe("a healthcheck", () => {
  const timing = {
    intervalSec: 10,
    timeoutSec: 30,
    graceSec: 90,
    unhealthyAfter: 9,
  };

  it.each([
    ["test: [CMD, ping, a]", ["ping", "a"]],
    ["test: ping $$A", ["/bin/sh", "-c", "ping $A"]],
  ])("with %j restarts nothing, as under Compose", (keys, words) => {
    expect(
      declare(web(`healthcheck:\n  ${keys}`))
        .spec("web")
        .healthCheck?._spec(),
    ).toEqual({ kind: "exec", words, ...timing });
  });

  it("is that of the image if another service waits for it", () => {
    const { spec } = declare(
      web("depends_on: { db: { condition: service_healthy } }", "  db: { image: db }"),
    );

    expect([spec("db").healthCheck?._spec(), spec("web").healthCheck]).toEqual([
      { kind: "image", ...timing },
      undefined,
    ]);
  });

  it("gives way to the healthPath of a route", () => {
    const services = { web: { routes: [{ port: 80, healthPath: "/up" }] } };

    expect(declare(web("healthcheck: { test: ping }"), {}, { services }).spec("web").healthCheck).toEqual(
      HealthCheck.http(80, "/up"),
    );
  });
});

describe("the order", () => {
  const file = web(
    "depends_on: { prepare: { condition: service_completed_successfully }, cache: { condition: service_started } }\nlinks: [db:sql]",
    "  prepare: { image: app:1, depends_on: [db] }\n  db: { image: db, expose: [5432] }\n  cache: { image: cache }",
  );

  it("follows depends_on and links, and turns a service that must complete into a job", () => {
    const { stack, application, spec } = declare(file);
    const waits = (service: string): string[] =>
      allResources(stack)
        .find(({ id }) => new RegExp(`^Blog_${service}_(?:Resource_)?[0-9A-F]+$`).test(id))
        ?.block.depends_on.flatMap((one: string) => /Blog_([a-z]+(?:_Run)?)_/.exec(one)?.[1] ?? []);

    expect(application.job("prepare").jobName).toBe("blog-prepare");
    expect([waits("web").sort(), waits("prepare")]).toEqual([["cache", "db", "prepare_Run"], ["db"]]);
    expect([spec("web").links, spec("db").aliases]).toEqual([
      [{ taskName: "blog-db", port: 5432 }],
      ["db", "sql", "_replicas.blog-db"],
    ]);
  });

  it("does not wait for a service that is skipped", () => {
    const { spec } = declare(file, {}, { services: { db: { skip: true } } });

    expect([spec("db"), spec("web").startAfterTasks]).toEqual([undefined, ["blog-cache"]]);
  });
});

describe("build", () => {
  it("gives one image to services that build the same, or name its result", () => {
    const { spec } = declare(
      `services:
  web: { build: ., image: mine, pull_policy: build }
  same: { build: { context: . } }
  named: { image: mine }
  other: { build: { dockerfile_inline: FROM scratch, args: { A: b } } }`,
      { Dockerfile: "FROM scratch" },
    );

    expect(spec("web").image).toMatch(/\/blog-web:[0-9a-f]{16}$/);
    expect([spec("same").image, spec("named").image]).toEqual([spec("web").image, spec("web").image]);
    expect(spec("other").image).toContain("/blog-other:");
  });
});

describe("the properties of an application", () => {
  it.each([
    [{ services: { wbe: {} } }, `'services' must name services of the file, got "wbe"; there are web`],
    [{ services: { web: { replica: 2 } as object } }, `'services["web"].replica' is not a property`],
    [
      { services: { web: { mounts: { "/b": "files" } } as object } },
      `'services.web.mounts' must name paths that it mounts, got "/b"; there are /a`,
    ],
    [
      { services: { web: { mounts: { "/a": "yes" } } as object } },
      `'services.web.mounts' must have ComposeMount.VOLUME, .UPLOAD, .FILES or .NONE, got "yes"`,
    ],
    [{ applicationName: "My App" }, `'applicationName' must be at most 27 lower-case letters`],
    [{ files: [] }, `'files' must name a file, got []`],
  ])("%j are refused", (props, message) => {
    expect(() => declare(web("volumes: [/a]"), {}, props)).toThrow(`test/Blog: ${message}`);
  });

  it("must have a volume for data on a cluster whose agents are unknown", () => {
    const stack = testStack();
    const files = [writeProject({ "compose.yaml": web("volumes: [./data:/data]") })];

    expect(() => new ComposeApplication(stack, "MyBlog", { cluster: importedCluster(stack), files })).toThrow(
      /'volume' must be given for a cluster from fromAttributes.*add the volume "my-blog-data"/,
    );
  });
});

it("a service without a size may fill its Java heap", () => {
  const { spec } = declare(web("environment: { JAVA_OPTS: -Xms1g -Xmx4g }"));

  expect(spec("web")).toMatchObject({ memoryMiB: 32, memoryLimitMiB: 8192 });
});
