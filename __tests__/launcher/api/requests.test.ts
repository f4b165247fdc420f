import { oneRequest } from "../../../machines/launcher/api/one-request";
import { printDependents } from "../../../client/cluster/service-control";
import { print } from "../../../client/terminal/print";
import { answerRequests } from "../../support/fake-launcher";
import { definitionOf, jobRecord } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/terminal/print");

const TASK = "web-1-20260101000000";

let host: TestHost;
beforeEach(() => (host = new TestHost()));

it("a service is scaled to 1,000 replicas, and its dependents are named once", async () => {
  host.install(definitionOf(TASK));
  host.amend("web", { restarts: ["api", "worker"] });
  await host.request("scale", { numbers: { web: 1000 }, time: 1800000000 });
  const sizes: number[] = [];
  answerRequests(
    (request, params) => (sizes.push(JSON.stringify(params).length), host.on("m", request, params as never)),
  );

  await printDependents({ masters: ["m"] } as never, "web");

  expect((await host.request("status", {})).result).toHaveLength(1000);
  expect(jest.mocked(print).mock.calls.map(([line]) => line?.split(" ")[0])).toEqual(["api", "worker"]);
  expect(Math.max(...sizes)).toBeLessThan(100);
});

it("describe-task has the TCP ports, and the names of the variables that are no secrets", async () => {
  const ports = [
    { number: 443 },
    { number: 53, protocol: "udp" },
    { number: 80, protocol: "tcp" },
    { number: 80 },
  ];
  const variables = [
    { name: "A", value: "1" },
    { name: "KEY", type: "SECRET" },
  ];
  const command = { shell: false, environment: { variables } } as never;
  host.install(definitionOf(TASK, {}, { discovery: { ports: { ports } }, command }));

  expect((await host.request("describe-task", { task: TASK })).result).toEqual({
    tcpPorts: [80, 443],
    variables: ["A"],
  });
  expect(await host.failure("describe-task", { task: "../etc/master" })).toContain("DNS label");
});

it("health-checks has each service with a check over HTTP once, by its name in the cluster", async () => {
  const check = { health_check: { http: { port: 80, path: "/up" } } };
  for (const id of [TASK, "web-2-20260101000000"]) host.install(definitionOf(id, {}, check));
  host.install(definitionOf("a-1-20260101000000", {}, { ...check, discovery: { name: "api" } }));
  host.install(definitionOf("db-1-20260101000000", {}, { health_check: {} }));

  expect((await host.request("health-checks", {})).result).toEqual(
    ["api", "web"].map((service) => ({ service, port: 80, path: "/up" })),
  );
});

it("health-checks has the commands of checks only on request", async () => {
  const checkWith = (...words: string[]) => ({
    health_check: { command: { arguments: ["/checker", ...words] }, timeout_seconds: 7 },
  });
  host.install(definitionOf("db-1-20260101000000", {}, checkWith("check-task", "pg_isready", "-q")));
  host.install(definitionOf(TASK, {}, checkWith("check-port", "80")));

  expect((await host.request("health-checks", {})).result).toEqual([]);
  expect((await host.request("health-checks", { withCommands: true })).result).toEqual([
    { service: "db", words: ["pg_isready", "-q"], timeoutSec: 7 },
  ]);
});

describe("backup-jobs", () => {
  const commandOf = (folder: string, secret: object) => ({
    arguments: ["/bin/back-up-volume", folder, "volume-db", "nightly"],
    environment: { variables: [{ name: "RESTIC_PASSWORD", secret }] },
  });
  const VALUE = { type: "VALUE", value: { data: "aHVudGVyMg==" } };

  function install(name: string, text: string): void {
    host.files.put(`${host.paths.jobs}/${name}.job`, jobRecord("h1", 1));
    host.files.put(`${host.paths.jobs}/${name}.json`, text);
  }

  it("has the jobs of one volume, with the secrets that AWS keeps", async () => {
    install("a", JSON.stringify({ command: commandOf("/db", { type: "REFERENCE" }) }));
    install("b", JSON.stringify({ command: commandOf("/db-2", VALUE) }));
    host.processes.run = async () => ({
      code: 0,
      stdout: JSON.stringify({ command: commandOf("/db", VALUE) }),
      stderr: "",
    });

    expect((await host.request("backup-jobs", { folder: "/db" })).result).toMatchObject([
      commandOf("/db", VALUE),
    ]);
  });

  it("reports a damaged definition without quoting it", async () => {
    install("a", JSON.stringify({ command: commandOf("/db", VALUE) }).slice(0, -3));

    expect(await host.failure("backup-jobs", { folder: "/db" })).toMatch(/^[a-z ;-]+ damaged[a-z ;-]+$/);
  });
});

it("faults has the empty programs, and the agents that are behind", async () => {
  host.processes.run = async () => ({ code: 1, stdout: "/l/bin/status\n", stderr: "no images" });
  host.files.put(`${host.paths.run}/behind`, "10.0.1.7 mesos-network\n10.0.1.8 format\n");

  expect((await host.request("faults", {})).result).toEqual({
    damaged: ["/l/bin/status"],
    behind: [{ address: "10.0.1.7", unit: "mesos-network" }, { address: "10.0.1.8" }],
  });
});

it.each([
  ["is-leading", { code: 0, stdout: "true\n" }],
  ['check-scale numbers={"web":1}', { code: 0, stdout: expect.stringContaining('"obstacles":[]') }],
  ["start name=db", { code: 1, stdout: "", stderr: expect.stringContaining("no definition") }],
  ["start db", { code: 2, stderr: expect.stringContaining("usage") }],
])("bin/api %s sends one request", async (words, outcome) => {
  host.install(definitionOf(TASK));

  expect(await host.run("api", oneRequest, words.split(" "))).toMatchObject(outcome);
});
