/** Our own checks, overlaps and reservations must not harm the services of a Compose file. */
import { inputsIn } from "../support/step-inputs";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type ComposeServiceOptions, HealthCheck, MesosJob, MesosTask, UpdateStrategy } from "../../lib";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import type { CompleteTask, TaskSettings } from "../../lib/task/properties/task-rules";
import { testCluster, testStack } from "../support/stacks";
import { declare, type Declared, web } from "./application";

const { START_FIRST, STOP_FIRST } = UpdateStrategy;
const ROUTED = { routes: [{ port: 8000 }] };
const PUBLISHED = { publishedPorts: [{ port: 1883, cidrs: ["192.0.2.0/24"] }] };

const caseOf = (name: string): string => readFileSync(join(__dirname, "cases", name, "compose.yaml"), "utf8");

const specOf = (yaml: string, options: ComposeServiceOptions = {}): TaskSettings =>
  declare(yaml, {}, { services: { web: options } }).spec("web");

describe("a check", () => {
  it.each([
    ["of a route", ROUTED, undefined, true],
    ["of the published port of two replicas", { ...PUBLISHED, replicas: 2 }, undefined, true],
    ["that the user wrote", { ...ROUTED, healthCheck: HealthCheck.tcp(8000) }, 3, undefined],
    ["from a healthPath", { routes: [{ port: 8000, healthPath: "/" }] }, 3, undefined],
  ])("%s has the right number of failures before a kill", (_, options, failures, isImplied) => {
    const check = specOf(caseOf("slow-first-start"), options).healthCheck?._spec();

    expect([check?.consecutiveFailures, check?.isImplied]).toEqual([failures, isImplied]);
  });

  it("of a MesosTask's route kills nothing either", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { router: { cidrs: [] } });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "web:1", ...ROUTED });

    expect(TaskRegistry.of(cluster).specs[0]?.healthCheck?._spec()).toMatchObject({
      consecutiveFailures: undefined,
    });
  });

  it.each([
    ["", {}, "watch"],
    ["", ROUTED, "watch"],
    ["healthcheck: {disable: true}", {}, undefined],
    ["healthcheck: {test: [NONE]}", {}, undefined],
    ["healthcheck: {test: ok}", {}, undefined],
    ["", { healthCheck: HealthCheck.tcp(8000) }, undefined],
    ["", { routes: [{ port: 8000, healthPath: "/" }] }, undefined],
  ])("of the image judges updates unless the user has another, or none: %j, %j", (keys, options, value) => {
    expect(specOf(web(keys), options).container.healthCheck).toBe(value);
  });

  it("is not added for the published port of a single replica", () => {
    expect(specOf(web(""), PUBLISHED).healthCheck).toBeUndefined();
  });

  it.each([
    ["interval: 2s, retries: 5, start_period: 7s", 5, 17],
    ["interval: 30s", 9, 90],
    ["interval: 2s, retries: 1", undefined, 0],
  ])("with %s tolerates failures for as long as Docker does", (keys, retries, graceSec) => {
    const check = specOf(web(`healthcheck: {test: ok, ${keys}}`)).healthCheck?._spec();

    expect(check?.unhealthyAfter).toBe(retries);
    expect(check).toMatchObject({ graceSec, consecutiveFailures: undefined });
  });
});

it.each([
  ["", {}, STOP_FIRST],
  ["", PUBLISHED, STOP_FIRST],
  ["", ROUTED, START_FIRST],
  ["volumes: [/data]", ROUTED, STOP_FIRST],
  ["deploy: {update_config: {order: stop-first}}", ROUTED, STOP_FIRST],
  ["deploy: {update_config: {order: start-first}}", {}, START_FIRST],
  ["", { updateStrategy: START_FIRST }, START_FIRST],
])("versions overlap only for a route, or on request: %j, %j", (keys, options, strategy) => {
  expect(specOf(web(keys), options).updateStrategy).toBe(strategy);
});

it.each([
  [caseOf("reserves-too-much").replace("web:", "front:").replace("app:", "web:"), {}, [0.01, 32, 2048]],
  [web("command: java -Xmx6g"), {}, [0.01, 32, 12288]],
  [web("mem_limit: 1g"), {}, [0.01, 32, 1024]],
  [web("deploy: {resources: {reservations: {cpus: '0.5', memory: 300m}}}"), {}, [0.5, 300, 2048]],
  [web(""), { cpus: 1, memoryMiB: 200 }, [1, 200, 2048]],
])("only a declared reservation takes room (%#)", (yaml, options, size) => {
  const { cpus, memoryMiB, memoryLimitMiB } = specOf(yaml, options);

  expect([cpus, memoryMiB, memoryLimitMiB]).toEqual(size);
});

it.each([
  ["", "if-served"],
  ["ports: ['127.0.0.1:53:53/udp']", "unlimited"],
  ["expose: [80]", "unlimited"],
  ["healthcheck: {test: ok}", "unlimited"],
  ["restart: on-failure", "unlimited"],
  ["restart: always", "unlimited"],
  ['restart: "no"', "0"],
  ["restart: on-failure:2", "2"],
  ["restart: on-failure:0", "unlimited"],
  ["restart: always\ndeploy: {restart_policy: {condition: on-failure, max_attempts: 4}}", "4"],
])("%j allows %s restarts after failures", (keys, limit) => {
  expect(`${specOf(web(keys)).restart}`).toBe(limit);
});

it.each([ROUTED, PUBLISHED])("a service without a policy and with %j always restarts", (options) => {
  expect(specOf(web(""), options).restart).toBe("unlimited");
});

describe("depends_on", () => {
  const YAML = caseOf("started-is-not-healthy");
  const declared = (yaml: string): Declared => declare(yaml);
  /** For db, and then for init. */
  const startIsEnough = ({ stack }: Declared) =>
    inputsIn(stack, "install-service").map(({ application }) => application?.started.join());

  it.each([
    ["depends_on: [db]", "blog-db"],
    ["links: ['db:sql']", "blog-db"],
    ["depends_on: {db: {condition: service_healthy}}", ""],
  ])("as %j waits only for the start of %j", (keys, names) => {
    expect(startIsEnough(declared(YAML.replace("depends_on: [db]", keys)))).toEqual([names, names]);
  });

  it("lets no job outside the application start too early", () => {
    const blog = declared(YAML);
    const { cluster } = blog.spec("db") as CompleteTask;
    new MesosJob(blog.stack, "Load", {
      cluster,
      jobName: "load",
      image: "load:1",
      startAfterTasks: ["blog-db"],
    });

    expect(startIsEnough(blog)).toEqual(["", "blog-db"]);
  });
});
