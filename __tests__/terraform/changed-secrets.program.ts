import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import {
  Fn,
  LocalBackend,
  TerraformLocal,
  TerraformResource,
  TerraformStack,
  TerraformVariable,
} from "cdktf";
import { HostCluster, MesosJob, MesosTask, RouteCertificate, TaskSecret } from "../../lib";
import { summarize } from "../../cli/deploy/summary";
import { readStack } from "../../client/stacks/stack-files";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

const login = (password: string) =>
  JSON.stringify({ auths: { "registry.example": { auth: btoa(`me:${password}`) } } });
const VALUES = {
  task: "canary-1",
  job: "canary-2",
  route: "canary-3",
  dns: "canary-4",
  salted: "canary-5",
  login: login("canary-6"),
};

const variables = (changed: Partial<typeof VALUES> = {}) =>
  Object.entries({ ...VALUES, ...changed }).map(([name, value]) => `-var=${name}=${value}`);

describeTerraform("a deployed secret", () => {
  let project: TerraformProject;
  let stack: StackFolder;

  // Its hosts are only records, so it has no provisioners.
  beforeAll(async () => {
    project = await terraformProject();
    const privateKeyFile = join(project.directory, "key");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", privateKeyFile]);
    project.synth((app) => {
      const scope = new TerraformStack(app, "one");
      new NullProvider(scope, "Null");
      const secret = (name: string) => {
        const variable = new TerraformVariable(scope, name, { type: "string", sensitive: true });
        variable.addOverride("ephemeral", true);
        return variable.stringValue;
      };
      const cluster = new HostCluster(scope, "Cluster", {
        clusterName: "home",
        masters: [{ host: "127.0.0.11" }],
        agents: [{ host: "127.0.0.12" }],
        ssh: { privateKeyFile },
        registryAuth: secret("login"),
        router: {
          cidrs: ["192.0.2.0/24"],
          dnsProvider: "desec",
          dnsEnvironment: { DESEC_TOKEN: secret("dns") },
        },
      });
      const common = { cluster, image: "app:1", keepImageVolumes: false };
      new MesosTask(scope, "Web", {
        ...common,
        taskName: "web",
        secrets: { A: TaskSecret.fromVariable(scope, "task") },
        secretsVersion: "1",
        routes: [{ port: 80, password: secret("route"), certificate: RouteCertificate.none() }],
      });
      new MesosTask(scope, "Follower", {
        ...common,
        taskName: "follower",
        startAfterTasks: ["web"],
        restartWith: ["web"],
      });
      const salted = new TerraformLocal(scope, "Salted", Fn.bcrypt(secret("salted"))).asString;
      new MesosTask(scope, "Api", {
        ...common,
        taskName: "api",
        secrets: { A: TaskSecret.fromTerraform(salted) },
      });
      new MesosJob(scope, "Job", {
        ...common,
        jobName: "job",
        secrets: { A: TaskSecret.fromVariable(scope, "job") },
      });
      new LocalBackend(scope, { path: "../../../one.tfstate" });
      for (const one of scope.node.findAll())
        if (one instanceof TerraformResource) one.addOverride("provisioner", undefined);
    });
    stack = project.stack("one");
    expect(await stack.apply(...variables())).toMatchObject({ code: 0 });
  });
  afterAll(() => project.close());

  async function planWith(changed: Partial<typeof VALUES>) {
    const plan = await stack.planJson(...variables(changed));
    const summary = summarize({
      name: "one",
      folder: stack.directory,
      template: readStack(stack.directory),
      plan,
      lines: [],
    });
    const items = [...summary.services, ...summary.jobs].map(({ action, name }) => `${action} ${name}`);
    return { summary, items, others: summary.others.map(({ name }) => name) };
  }

  it("is not in the state, and changes nothing while it stays the same", async () => {
    expect(JSON.stringify(await stack.stateJson())).not.toMatch(/canary|Y2FuYXJ5/);
    expect(await planWith({})).toMatchObject({ items: [], others: [] });
  });

  it("restarts the tasks that have it, and their followers", async () => {
    const { items, summary } = await planWith({ task: "a", job: "b", salted: "c" });

    expect(items).toEqual(["restart api", "restart follower", "restart web", "run job"]);
    expect(summary.services[0]?.detail).toContain("changes the value of a variable or a secret");
  });

  it("restarts no task if a route, the DNS provider or a registry has it", async () => {
    const { items, summary, others } = await planWith({ route: "a", dns: "b" });
    const logins = await planWith({ login: login("c") });

    expect(items).toEqual(["check web"]);
    expect(summary.routes).toMatchObject([{ name: "web", action: "change" }]);
    expect(others).toContain("Cluster/Routers/Master1");
    expect(logins.items).toEqual([]);
    expect(logins.others).toContainEqual(expect.stringMatching(/^Cluster\/Join\/(?!Master|Ready)/));
  });
});
