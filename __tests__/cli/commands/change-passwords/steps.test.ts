import { aws, roleNote } from "../../../../client/cluster/aws-cli";
import { becomesHealthy } from "../../../../client/cluster/service-control";
import { onEach } from "../../../../client/cluster/ssh/run";
import {
  type ChangeOptions,
  changePasswords,
} from "../../../../cli/commands/change-passwords/change-passwords";
import * as pause from "../../../../cli/commands/change-passwords/pause";
import { saveNewSecret } from "../../../../cli/commands/change-passwords/secrets-file";
import { confirm } from "../../../../cli/deploy/apply";
import { inSteps, type Steps } from "../../../../cli/deploy/steps";
import { warn } from "../../../../client/terminal/print";

jest.mock("../../../../client/cluster/aws-cli");
jest.mock("../../../../client/cluster/service-control");
jest.mock("../../../../client/cluster/ssh/run");
jest.mock("../../../../cli/commands/change-passwords/pause");
jest.mock("../../../../cli/commands/change-passwords/secrets-file");
jest.mock("../../../../cli/deploy/apply", () => ({ confirm: jest.fn() }));
jest.mock("../../../../cli/deploy/steps", () => ({ inSteps: jest.fn() }));
jest.mock("../../../../client/terminal/print");

const MASTERS = ["m1", "m2", "m3"];
const at = (path: string) => ({ "//": { metadata: { path: `s/C/${path}` } } });
const template = {
  variable: { mesos_cluster_secrets: {} },
  resource: {
    terraform_data: { record: at("Join/KeyLayout") },
    null_resource: Object.fromEntries(MASTERS.map((host) => [host, at(`Join/${host}`)])),
    aws_autoscaling_group: { group: at("Burst/Group") },
  },
};
const STATE = [
  ...MASTERS.map((host) => ({
    address: `null_resource.${host}`,
    values: { triggers: { instance_id: host } },
  })),
  {
    address: "aws_autoscaling_group.group",
    values: { name: "burst", arn: "arn:aws:autoscaling:eu-west-1:1" },
  },
];

/**
 * Returns the steps in their order, and the error. `failing` is a step or a host, and `others` are more changes in the plan.
 * Only the master `lacking` knows of a replica that is down.
 */
async function play(
  options: ChangeOptions,
  { failing = "", planned = "new", others = [] as object[], lacking = "" } = {},
) {
  const done: string[] = [];
  const note = <T>(name: string, result?: T) => {
    done.push(name);
    if (name === failing) throw new Error("failed");
    return result as T;
  };
  const step = (name: string) => async () => note<undefined>(name);
  const record = {
    address: "terraform_data.record",
    change: { actions: ["no-op"], after: { triggers_replace: planned } },
  };
  const steps = {
    cluster: { name: "demo", masters: MASTERS, agents: [], instanceIds: new Map() },
    home: { template },
    path: "s/C",
    signal: new AbortController().signal,
    state: () => STATE,
    ask: step("ask-again"),
    apply: step("apply"),
    plan: (_targets: string[], replaced: string[]) =>
      note(`plan:${replaced.join().replace(/\w+\./g, "")}`, {
        plan: { resource_changes: [record, ...others] },
      }),
  };
  jest.mocked(inSteps).mockImplementation((_name, _options, work) => work(steps as unknown as Steps));
  jest
    .mocked(onEach)
    .mockImplementation(async (_cluster, hosts) =>
      hosts.map((host) => ({ host, status: host === failing ? 255 : 0, stdout: "", stderr: "timed out" })),
    );
  jest.mocked(confirm).mockImplementation(step("ask"));
  jest.mocked(saveNewSecret).mockImplementation(() => note("save", "new"));
  jest.mocked(pause.askWorkloads).mockResolvedValue({ services: ["web"], jobs: [] });
  jest.mocked(pause.stopWorkloads).mockImplementation(step("stop"));
  jest.mocked(pause.stopMesos).mockImplementation(async ({ masters }) => note(`mesos:${masters.join()}`));
  jest.mocked(pause.startWorkloads).mockImplementation(step("start"));
  jest.mocked(roleNote).mockReturnValue([]);
  jest.mocked(aws).mockImplementation(({ region }) => note(`refresh:${region}`));
  jest.mocked(becomesHealthy).mockImplementation(async ({ masters }) => note("wait", masters[0] !== lacking));
  const down = {
    task: "web-2",
    service: "web",
    image: null,
    unit: "active",
    restarts: 0,
    state: "",
    mesos: [],
  };
  jest
    .mocked(pause.installedReplicas)
    .mockImplementation(async ({ masters }) => [
      { ...down, unit: masters[0] === lacking ? "active" : "inactive" },
    ]);
  await changePasswords(options).catch(({ message }: Error) => done.push(`error: ${message}`));
  return done.join(" ");
}

describe("change-passwords", () => {
  afterEach(() => (process.exitCode = undefined));

  it("asks, saves the secret and plans before it stops anything", async () => {
    expect(await play({})).toBe(
      "ask save plan:m1,m2,m3,record stop mesos:m1,m2,m3 apply refresh:eu-west-1 start wait",
    );
    expect(await play({}, { failing: "ask" })).toBe("ask error: failed");
  });

  it("waits for a replica that the first master does not know, and reports it", async () => {
    expect(await play({}, { lacking: "m3" })).toMatch(/ start wait wait$/);
    expect(warn).toHaveBeenLastCalledWith(expect.stringContaining("not healthy: web;"));
  });

  it("leaves the file and the record alone with --keep-secret", async () => {
    expect(await play({ keepSecret: true })).toMatch(/^ask plan:m1,m2,m3 stop /);
  });

  it("refuses a machine that is down, unless it is skipped and most masters are left", async () => {
    expect(await play({}, { failing: "m2" })).toMatch(
      /^error: nothing was changed.*\n {2}master-2: timed out$/,
    );
    expect(await play({ skip: ["master-2"] }, { failing: "m2" })).toContain(
      "plan:m1,m3,record stop mesos:m1,m3 apply",
    );
    expect(await play({ skip: ["m1", "m2"] })).toBe(
      "error: --skip must leave most of the masters, got 1 of 3",
    );
  });

  it("stops nothing if another variable would keep the old secret", async () => {
    expect(await play({}, { planned: "old" })).toContain("record error: another file of variables");
  });

  it("asks again for other changes, and removes no machine", async () => {
    const machine = (action: string) => ({
      others: [{ address: "aws_instance.A", change: { actions: [action] } }],
    });

    expect(await play({}, machine("update"))).toContain("record ask-again stop");
    expect(await play({}, machine("delete"))).toContain("record error: the program also removes");
  });

  it("starts the services and exits with 1 if AWS does not replace the agents of a group", async () => {
    expect(await play({}, { failing: "refresh:eu-west-1" })).toMatch(/ start$/);
    expect(process.exitCode).toBe(1);
  });
});
