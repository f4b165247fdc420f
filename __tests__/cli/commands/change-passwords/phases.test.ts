import { aws, roleNote } from "../../../../client/cluster/aws-cli";
import { becomesHealthy } from "../../../../client/cluster/service-control";
import { onEach } from "../../../../client/cluster/ssh/run";
import {
  type ChangeOptions,
  changePasswords,
} from "../../../../cli/commands/change-passwords/change-passwords";
import * as workloads from "../../../../cli/commands/change-passwords/workloads";
import { saveNewSecret } from "../../../../cli/commands/change-passwords/secrets-file";
import { confirm } from "../../../../cli/deploy/apply";
import { deployInPhases, type PhasedDeployer } from "../../../../cli/deploy/phased-deployer";
import { warn } from "../../../../client/terminal/print";
import { answerRequests } from "../../../support/fake-launcher";
import { rule } from "../safety-rules";

jest.mock("../../../../client/cluster/aws-cli");
jest.mock("../../../../client/cluster/launcher/sessions");
jest.mock("../../../../client/cluster/service-control");
jest.mock("../../../../client/cluster/ssh/run");
jest.mock("../../../../cli/commands/change-passwords/workloads");
jest.mock("../../../../cli/commands/change-passwords/secrets-file");
jest.mock("../../../../cli/deploy/apply", () => ({ confirm: jest.fn() }));
jest.mock("../../../../cli/deploy/phased-deployer", () => ({ deployInPhases: jest.fn() }));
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

const UNCHANGED = { services: "running", stoppedMasters: [] as readonly string[], replaced: [] as string[] };
const CHANGED = { services: "healthy", stoppedMasters: MASTERS, replaced: [...MASTERS, "record"], error: "" };
const refused = (error: RegExp) => ({ ...UNCHANGED, error: expect.stringMatching(error) });

/**
 * Returns the state of the cluster, and the error. `failing` is "ask", "aws" or a host, and `others` are more changes in the plan.
 * Only the master `lacking` knows of a replica that is down.
 */
async function play(
  options: ChangeOptions,
  { failing = "", planned = "new", others = [] as object[], lacking = "" } = {},
) {
  const now = { ...UNCHANGED, secret: "old", questions: 0, refreshedIn: "", error: "" };
  let toReplace: string[] = [];
  const ask = async () => {
    rule("no service is down while the user is asked", now.services === "running");
    if (failing === "ask") throw new Error("declined");
    now.questions++;
  };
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
    approve: ask,
    plan: (_targets: string[], replaced: string[]) => {
      rule("the secret is saved before a plan depends on it", now.secret === "new" || !!options.keepSecret);
      toReplace = replaced.map((address) => address.replace(/\w+\./, "")).sort();
      return { plan: { resource_changes: [record, ...others] } };
    },
    apply: async () => {
      rule(
        "passwords change only while all is stopped",
        now.services === "stopped" && now.stoppedMasters.length > 0,
      );
      now.replaced = toReplace;
    },
  };
  jest
    .mocked(deployInPhases)
    .mockImplementation((_name, _options, work) => work(steps as unknown as PhasedDeployer));
  jest
    .mocked(onEach)
    .mockImplementation(async (_cluster, hosts) =>
      hosts.map((host) => ({ host, status: host === failing ? 255 : 0, stdout: "", stderr: "timed out" })),
    );
  answerRequests(() => undefined);
  jest.mocked(confirm).mockImplementation(ask);
  jest.mocked(saveNewSecret).mockImplementation(() => (now.secret = "new"));
  jest.mocked(workloads.fetchWorkloads).mockResolvedValue({ services: ["web"], jobs: [] });
  jest.mocked(workloads.stopWorkloads).mockImplementation(async () => {
    rule(
      "services stop after the plan, and before Mesos",
      toReplace.length > 0 && now.stoppedMasters.length === 0,
    );
    now.services = "stopped";
  });
  jest
    .mocked(workloads.stopMesos)
    .mockImplementation(async ({ masters }) => void (now.stoppedMasters = masters));
  jest.mocked(workloads.startWorkloads).mockImplementation(async () => void (now.services = "started"));
  jest.mocked(roleNote).mockReturnValue([]);
  jest.mocked(aws).mockImplementation(({ region }) => {
    rule("AWS replaces agents only once the new passwords are stored", now.replaced.length > 0);
    if (failing === "aws") throw new Error("denied");
    return (now.refreshedIn = String(region));
  });
  jest.mocked(becomesHealthy).mockImplementation(async ({ masters }) => {
    if (now.services === "started") now.services = "healthy";
    return masters[0] !== lacking;
  });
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
    .mocked(workloads.installedReplicas)
    .mockImplementation(async ({ masters }) => [
      { ...down, unit: masters[0] === lacking ? "active" : "inactive" },
    ]);
  await changePasswords(options).catch(({ message }: Error) => (now.error = message));
  return now;
}

describe("change-passwords", () => {
  afterEach(() => (process.exitCode = undefined));

  it("gives all machines a new secret, and waits for the services", async () => {
    expect(await play({})).toEqual({ ...CHANGED, secret: "new", questions: 1, refreshedIn: "eu-west-1" });
  });

  it("changes nothing if the user declines", async () => {
    expect(await play({}, { failing: "ask" })).toMatchObject({ ...refused(/declined/), secret: "old" });
  });

  it("waits for a replica that the first master does not know, and reports it", async () => {
    expect(await play({}, { lacking: "m3" })).toMatchObject(CHANGED);
    expect(warn).toHaveBeenLastCalledWith(expect.stringContaining("not healthy: web;"));
  });

  it("leaves the file and the record alone with --keep-secret", async () => {
    expect(await play({ keepSecret: true })).toMatchObject({ ...CHANGED, secret: "old", replaced: MASTERS });
  });

  it("refuses a machine that is down, unless it is skipped and most masters are left", async () => {
    const rest = { ...CHANGED, stoppedMasters: ["m1", "m3"], replaced: ["m1", "m3", "record"] };

    expect(await play({}, { failing: "m2" })).toMatchObject({
      ...refused(/master-2: timed out$/),
      secret: "old",
    });
    expect(await play({ skip: ["master-2"] }, { failing: "m2" })).toMatchObject(rest);
    expect(await play({ skip: ["m1", "m2"] })).toMatchObject({
      ...refused(/^--skip .* 1 of 3/),
      secret: "old",
    });
  });

  it("stops nothing if another variable would keep the old secret", async () => {
    expect(await play({}, { planned: "old" })).toMatchObject(refused(/another file of variables/));
  });

  it("asks again for other changes, and removes no machine", async () => {
    const machine = (action: string) => ({
      others: [{ address: "aws_instance.A", change: { actions: [action] } }],
    });

    expect(await play({}, machine("update"))).toMatchObject({ ...CHANGED, questions: 2 });
    expect(await play({}, machine("delete"))).toMatchObject(refused(/also removes/));
  });

  it("starts the services and exits with 1 if AWS does not replace the agents of a group", async () => {
    expect(await play({}, { failing: "aws" })).toMatchObject({ ...CHANGED, services: "started" });
    expect(process.exitCode).toBe(1);
  });
});
