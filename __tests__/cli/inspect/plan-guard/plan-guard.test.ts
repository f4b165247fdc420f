import { spawnSync } from "node:child_process";
import { join } from "node:path";

import { isTooMuch, masterLosses, readPlan, masterLossRefusal } from "../../../../cli/inspect/plan-guard";
import type { Plan, ResourceChange } from "../../../../client/terraform/plan";

const COMMAND = join(__dirname, "../../../../tools/bin/cdktf-mesos-tools.js");

type Change = ResourceChange["change"] & Pick<ResourceChange, "action_reason" | "deposed">;

const DESTROY: Change = { actions: ["delete"] };
const REPLACE: Change = { actions: ["delete", "create"] };
const KEY: Change = { ...REPLACE, replace_paths: [["key_name"]] };
const ASKED: Change = { ...REPLACE, action_reason: "replace_by_request" };
const TYPE: Change = {
  actions: ["update"],
  before: { instance_type: "t3.small" },
  after: { instance_type: "t3.large" },
};
const TAGS: Change = { ...TYPE, after: TYPE.before };

/** A plan for a cluster of masters, one agent, and what else the stack holds. */
function plan(
  masters: number,
  changes: Record<number, Change>,
  others: Change = { actions: ["no-op"] },
): Plan {
  const instance = (part: string) => ({
    address: `aws_instance.${part}`,
    mode: "managed",
    type: "aws_instance",
    values: { tags: { "cdktf-mesos:cluster": "demo", Name: `demo-${part}` } },
  });
  const numbers = Array.from({ length: masters }, (_, index) => index + 1);
  const change = (address: string, { action_reason, deposed, ...rest }: Change): ResourceChange => ({
    address,
    ...(action_reason && { action_reason }),
    ...(deposed && { deposed }),
    change: rest,
  });
  return {
    prior_state: {
      values: {
        root_module: {
          resources: [
            ...numbers.map((number) => instance(`master-${number}`)),
            { address: "data.aws_ami.x", mode: "data", type: "aws_ami", values: {} },
          ],
          child_modules: [{ resources: [instance("agent-1")] }],
        },
      },
    },
    resource_changes: [
      ...numbers.map((number) =>
        change(`aws_instance.master-${number}`, changes[number] ?? { actions: ["no-op"] }),
      ),
      change("aws_instance.agent-1", others),
    ],
  };
}

function refusals(of: Plan): string[] {
  return masterLosses(of).filter(isTooMuch).flatMap(masterLossRefusal);
}

