import { TerraformResource, type TerraformStack, Testing } from "cdktf";
import { Construct } from "constructs";
import {
  ComposeApplication,
  ConstructPaths,
  HostCluster,
  LoadBalancer,
  MesosCluster,
  MesosJob,
  MesosTask,
  Monitoring,
  NetworkLoadBalancer,
  TaskFile,
  TaskRole,
  TaskSecret,
  VolumeBackup,
} from "../../lib";
import { refuseRenamedCluster } from "../../cli/migration/renamed-cluster";
import { withKnownImages } from "../compose/known-images";
import { writeProject } from "../compose/projects";
import { testNetwork, testStack } from "../support/stacks";
import type { Block } from "../support/template";

const ssh = { privateKeyFile: "/keys/demo" };
const services = {
  db: { image: "with-volume:1", environment: { PASSWORD: "$PASSWORD" }, volumes: ["./seed:/seed"] },
};
const files = [
  writeProject({ "compose.yaml": JSON.stringify({ services }), ".env": "PASSWORD=x\n", "seed/a": "a" }),
];

function onAws(scope: Construct, suffix = ""): void {
  const cidrs = ["203.0.113.7/32"];
  const props = { clusterName: "demo", keyName: "key", ssh, adminCidrs: cidrs, router: { cidrs } };
  const cluster = new MesosCluster(scope, `Mesos${suffix}`, props);
  const role = new TaskRole(scope, `Role${suffix}`, { cluster });
  const volume = cluster.addVolume("data", { sizeGiB: 1 });
  const password = TaskSecret.fromParameter("/password");
  new MesosJob(scope, `Job${suffix}`, {
    cluster,
    jobName: "migrate",
    image: "app:1",
    runOnDeploy: true,
    role,
  });
  new VolumeBackup(scope, `Backup${suffix}`, {
    volume,
    schedule: "0 3 * * *",
    timeZone: "UTC",
    keep: 1,
    repository: "s3:host/b",
    password,
  });
  new LoadBalancer(scope, `Balancer${suffix}`, { cluster, port: 8080, cidrs });
  new NetworkLoadBalancer(scope, `Front${suffix}`, { cluster });
  new ComposeApplication(scope, `Blog${suffix}`, { cluster, files });
}

function synthesized(declare: (stack: TerraformStack) => unknown): Block {
  const stack = testStack();
  withKnownImages(() => declare(stack));
  return JSON.parse(Testing.synth(stack, true));
}

/** Comments and messages name the present paths. */
function withoutTexts(block: Block): unknown {
  return JSON.parse(JSON.stringify(block), (key, value) =>
    ["//", "error_message", "REFUSAL"].includes(key) || value?.command === "check-downloads"
      ? undefined
      : value,
  );
}

it("finds each renamed construct that has something to lose, and its lines keep every resource", () => {
  const declare = (stack: TerraformStack) => onAws(new Construct(stack, "Platform"), "2");
  const [before, edited] = [synthesized(onAws), synthesized(declare)];
  const deployed = before.resource.terraform_data.MesosPaths.input;
  const table = Object.entries<Block>(edited.locals).find(([name]) => name.startsWith("MesosPaths"))?.[1];
  const lines = new Map<string, string>();
  for (const { key, rule, before: start } of table)
    if (rule === "path" && key in deployed) lines.set(/"(.*)"/.exec(start)?.[1] ?? "", deployed[key]);

  expect([...lines.values()].sort()).toEqual([
    "Backup",
    "Balancer",
    "Front",
    "Job",
    "Mesos",
    "MesosNetwork",
    "Role",
  ]);

  const after = synthesized((stack) => {
    for (const [path, old] of lines.set("Platform/Blog2", "Blog")) ConstructPaths.keep(stack, path, old);
    declare(stack);
  });
  for (const part of ["resource", "data"])
    expect(withoutTexts(after[part])).toEqual(withoutTexts(before[part]));
  for (const part of ["output", "locals"])
    expect(Object.keys(after[part])).toEqual(Object.keys(before[part]));
});

it("gives the masters the same services at any path", () => {
  const triggersWith = (id: string) => {
    const { resource } = synthesized((stack) => {
      const hosts = [{ host: "192.0.2.1" }];
      const cluster = new HostCluster(stack, "Cluster", {
        clusterName: "home",
        masters: hosts,
        agents: hosts,
        ssh,
      });
      const scope = new Construct(stack, id);
      new ComposeApplication(scope, "Blog", { cluster, files });
      const own = { files: { "/a": TaskFile.fromText("a") }, environment: { A: "a" } };
      new MesosTask(scope, "Web", { cluster, taskName: "web", image: "app:1", ...own });
      new Monitoring(scope, "Monitoring", { cluster });
    });
    return Object.values<Block>(resource.null_resource).flatMap(({ triggers }) => triggers?.spec ?? []);
  };

  expect(triggersWith("One").length).toBeGreaterThan(2);
  expect(triggersWith("Other").sort()).toEqual(triggersWith("One").sort());
});

describe("ConstructPaths.keep", () => {
  const thing = (scope: Construct) =>
    new TerraformResource(scope, "Thing", { terraformResourceType: "terraform_data" });

  it("takes a wrapper out of the paths of all that it contains", () => {
    const stack = testStack();
    ConstructPaths.keep(stack, "Platform", "");

    expect(thing(new Construct(stack, "Platform")).friendlyUniqueId).toBe("Thing");
    thing(stack);
    expect(() => Testing.synth(stack, true)).toThrow("give the newer construct another id");
  });

  it("refuses a call that would have no effect", () => {
    const stack = testStack();
    testNetwork(stack);
    ConstructPaths.keep(stack, "New", "Old");

    expect(() => ConstructPaths.keep(stack, "Network", "Old")).toThrow("move this call up");
    expect(() => ConstructPaths.keep(stack, "New", "Older")).toThrow("be kept only once");
    expect(() => ConstructPaths.keep(stack, "/New", "Old")).toThrow("be a path below the stack");
  });
});

it("lets our commands find a renamed cluster in a state without the record", () => {
  const planTo = (name: string) => ({
    output_changes: {
      mesos_cluster_home_00000000: { actions: ["delete"], before: { name: "home", path: "app/Mesos" } },
      [`mesos_cluster_${name}_11111111`]: {
        actions: ["create"],
        after: { name, path: "app/Platform/Mesos" },
      },
    },
  });

  expect(() => refuseRenamedCluster(planTo("home"))).toThrow('keep(stack, "Platform/Mesos", "Mesos");');
  expect(() => refuseRenamedCluster(planTo("other"))).not.toThrow();
});
