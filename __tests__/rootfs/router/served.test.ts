import { spawnSync } from "node:child_process";
import { shipped } from "../sandbox";

/** A task with routes. Its number is the end of its address and of its framework's id; later ones started later. */
interface Routed {
  readonly copy: string;
  readonly healthy?: boolean | "unknown" | "unchecked";
  readonly state?: string;
  readonly agent?: "silent" | "drained";
}

const AGENTS = [
  { id: "up", active: true },
  { id: "silent", active: false },
  { id: "drained", active: false, deactivated: true },
];

function framework({ copy, healthy = true, state = "TASK_RUNNING", agent }: Routed, index: number): object {
  const status = {
    ...{ state, timestamp: 1_000.5 + index, healthy: typeof healthy === "boolean" ? healthy : undefined },
    container_status: { network_infos: [{ ip_addresses: [{ ip_address: `10.32.0.${index + 1}` }] }] },
  };
  const task = {
    ...{ id: `${copy}-20260101000000`, state, slave_id: agent ?? "up" },
    statuses: state === "TASK_STAGING" ? [] : [status],
    labels: copy.startsWith("db") ? [] : [{ key: "cdktf-mesos:routes", value: "5 80,81" }],
    health_check: healthy === "unchecked" ? undefined : { type: "TCP" },
  };
  return { id: `F-${index + 1}`, connected: true, tasks: [task] };
}

function run(program: string, args: string[], input: string): string {
  const { stdout, stderr } = spawnSync(program, args, { input, encoding: "utf8" });
  expect(stderr).toBe("");
  return stdout;
}

function view(tasks: Routed[]): string {
  const state = { leader: "master@10.0.0.4:5050", slaves: AGENTS, frameworks: tasks.map(framework) };
  const values = ["--arg", "before", "", "--argjson", "now", "2000"];
  return run("jq", ["-r", ...values, "-f", shipped("mesos/launcher/lib/view.jq")], JSON.stringify(state));
}

function served(tasks: Routed[], { leaving = "", earlier = "" } = {}): string[] {
  const args = ["-v", `leaving= ${leaving} `, "-f", shipped("mesos/launcher/lib/served.awk")];
  const lines = view(tasks).replace(/^.*\n/, "");
  return run("awk", args, lines + earlier)
    .split("\n")
    .filter(Boolean)
    .sort();
}

const line = (copy: string, number: number) => `${copy.replace(/-\d+$/, "")} 10.32.0.${number} 80,81 ${copy}`;
const [one, two] = [{ copy: "web-1" }, { copy: "web-2" }];

describe("the copies that get requests", () => {
  it.each<[string, Routed[], string[], string?]>([
    [
      "all healthy ones with routes",
      [one, { ...two, healthy: "unchecked" }, { copy: "db-1" }, { copy: "web-2-10" }],
      [line("web-1", 1), line("web-2", 2), line("web-2-10", 4)],
    ],
    ["a healthy successor instead of the old task", [one, one], [line("web-1", 2)]],
    [
      "the old task while its successors start or fail",
      [one, { ...one, state: "TASK_STAGING" }, { ...one, healthy: "unknown" }, { ...one, healthy: false }],
      [line("web-1", 1)],
    ],
    ["none that is leaving", [one, two], [line("web-2", 2)], "F-1 F-22"],
    ["the old task if its successor is leaving", [one, one], [line("web-1", 1)], "F-2"],
    [
      "none in doubt beside a healthy one, even on a drained agent",
      [
        { ...one, healthy: false },
        { ...two, agent: "silent" },
        { copy: "web-3", agent: "drained" },
      ],
      [line("web-3", 3)],
    ],
    [
      "those in doubt if their service has no others",
      [{ ...one, healthy: false }, { ...two, agent: "silent" }, { copy: "api-1" }],
      [line("api-1", 3), line("web-1", 1), line("web-2", 2)],
    ],
    [
      "none that starts or ends, but the service stays known",
      [
        { ...one, healthy: "unknown" },
        { ...two, state: "TASK_KILLING" },
        { copy: "api-1", state: "TASK_FAILED" },
      ],
      ["web"],
    ],
  ])("are %s", (_, tasks, expected, leaving = undefined) => {
    expect(served(tasks, { leaving })).toEqual(expected);
  });

  it("include the earlier ones of which a new leader knows nothing yet", () => {
    const earlier = [line("web-1", 7), line("web-2", 8), line("api-1", 9), ""].join("\n");

    expect(served([one], { earlier })).toEqual([line("api-1", 9), line("web-1", 1), line("web-2", 8)]);
  });

  it("add nothing to the view of a cluster without routes", () => {
    expect(view([{ copy: "db-1" }])).not.toMatch(/^(?:routed|size)/m);
  });
});
