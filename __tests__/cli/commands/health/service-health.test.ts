import { healthAddresses, healthLines, healthOf } from "../../../../cli/commands/health/index";

const url = (service: string) => `http://${service}.mesos-executeinstance.weave.local:80/health`;

describe("healthAddresses", () => {
  it("are the names of the services in the cluster, in their order", () => {
    expect(
      healthAddresses([
        { service: "user", port: 80, path: "/health" },
        { service: "front-end", port: 8079 },
      ]),
    ).toEqual([
      { service: "front-end", url: "http://front-end.mesos-executeinstance.weave.local:8079/" },
      { service: "user", url: url("user") },
    ]);
  });
});

describe("healthOf", () => {
  const of = (...fields: string[]) =>
    healthOf([{ service: "carts", url: url("carts") }], `${[url("carts"), ...fields].join("\t")}\n`)[0]
      ?.trouble;
  const parts = (...statuses: string[]) =>
    JSON.stringify({ health: statuses.map((status, index) => ({ service: `part-${index}`, status })) });

  it.each([
    ["a page", ["200", "", "<html></html>"], ""],
    ["JSON of another kind", ["200", "", '{"status":"UP"}'], ""],
    ["all parts that are OK", ["200", "", parts("OK", "OK")], ""],
    ["a part that is not", ["200", "", parts("OK", "err")], "part-1 is err"],
    ["two", ["200", "", parts("err", "OK", "down")], "part-0 is err, part-2 is down"],
    ["an error", ["503", "", "{}"], "answered 503"],
    ["no answer", ["000", "Could not resolve host: x", ""], "no answer: Could not resolve host: x"],
    ["no answer, and no reason", ["000", "", ""], "no answer: unknown cause"],
  ])("reads %s %j as %j", (_what, fields, trouble) => {
    expect(of(...fields)).toBe(trouble);
  });

  it("counts a service without an answer as unhealthy", () => {
    expect(healthOf([{ service: "user", url: url("user") }], "")).toEqual([
      { service: "user", trouble: "no answer: unknown cause" },
    ]);
  });
});

describe("healthLines", () => {
  it("fit 80 columns, however long the reason is", () => {
    const trouble =
      "no answer: Failed to connect to queue-master.mesos-executeinstance.weave.local port 80 after 3 ms";

    expect(
      healthLines([
        { service: "carts", trouble: "" },
        { service: "queue-master", trouble },
        { service: "user", trouble: "x".repeat(99) },
      ]),
    ).toEqual([
      "service       health     because",
      "carts         healthy",
      "queue-master  unhealthy  no answer: Failed to connect to",
      "                         queue-master.mesos-executeinstance.weave.local port 80",
      "                         after 3 ms",
      `user          unhealthy  ${"x".repeat(99)}`,
      "",
      "1 of 3 services are healthy",
    ]);
  });
});
