import { USER_DATA_TAG } from "../../../lib/contracts/aws-tags";
import { outdatedMachines } from "../../../client/cluster/machines/outdated";
import type { ClusterPlan } from "../../../cli/migration/plan";
import {
  besideTasks,
  newImages,
  setUpScripts,
  withoutRepeats,
  withRenewedMachines,
  withUnstarted,
} from "../../../cli/migration/stack-parts";
import { instancesIn } from "../../../cli/migration/state";
import {
  allResourcesOf,
  type Block,
  constructPaths,
  resourcesOf,
  provisionerInput,
  type Template,
} from "../../../client/stacks/template";
import { declaredUserData, userDataConfig } from "../../../client/stacks/user-data";
import { firstOf, planOf, upgraded } from "./recorded";

let plan: ClusterPlan;
let template: Template;
beforeAll(async () => {
  plan = await planOf(upgraded("c8bdaba4/tasks"));
  template = firstOf(plan.stacks).template;
});

const pathsOf = (addresses: readonly string[]) =>
  addresses.map((address) => constructPaths(template).get(address) ?? address);
const blockOf = (stack: Template, path: string) =>
  allResourcesOf(stack).find(({ address }) => constructPaths(stack).get(address) === path)?.args as Block;

it("the scripts that run again set up machines and install tasks, but create no volume and run no job", () => {
  const paths = pathsOf(setUpScripts(template, [plan]));

  expect(paths).toEqual(
    expect.arrayContaining([
      "Mesos/Join/Master1",
      "Mesos/Join/Agent1",
      "Mesos/Volumes/Host-agent-1/Offer",
      "Mesos/Launcher/Master1",
      "Plain/Resource",
      "Nightly/Resource",
    ]),
  );
  expect(paths.filter((path) => /Teardown|Volumes\/data|Nightly\/(?:Run|Version)/.test(path))).toEqual([]);
});

it("the first apply has the volumes and the launcher, and the rules of firewalls that go, but no task", () => {
  const removed = (type: string) => ({ address: `${type}.Old`, type, change: { actions: ["delete"] } });
  const paths = pathsOf(
    besideTasks(template, {
      resource_changes: [removed("aws_vpc_security_group_ingress_rule"), removed("terraform_data")],
    }),
  );

  expect(paths).toEqual(
    expect.arrayContaining([
      "Mesos/Volumes/Host-agent-1/Offer",
      "Mesos/Launcher/Master1",
      "aws_vpc_security_group_ingress_rule.Old",
    ]),
  );
  expect(
    paths.filter((path) =>
      /^(?:Plain|Database|terraform_data)|Nightly\/(?:Run|Resource)|Teardown\/Services/.test(path),
    ),
  ).toEqual([]);
});

it("a stopped service and a finished job leave the same state as in any deploy", () => {
  const variant = withoutRepeats(template, [plan]);

  expect(provisionerInput(blockOf(variant, "Plain/Resource"), "install-service")?.staysStopped).toBe(true);
  expect(blockOf(variant, "Nightly/Run").provisioner).toBeUndefined();
  expect(allResourcesOf(variant).map(({ args }) => args.triggers)).toEqual(
    allResourcesOf(template).map(({ args }) => args.triggers),
  );
  expect(JSON.stringify(template)).not.toContain("staysStopped");
});

it("a service that is only installed is replaced by the next deploy", () => {
  expect(blockOf(withUnstarted(template, plan.stopped), "Plain/Resource").triggers).toHaveProperty(
    "unstarted",
  );
});

it("a machine that has run its new user-data is not outdated", () => {
  const { state } = firstOf(plan.stacks);
  const outdated = (stack: Template) =>
    outdatedMachines({
      resource_changes: resourcesOf(stack, "aws_instance").map(({ id, address, args }) => {
        const old = instancesIn(state, id)[0]?.attributes;
        const after = { ...old, user_data_base64: declaredUserData(stack, args) };
        return {
          address,
          change: { actions: ["delete", "create"], before: { ...old, tags: args.tags }, after },
        };
      }),
    });
  const renewed = withRenewedMachines(template, [plan]);
  const [{ args }] = resourcesOf(renewed, "aws_instance") as [
    { args: Block } & ReturnType<typeof resourcesOf>[number],
  ];

  expect(outdated(template)).toHaveLength(2);
  expect(outdated(renewed)).toEqual([]);
  expect(JSON.stringify(args.lifecycle)).not.toContain(USER_DATA_TAG);
  expect(userDataConfig(declaredUserData(renewed, args))?.command).toEqual([
    "/opt/cdktf-mesos/bin/boot-node",
  ]);
});

it("only the images that no task has had are built beforehand", async () => {
  const built = await planOf(
    upgraded("62b1d828/compose", {
      files: {
        Dockerfile: () => "FROM scratch\n",
        "compose.yaml": (text) => text.replace(/image: .*/, "build: ."),
      },
    }),
  );
  const stack = firstOf(built.stacks).template;
  const definition = firstOf(built.declared.filter(({ name }) => name === "app-web")).definition;
  const tasks = built.facts.tasks.map((task) => ({ ...task, definition }));

  expect(newImages(stack, [built])).toEqual([expect.objectContaining({ name: "app-web" })]);
  expect(newImages(stack, [{ ...built, facts: { ...built.facts, tasks } }])).toEqual([]);
  expect(newImages(stack, [])).toEqual([]);
});

it("a backup is not checked, so a repository that is down does not hold up the migration", async () => {
  const withBackup = await planOf(upgraded("62b1d828/compose"));
  const whole = firstOf(withBackup.stacks).template;

  expect(blockOf(whole, "Backup/Check")).toHaveProperty("provisioner");
  expect(blockOf(withoutRepeats(whole, [withBackup]), "Backup/Check")).not.toHaveProperty("provisioner");
});