describe("a plan", () => {
  it.each<[string, Plan]>([
    ["does nothing", plan(3, {})],
    [
      "makes a cluster",
      { resource_changes: [{ address: "aws_instance.x", change: { actions: ["create"] } }] },
    ],
    ["destroys all there is", plan(3, { 1: DESTROY, 2: DESTROY, 3: DESTROY }, DESTROY)],
    ["replaces one of three masters", plan(3, { 2: REPLACE })],
    ["replaces two of five masters", plan(5, { 2: REPLACE, 5: DESTROY })],
    ["replaces every agent", plan(1, {}, REPLACE)],
    ["changes the tags of every master", plan(3, { 1: TAGS, 2: TAGS, 3: TAGS })],
    ["clears up after a replacement that did not end", plan(1, { 1: { ...DESTROY, deposed: "ab12" } })],
  ])("passes if it %s", (_, passing) => {
    expect(refusals(passing)).toEqual([]);
  });

  it.each<[string, Plan]>([
    ["replaces the only master", plan(1, { 1: REPLACE })],
    ["replaces one of two masters, of which the third is gone already", plan(2, { 1: REPLACE })],
    ["destroys all masters, and leaves an agent", plan(3, { 1: DESTROY, 2: DESTROY, 3: DESTROY })],
    ["replaces two of three masters", plan(3, { 1: REPLACE, 3: { actions: ["create", "delete"] } })],
    ["replaces one and stops another of three", plan(3, { 1: REPLACE, 2: TYPE })],
    ["replaces three of five masters", plan(5, { 1: REPLACE, 2: REPLACE, 3: REPLACE })],
    ["replaces all there is", plan(3, { 1: REPLACE, 2: REPLACE, 3: REPLACE }, REPLACE)],
  ])("is refused if it %s", (_, refused) => {
    expect(refusals(refused)).not.toEqual([]);
  });

  it("gets a warning about the loss of the only master", () => {
    expect(refusals(plan(1, { 1: ASKED }))).toEqual([
      "the plan takes down 1 of 1 master of demo at once, but none may be down:",
      "  aws_instance.master-1 (demo-master-1) is replaced",
      "This deletes ZooKeeper's data, Mesos' registry and all running services, including what databases store in their sandboxes. The next deploy starts the services again.",
      "",
      "If you want this, add --accept. A cluster of 3 masters survives the loss of one.",
    ]);
  });

  it("gets a warning that services are down while the only master is stopped", () => {
    expect(refusals(plan(1, { 1: TYPE }))).toContainEqual(
      expect.stringMatching(/all services of the cluster are down.*keeps its data/),
    );
  });

  it("gets the safe order of steps for requested replacements", () => {
    expect(
      refusals(plan(3, { 1: ASKED, 2: { ...REPLACE, action_reason: "replace_because_tainted" } })),
    ).toEqual([
      "the plan takes down 2 of 3 masters of demo at once, but at most 1 may be down:",
      "  aws_instance.master-1 (demo-master-1) is replaced",
      "  aws_instance.master-2 (demo-master-2) is replaced",
      "Without a majority, Mesos stops working, and the data of ZooKeeper and Mesos' registry is lost.",
      "",
      "Replace them one at a time, in the stack's folder. Each command ends when the cluster is healthy again. If a master is tainted, run terraform untaint on it first.",
      "  terraform apply -replace='aws_instance.master-1'",
      "  terraform apply -replace='aws_instance.master-2'",
    ]);
  });

  it("gets the safe order of steps for changes that stop masters", () => {
    expect(refusals(plan(3, { 1: TYPE, 2: TYPE, 3: TYPE })).slice(1)).toEqual([
      "  aws_instance.master-1 (demo-master-1) is stopped to change instance_type",
      "  aws_instance.master-2 (demo-master-2) is stopped to change instance_type",
      "  aws_instance.master-3 (demo-master-3) is stopped to change instance_type",
      "Without a majority, Mesos does not work until they are back.",
      "",
      "Change them one at a time, in the stack's folder. After each, wait until cluster-status on a master succeeds:",
      "  terraform apply -target='aws_instance.master-1'",
      "  terraform apply -target='aws_instance.master-2'",
      "  terraform apply -target='aws_instance.master-3'",
    ]);
  });

  it("gets the advice to revert changes that cannot be made one master at a time", () => {
    expect(refusals(plan(3, { 1: KEY, 2: KEY })).at(-1)).toMatch(/Undo .*\(key_name\).*new cluster/);
    expect(refusals(plan(3, { 2: DESTROY, 3: DESTROY })).at(-1)).toMatch(
      /Put them back.*masterCount cannot shrink/,
    );
  });

  it.each(["", "{}", "null", "[]", "Terraform will perform", '{"resource_changes": 1}'])(
    "cannot be read from %j",
    (text) => {
      expect(() => readPlan(text)).toThrow(
        new Error(
          "it must be a plan in JSON; create one with: terraform plan -out=FILE, then terraform show -json FILE",
        ),
      );
    },
  );
});

describe("cdktf-mesos-tools plan-guard", () => {
  const guard = (input: string, ...args: string[]) =>
    spawnSync(process.execPath, [COMMAND, "plan-guard", ...args], { input, encoding: "utf8" });
  const risky = JSON.stringify(plan(1, { 1: ASKED }));

  it("sets its exit code by its findings", () => {
    expect(guard(JSON.stringify(plan(3, { 1: ASKED })))).toMatchObject({ status: 0, stderr: "" });
    expect(guard(risky)).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/^plan-guard: the plan takes down 1 of 1 master of demo at once/),
    });
    expect(guard(risky, "--accept")).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/^plan-guard: the plan takes down 1 of 1 master of demo at once/),
    });
    expect(guard("no plan")).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/^plan-guard: standard input: it must be a plan in JSON/),
    });
  });
});
