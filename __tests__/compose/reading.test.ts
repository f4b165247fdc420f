import { join } from "node:path";
import { ComposeApplication } from "../../lib";
import { readApplication } from "../../lib/compose/application-files";
import { findingLines, Findings } from "../../lib/compose/reading/findings";
import type { Project } from "../../lib/compose/reading/model";
import { type Environment, shellVariables } from "../../lib/compose/reading/shell";
import { plain } from "../../lib/compose/reading/tree";
import { testCluster, testStack } from "../support/stacks";
import { inspect, web } from "./application";
import { type Files, writeProject } from "./projects";

const NPX = {
  npm_execpath: "/npm",
  npm_node_execpath: "/bin/node",
  NODE: "/bin/node",
  COLOR: "0",
  EDITOR: "vi",
};

function read(files: Files, { shell = {} as Environment, path = "." } = {}) {
  const [folder, findings] = [writeProject(files), new Findings()];
  const project = readApplication({ files: [join(folder, path)] }, findings, shell);
  const { services = {} } = (plain(project?.tree) ?? {}) as Project;
  return { services, messages: findingLines(findings.all, folder).join("\n") };
}

describe("COMPOSE_FILE", () => {
  const files = {
    ".env": "COMPOSE_FILE=compose.yaml:production.yaml",
    "compose.yaml": web("volumes: [./data:/data]"),
    "production.yaml": "services: { worker: { image: b }, web: { volumes: [/srv/data:/data] } }",
  };

  it("names the files of a folder", () => {
    expect(read(files)).toMatchObject({ services: { worker: { image: "b" } }, messages: "" });
  });

  it("is ignored with a warning if a file is named", () => {
    const { services, messages } = read(files, { path: "compose.yaml" });

    expect(Object.keys(services)).toEqual(["web"]);
    expect(messages).toContain("name the folder instead");
  });

  it("needs no compose.yaml", () => {
    const folder = writeProject({ ".env": "COMPOSE_FILE=docker/a.yml", "docker/a.yml": web("") });

    expect(inspect("", {}, { files: [folder] }).services).toMatchObject([{ name: "web" }]);
  });

  it("is refused without being quoted if a file is missing", () => {
    const { refused } = inspect(web(""), { ".env": "COMPOSE_FILE=compose.yaml;canary.yaml" }).findings;

    expect(refused).toEqual([expect.stringMatching(/entry 1 is none.*COMPOSE_PATH_SEPARATOR/)]);
    expect(refused[0]).not.toContain("canary");
  });
});

describe("the variables of npm and cdktf", () => {
  const files = { "compose.yaml": web("command: ${NODE:-22} ${COLOR:-red}"), ".env": "COLOR=blue" };
  const cdktf = { CDKTF_OUTDIR: "out", NODE_ENV: "production", NODE_OPTIONS: "--max-old-space-size=4096" };

  it("hide neither a default nor .env", () => {
    const { services, messages } = read(files, { shell: NPX });

    expect(services.web?.command).toEqual(["22", "blue"]);
    expect(messages).toMatch(/^compose.yaml: npm sets the variable NODE .*$/);
  });

  it.each<[string, string | undefined, Environment]>([
    ["EDITOR", undefined, NPX],
    ["EDITOR", "nano", { ...NPX, EDITOR: "nano" }],
    ["EDITOR", "vi", { EDITOR: "vi" }],
    ["NODE", "20", { ...NPX, NODE: "20" }],
    ["PATH", "/bin", { ...NPX, PATH: "/a/node_modules/.bin:/npm/node-gyp-bin:/bin" }],
    ["NODE_ENV", undefined, cdktf],
    ["NODE_ENV", "production", { ...cdktf, SYNTH_BY_CDKTF_MESOS: "true" }],
    ["NODE_OPTIONS", undefined, cdktf],
    ["TMPDIR", undefined, { SIMULATED_AWS_ACCOUNT: "true", TMPDIR: "/rehearsal" }],
  ])("leave %s as %s", (name, value, environment) => {
    expect(shellVariables(environment)(name)).toBe(value);
  });
});

it("the project's name is that of Compose, but moves no data that is named by it", () => {
  const yaml = `name: \${SITE:-shop}
services: { web: { image: $COMPOSE_PROJECT_NAME, volumes: [data:/a, /srv/$COMPOSE_PROJECT_NAME:/b] } }
volumes: { data: { name: $COMPOSE_PROJECT_NAME-data } }`;
  const data = [{ folder: "volumes/blog-data" }, { folder: "host/srv/blog" }];

  const { services, findings } = inspect(yaml);

  expect(services).toMatchObject([{ image: "shop", data }]);
  expect(findings.warning).toContainEqual(expect.stringMatching(/volumes.data: .*no data moves/));
});

