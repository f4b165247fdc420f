import type { QueryAll } from "../../../client/cluster/data-guard";
import { stackPart } from "../../../cli/deploy/part/stack-part";
import { blockOf } from "../../../cli/deploy/part/dependencies";
import { PhasedDeployer } from "../../../cli/deploy/phased-deployer";
import { plannedCommits, refuseOlderCommits } from "../../../cli/deploy/planned-commits";
import { changesOf } from "../../../cli/deploy/summary/changes";
import { tasksOf } from "../../../cli/deploy/summary/tasks";
import { mastersOf } from "../../../client/cluster/launcher";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import * as inputs from "../../../client/cluster/releases/missing-inputs";
import { readRepository, workTreeOf } from "../../../client/cluster/releases/repository";
import { readProject } from "../../../client/stacks/stack-files";
import { MesosTask } from "../../../lib";
import { commitOf } from "../../support/commits";
import { importedCluster } from "../../support/stacks";
import { planOf, synthesized } from "./summary/plans";

jest.mock("../../../client/cluster/releases/repository");
jest.mock("../../../client/cluster/releases/missing-inputs", () => {
  const real = jest.requireActual<typeof inputs>("../../../client/cluster/releases/missing-inputs");
  return { ...real, readInputs: jest.fn(real.readInputs) };
});
jest.mock("../../../client/cluster/launcher");
jest.mock("../../../client/stacks/stack-files", () => ({
  ...jest.requireActual<object>("../../../client/stacks/stack-files"),
  readProject: jest.fn(),
}));
jest.mock("../../../client/cluster/outputs/cluster-outputs");

const stackWith = (image: string) =>
  synthesized((stack) => {
    const cluster = importedCluster(stack);
    for (const taskName of ["web", "worker"]) new MesosTask(stack, taskName, { cluster, taskName, image });
  });

const [commit, live] = [commitOf(1), commitOf(2)];

beforeEach(() => {
  const ancestry = { id: commit.id, ancestors: [], isShallow: false };
  jest.mocked(workTreeOf).mockReturnValue("/clone");
  jest.mocked(readRepository).mockReturnValue({ folder: "/clone", commit, ancestry });
});

function liveCommits(names: readonly string[], newer: string) {
  const task = { name: newer, time: 2, commit: live, action: "deploy", release: "2" };
  const older = { [live.id]: [commit.id.slice(0, 12)] };
  return { tasks: names.includes(newer) ? [task] : [], older, returned: [] };
}

/** Plans an edit of both services in a clone at commit 1, while one of them runs commit 2. */
async function refusalOf(deployed: readonly string[], newer: string): Promise<string | undefined> {
  const whole = planOf(stackWith("nginx:1.27"), stackWith("nginx:1.26"));
  const changes = changesOf(whole.plan, whole.template);
  const tasks = tasksOf(changes);
  const included = tasks.all.filter(({ name }) => deployed.includes(name));
  const { template, targets } = stackPart(whole.template, changes, tasks, included, deployed.length === 1);
  jest.mocked(ownOutputs).mockReturnValue([{ name: included[0]?.resource.cluster }] as never);
  const plan = {
    resource_changes: whole.plan.resource_changes?.filter(({ address }) =>
      targets.includes(blockOf(address)),
    ),
    output_changes: { cluster: { actions: ["no-op"], before: {} } },
  };
  const commits = await plannedCommits(
    { name: "test", folder: ".", lines: [], plan, template },
    included,
    () => (async (_: string, { names }: { names: string[] }) => [liveCommits(names, newer)]) as QueryAll,
  );
  expect(commits?.commits).toMatchObject([commit]);
  return commits?.refusal;
}

it("refuses an older commit for the whole stack", async () => {
  expect(await refusalOf(["web", "worker"], "worker")).toContain("2222222");
});

it("refuses it for one service, although the changes of another stay pending", async () => {
  expect(await refusalOf(["web"], "web")).toContain("2222222");
});

it("accepts it if only a service that is left out is newer", async () => {
  expect(await refusalOf(["web"], "worker")).toBeUndefined();
});

it("refuses it before any plan, for commands that change machines", async () => {
  const { template } = planOf(stackWith("nginx:1.27"), stackWith("nginx:1.27"));
  jest.mocked(readProject).mockReturnValue(new Map([["test", template]]));
  const check = (newer: string) => {
    const each = async (_: string, { names }: { names: string[] }) => [
      { error: new Error("lost") },
      { result: liveCommits(names, newer) },
    ];
    jest.mocked(mastersOf).mockReturnValue({ each } as never);
    return refuseOlderCommits(".", {} as never);
  };

  await expect(check("worker")).rejects.toThrow("2222222");
  await expect(check("of-another-project")).resolves.toBeUndefined();
});

describe("a checkout without its submodule", () => {
  const planned = { name: "test", folder: ".", lines: [], ...planOf(stackWith("a:1"), stackWith("a:2")) };
  beforeEach(() => {
    const web = { sources: [], ignored: [], gaps: ["theme is a submodule that is not checked out"] };
    jest.mocked(inputs.readInputs).mockReturnValue({ project: ".", byTask: new Map([["web", web]]) });
    jest.mocked(ownOutputs).mockReturnValue([]);
  });
  afterEach(() => jest.mocked(inputs.readInputs).mockReset());

  it("is refused by the commands that deploy in phases, such as move-volume", async () => {
    const deployer = Object.create(PhasedDeployer.prototype) as PhasedDeployer;

    await expect(deployer.approve(planned, [], "Move the data?")).rejects.toThrow("theme is a submodule");
  });

  it("is refused without masters, as before a migration", async () => {
    jest.mocked(readProject).mockReturnValue(new Map([["test", planned.template]]));

    await expect(refuseOlderCommits(".")).rejects.toThrow("theme is a submodule");
  });

  it("is refused without changes, since an outdated submodule may hide one", async () => {
    const unchanged = { ...planned, plan: undefined };

    expect((await plannedCommits(unchanged, [{ name: "web" }]))?.refusal).toContain("theme is a submodule");
  });
});
