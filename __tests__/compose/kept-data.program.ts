import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { LocalBackend, TerraformResource, TerraformStack } from "cdktf";
import type { QueryAll } from "../../client/cluster/data-guard";
import { ComposeApplication, type ComposeApplicationProps, HostCluster } from "../../lib";
import { lostData, refuseLostData } from "../../cli/deploy/data-guard";
import { changesOf } from "../../cli/deploy/summary/changes";
import { movedFolders } from "../../cli/deploy/summary/data-records";
import { readStack } from "../../client/stacks/stack-files";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";
import { withKnownImages } from "./known-images";
import { type Files, writeProject } from "./projects";

const ENV = { ".env": "PASSWORD=hunter2\n" };
const NAMED = "rows:/srv/data";
const ADVICE = '  dataFolders: { "volumes/rows": "services/db/srv/data" }\n';
const KEPT = { dataFolders: { "volumes/rows": "services/db/srv/data" } };

describeTerraform("a live Compose application", () => {
  let project: TerraformProject;
  let firstDeploy: Awaited<ReturnType<StackFolder["apply"]>>;

  beforeAll(async () => {
    project = await terraformProject();
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(project.directory, "key")]);
    firstDeploy = await declare("", {}).apply();
    expect(await declare("", ENV).apply()).toMatchObject({ code: 0 });
  });
  afterAll(() => project.close());

  /** Its host is only a record, so it has no provisioners. */
  function declare(mount: string, files: Files, props: Partial<ComposeApplicationProps> = {}): StackFolder {
    const environment = { DB_PASSWORD: "$PASSWORD", OTHER: `$NEVER_SET${mount.length}` };
    const db = { image: "with-volume:1", environment, volumes: mount ? [mount] : [] };
    const yaml = JSON.stringify({ services: { db, web: { image: "app:1" } }, volumes: { rows: {} } });
    const folder = writeProject({ "compose.yaml": yaml, ...files });
    project.synth((app) => {
      const stack = new TerraformStack(app, "one");
      new NullProvider(stack, "Null");
      const hosts = [{ host: "127.0.0.11" }];
      const cluster = new HostCluster(stack, "Cluster", {
        clusterName: "home",
        masters: hosts,
        agents: hosts,
        ssh: { privateKeyFile: join(project.directory, "key") },
      });
      withKnownImages(() => new ComposeApplication(stack, "Blog", { cluster, files: [folder], ...props }));
      new LocalBackend(stack, { path: "../../../one.tfstate" });
      for (const one of stack.node.findAll())
        if (one instanceof TerraformResource) one.addOverride("provisioner", undefined);
    });
    return project.stack("one");
  }

  it("was not created without its password", () => {
    expect(firstDeploy.output).toContain("are not set:\n  PASSWORD\n");
    expect(firstDeploy.output).not.toContain("Creating...");
    expect(firstDeploy.code).toBe(1);
  });

  it("is refused by Terraform without its .env, before anything changes", async () => {
    const { code, output } = await declare(NAMED, {}).apply();

    expect(output).toContain("missing now:\n  PASSWORD\nRestore .env");
    expect(output).not.toContain("are not set");
    expect(output).not.toMatch(/(?:Destroying|Creating|Modifying)\.\.\./);
    expect(code).toBe(1);
  });

  it("can still be destroyed", async () => {
    expect(await project.stack("one").plan("-destroy")).toMatchObject({ code: 0 });
  });

  describe("in a plan that would lose data", () => {
    let planned: PlannedStack;

    beforeAll(async () => {
      const stack = declare(NAMED, ENV);
      const template = readStack(stack.directory);
      const plan = await stack.planJson();
      planned = { name: "one", folder: stack.directory, template, plan, lines: [] };
    });

    it("is refused by our commands", async () => {
      await expect(refuseLostData(planned)).rejects.toThrow(ADVICE);
      expect(JSON.stringify(planned)).not.toContain("hunter2");
    });

    it("is compared with the masters' specs if the state has no record", async () => {
      const earlier = structuredClone(planned);
      for (const { address, change } of earlier.plan?.resource_changes ?? [])
        if (address.includes("ComposeData")) Object.assign(change, { before: null });
      const lostWith = (spec: object, isJob?: boolean) =>
        lostData(
          earlier,
          () =>
            (async (request: string) =>
              request === "declarations" ? [[{ name: "blog-db", spec, isJob }]] : []) as QueryAll,
        );
      const store = {
        path: "/.image-volumes",
        folder: "/v/blog-data",
        subPath: "services/db",
      };

      expect(await lostWith({ volumes: [store] })).toMatchObject([
        { entry: ["volumes/rows", "services/db/srv/data"] },
      ]);
      expect(await lostWith({})).toMatchObject([{ from: undefined, to: { folder: "volumes/rows" } }]);
      expect(await lostWith({}, true)).toEqual([]);
      await expect(lostWith({ secrets: { OTHER: { from: "upload" } } })).rejects.toThrow(
        "missing now:\n  OTHER\n",
      );
    });
  });

  it("is deployed as advised, and an empty password must stay in .env", async () => {
    expect(await declare(NAMED, { ".env": "PASSWORD=\n" }, KEPT).apply()).toMatchObject({ code: 0 });

    const { output } = await declare(NAMED, {}, KEPT).plan();

    expect(output).toContain("are not set:\n  PASSWORD\n");
    expect(output).not.toContain("missing now");
  });

  it("gets its volume at another path, and the plan says that the folder moves", async () => {
    const props = { abandonedData: ["blog-data/services/db/srv/data"] };
    expect(await declare("rows:/a/b", ENV, props).apply()).toMatchObject({ code: 0 });
    const stack = declare("rows:/a", ENV);
    const [template, plan] = [readStack(stack.directory), await stack.planJson()];

    await refuseLostData({ name: "one", folder: stack.directory, template, plan, lines: [] });

    expect(movedFolders(changesOf(plan, template))).toMatchObject([
      { name: "blog-data/volumes/rows", detail: "moves from /a/b to /a in blog-db, and its data stays" },
    ]);
  });
});