it("a secret of an included file takes its value from that file's .env", () => {
  const { findings, services } = inspect("include: [db/compose.yaml]", {
    "db/compose.yaml": web("secrets: [key]", "secrets: { key: { environment: INNER_KEY } }"),
    "db/.env": "INNER_KEY=canary",
  });

  expect([findings.refused, services[0]?.secrets]).toEqual([[], ["/run/secrets/key"]]);
});

describe("Latin-1", () => {
  const files = { ".env": Buffer.from("# für\nTAG=1 # größer\nWORD=canaryü\n", "latin1") };

  it("does no harm in comments and unused variables", () => {
    expect(read({ ...files, "compose.yaml": web("user: $TAG") })).toMatchObject({
      services: { web: { user: "1" } },
      messages: "",
    });
  });

  it.each([
    web("environment: [WORD]"),
    web("env_file: .env"),
    web("command: login $WORD"),
    web("secrets: [key]", "secrets: { key: { environment: WORD } }"),
  ])("is refused in a value that is used (%#)", (yaml) => {
    const { refused } = inspect(yaml, files).findings;

    expect(refused).toEqual([expect.stringContaining("from .env, so save it in UTF-8")]);
    expect(refused[0]).not.toContain("canary");
  });
});

describe("a number without quotes", () => {
  it("keeps all its digits", () => {
    const address = `0x${"1".repeat(40)}`;
    const files = { "compose.yaml": web(`environment: { A: ${address} }`) };

    expect(read(files)).toMatchObject({ services: { web: { environment: { A: address } } }, messages: "" });
  });

  it.each(["3.10", "007", "+4917012345", "12345e67", "0x00dead"])("gets a warning if it is %s", (value) => {
    const { messages } = read({ "compose.yaml": web(`environment: { A: ${value}, B: 80 }\ncpus: 0.50`) });

    expect(messages).toMatch(/^compose.yaml:4: web: environment.A: .*put it in quotes$/);
  });
});

describe("a heap or cache", () => {
  it.each([
    ["command: [java, -Xmx6g, -jar, a.jar]", 6144, 12288],
    [`entrypoint: sh -c 'A="-Xms1g -Xmx3145728k"; exec java $$A'`, 3072, 6144],
    ["command: java -XX:MaxHeapSize=3G\nmem_reservation: 256m", 256, 6144],
    ["command: redis-server --maxmemory 3gb --maxmemory-samples 5", 3072, 6144],
    ["command: postgres -c shared_buffers=3GB -c effective_cache_size=9GB", 3072, 6144],
    ["command: --innodb-buffer-pool-size=3G --max_heap_table_size=9G", 3072, 6144],
    ["command: mongod --wiredTigerCacheSizeGB 1.5", 1536, 3072],
    ["command: memcached -m 3072", 3072, 6144],
    [
      "environment: [NEO4J_server_memory_heap_max__size=2G, NEO4J_server_memory_pagecache_size=1G]",
      3072,
      6144,
    ],
    ["environment: [NODE_OPTIONS=--max-old-space-size=3072]", 128, 6144],
    ["command: curl -m 3072\nenvironment: [CHEAP=9g, MEMORY=9g]", 128, 2048],
  ])("fits with %j", (keys, memoryMiB, memoryLimitMiB) => {
    expect(inspect(web(keys)).services).toMatchObject([{ estimate: { memoryMiB }, memoryLimitMiB }]);
  });

  it("gets a warning if the file's limit is too small for it", () => {
    expect(inspect(web("command: java -Xmx6g\nmem_limit: 1g")).findings.warning).toEqual([
      expect.stringContaining("raise the limit"),
    ]);
  });
});

it("endpoint_mode: vip gets a warning only on a cluster without fixed addresses", () => {
  const yaml = web("deploy: { endpoint_mode: vip }");

  const stack = testStack();
  const cluster = testCluster(stack, { fixedAddresses: false });
  const { node } = new ComposeApplication(stack, "Blog", {
    cluster,
    files: [writeProject({ "compose.yaml": yaml })],
  });

  expect(JSON.stringify(node.metadata)).toContain("fixedAddresses");
  expect(inspect(yaml).findings.warning).toEqual([]);
});

it("a large image may grow beyond the usual limit", () => {
  expect(inspect("services: { git: { image: sameersbn/gitlab:19 } }").services).toMatchObject([
    { memoryLimitMiB: 8192 },
  ]);
});

it("a URL of a port that Docker would publish gets a warning, until a property replaces it", () => {
  const yaml = web("ports: [8080:80]\nenvironment: [SITE=http://localhost:8080/, SELF=http://localhost]");
  const services = { web: { environment: { SITE: "https://example.com" } } };

  expect(inspect(yaml).findings.warning).toEqual([expect.stringContaining("environment.SITE: points to")]);
  expect(inspect(yaml, {}, { services }).findings.warning).toEqual([]);
});

it("a no-break space from a web page is named", () => {
  expect(inspect(web("user:\u00a0a\nhostname: b")).findings.refused).toEqual([
    expect.stringContaining("line 4 has a no-break space"),
  ]);
});
