import { HealthCheck, UpdateStrategy } from "../../lib";
import type { TaskSettings } from "../../lib/task/properties/task-rules";
import { taskInfo } from "../support/task-info";
import { testTask } from "../support/task-spec";

const SPEC = testTask({ image: "nginx:1.27", cpus: 0.5, memoryMiB: 64, seccomp: false });

const UPDATE = { key: "cdktf-mesos:update", value: "START_FIRST" };

describe("taskInfo", () => {
  it("is a container on the overlay, found by its name", () => {
    const spec = { ...SPEC, environment: { B: "2", A: "1" }, ports: [80, 8080] };

    expect(taskInfo(spec, "web")).toEqual({
      name: "web",
      task_id: { value: "web" },
      agent_id: { value: "" },
      resources: [
        { name: "cpus", type: "SCALAR", scalar: { value: 0.5 } },
        { name: "mem", type: "SCALAR", scalar: { value: 64 } },
        { name: "format-7", type: "SCALAR", scalar: { value: 0.001 } },
      ],
      kill_policy: { grace_period: { nanoseconds: 10e9 } },
      command: {
        shell: false,
        user: "root",
        environment: {
          variables: [
            { name: "A", value: "1" },
            { name: "B", value: "2" },
          ],
        },
      },
      container: {
        type: "MESOS",
        hostname: "web",
        mesos: { image: { type: "DOCKER", cached: true, docker: { name: "nginx:1.27" } } },
        network_infos: [{ name: "weave" }],
      },
      container_spec: {},
      labels: { labels: [UPDATE] },
      discovery: {
        visibility: "CLUSTER",
        name: "web",
        ports: {
          ports: [
            { number: 80, protocol: "tcp" },
            { number: 8080, protocol: "tcp" },
          ],
        },
      },
    });
  });

  it("has a health check and a grace period if they are given", () => {
    const info = taskInfo({ ...SPEC, healthCheck: HealthCheck.tcp(80), killGraceSec: 15 }, "web");

    expect(info.health_check).toMatchObject({ type: "TCP", tcp: { port: 80 } });
    expect(info.kill_policy).toEqual({ grace_period: { nanoseconds: 15_000_000_000 } });
  });

  test.each<[string, Partial<TaskSettings>, object]>([
    ["a shell's command line", { shellCommand: "exec sh" }, { shell: true, value: "exec sh" }],
    [
      "a program, which is also its own first argument",
      { command: ["/app", "-port=80"] },
      { shell: false, value: "/app", arguments: ["/app", "-port=80"] },
    ],
    [
      "arguments, which are appended to the image's entrypoint",
      { args: ["-v", ""] },
      { shell: false, arguments: ["-v", ""] },
    ],
    ["no arguments at all, unlike the image's own", { args: [] }, { shell: false, arguments: [] }],
  ])("starts %s", (_, given, expected) => {
    expect(taskInfo({ ...SPEC, ...given }, "web").command).toEqual({
      ...expected,
      user: "root",
      environment: {
        variables: [],
      },
    });
  });

  it("keeps the container's settings apart from the variables, and has none on a plain Mesos", () => {
    const spec = { ...SPEC, user: "app:web", environment: { CDKTF_MESOS_USER: "root" } };

    expect(taskInfo(spec, "web")).toMatchObject({
      container_spec: { user: "app:web" },
      command: { environment: { variables: [{ name: "CDKTF_MESOS_USER", value: "root" }] } },
    });
    expect(taskInfo({ ...spec, isPlainMesos: true }, "web").container_spec).toBeUndefined();
  });

  it("is on its agent's network when it takes ports of the agent, and asks for them", () => {
    const info = taskInfo({ ...SPEC, ports: [8080], hostPorts: [80, 443] }, "web-2");

    expect(info.resources.slice(2, -1)).toEqual([
      {
        name: "ports",
        type: "RANGES",
        ranges: {
          range: [
            { begin: 80, end: 80 },
            { begin: 443, end: 443 },
          ],
        },
      },
    ]);
    expect(JSON.parse(JSON.stringify(info.container))).toEqual({
      type: "MESOS",
      mesos: { image: { type: "DOCKER", cached: true, docker: { name: "nginx:1.27" } } },
    });
    expect(info.discovery).toMatchObject({
      ports: { ports: [{ number: 8080 }, { number: 80 }, { number: 443 }] },
    });
  });

  it("needs a resource that no two replicas can have on one agent, unless they differ in more than their ids", () => {
    const needed = (spec: Partial<TaskSettings>, copy: string) =>
      taskInfo({ ...SPEC, spread: true, ...spec }, copy).resources.at(-1);
    const web = needed({}, "web-1");

    expect(web).toMatchObject({ name: "spread", type: "RANGES" });
    expect(needed({}, "web-2")).toEqual(web);
    expect(needed({ cpus: 0.3 }, "web-1")).not.toEqual(web);
    expect(taskInfo(SPEC, "web-1").resources).toHaveLength(3);
  });

  it("has its labels", () => {
    expect(taskInfo({ ...SPEC, labels: { team: "shop", tier: "" } }, "web").labels).toEqual({
      labels: [{ key: "team", value: "shop" }, { key: "tier", value: "" }, UPDATE],
    });
  });

  it("includes its update strategy", () => {
    const info = taskInfo({ ...SPEC, updateStrategy: UpdateStrategy.STOP_FIRST }, "web-1");

    expect(info.labels).toEqual({ labels: [{ key: "cdktf-mesos:update", value: "STOP_FIRST" }] });
  });

  it("is found by the task's name, whatever the id of the replica", () => {
    expect(taskInfo(SPEC, "web-2")).toMatchObject({
      name: "web",
      task_id: { value: "web-2" },
      container: { hostname: "web" },
      discovery: { name: "web" },
    });
  });
});
