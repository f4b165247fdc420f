/** The refusals that protect data or a live cluster, through `cdktf deploy`, our `deploy` and Terraform, with a local state and one in S3. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { LocalBackend, S3Backend, TerraformResource, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { readStack } from "../../client/stacks/stack-files";
import { allResourcesOf, type Block } from "../../client/stacks/template";
import { RECORD_KEY } from "../../lib/contracts/data-losses";
import { provisionerEnvironment, provisionerIn } from "../../lib/contracts/provisioner-format";
import { ComposeApplication, type ComposeApplicationProps, ConstructPaths, HostCluster } from "../../lib";
import { savedRecordsFile } from "../../lib/contracts/saved-records";
import { type Moto, startMoto } from "../../simulation/aws/moto/moto";
import { withKnownImages } from "../compose/known-images";
import { writeProject } from "../compose/projects";
import { freePort } from "../support/free-port";
import {
  describeTerraform,
  runProgram,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

const REPOSITORY = join(__dirname, "../..");
const COMMANDS = [
  ["node_modules/cdktf-cli/bundle/bin/cdktf", "--skip-provider-lock"],
  ["tools/bin/cdktf-mesos.js"],
] as const;

const ADVICE = 'dataFolders: { "volumes/new": "volumes/old" }';
const KEPT = { dataFolders: { "volumes/new": "volumes/old" } };
const PROGRESS = /(?:Creating|Modifying)\.\.\.|Destruction complete/;

interface Edit {
  /** The ids of the constructs around all others, the cluster and the application. */
  readonly ids?: readonly [scope: string, cluster: string, application: string];
  readonly kept?: readonly (readonly [string, string])[];
  readonly clusterName?: string;
  readonly volume?: string;
  readonly env?: string;
  /** The image of one more service, which has a volume. */
  readonly database?: string;
  readonly props?: Partial<ComposeApplicationProps>;
}

/** No master answers, so they know only the state. `data-guard.test.ts` has what the masters add. */
function keepOnlyGuards(resource: TerraformResource): void {
  const guards = resource.provisioners?.flatMap((one) => {
    if (!("command" in one) || one.command !== "check-manifest") return [];
    const step = one.when === "destroy" ? undefined : provisionerIn(one.environment ?? {}, "template");
    if (step === undefined) return one;
    return {
      ...one,
      environment: provisionerEnvironment({ ...step, input: { ...step.input, access: undefined } }),
    };
  });
  resource.provisioners = guards?.length ? guards : undefined;
  if (!guards?.length) resource.addOverride("provisioner", undefined);
}

describeTerraform("a deployed application", () =>
  describe.each(["local", "S3"])("with the backend %s", (backend) => {
    let project: TerraformProject;
    let moto: Moto | undefined;
    let port: number;

    beforeAll(async () => {
      [project, port] = [await terraformProject(), await freePort()];
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(project.directory, "key")]);
      const settings = { language: "typescript", app: "true", sendCrashReports: "false" };
      fs.writeFileSync(join(project.directory, "cdktf.json"), JSON.stringify(settings));
      if (backend === "S3") moto = await startMoto(join(project.directory, "moto.log"));
      await moto?.send("s3", { method: "PUT", path: "/states", region: "us-east-1", body: "" });
      await deploy({}, "-parallelism=1");
    });
    afterAll(() => Promise.all([project.close(), moto?.close()]));

    /** Nothing listens on its host, so of all provisioners only the guards are left. */
    function declare(edit: Edit): StackFolder {
      const {
        ids = ["Default", "Mesos", "Blog"],
        clusterName = "home",
        volume = "old",
        env = "TITLE=a\n",
      } = edit;
      const db = { image: "app:1", environment: { TITLE: "$TITLE" }, volumes: [`${volume}:/data`] };
      const paths = ["/var/lib/postgresql/data", "/var/lib/mysql"];
      const sql = edit.database && { image: edit.database, volumes: paths.map((path) => `sql:${path}`) };
      const file = { services: { db, sql, web: { image: "app:1" } }, volumes: { [volume]: {}, sql: {} } };
      const files = [writeProject({ "compose.yaml": JSON.stringify(file), ".env": env })];
      project.synth((app) => {
        const stack = new TerraformStack(app, "one");
        for (const [path, deployed] of edit.kept ?? []) ConstructPaths.keep(stack, path, deployed);
        const [scope, hosts] = [new Construct(stack, ids[0]), [{ host: "127.0.0.1" }]];
        const ssh = { privateKeyFile: join(project.directory, "key"), port };
        const cluster = new HostCluster(scope, ids[1], { clusterName, masters: hosts, agents: hosts, ssh });
        withKnownImages(() => new ComposeApplication(scope, ids[2], { cluster, files, ...edit.props }));
        addBackend(stack);
        for (const one of stack.node.findAll()) if (one instanceof TerraformResource) keepOnlyGuards(one);
      });
      return project.stack("one");
    }

    function addBackend(stack: TerraformStack): unknown {
      if (moto === undefined) return new LocalBackend(stack, { path: "../../../one.tfstate" });
      return new S3Backend(stack, {
        bucket: "states",
        key: "one",
        region: "us-east-1",
        endpoints: { s3: moto.url },
        usePathStyle: true,
        accessKey: "testing",
        secretKey: "testing",
        skipCredentialsValidation: true,
        skipRequestingAccountId: true,
        skipMetadataApiCheck: true,
      });
    }

    async function deploy(edit: Edit, ...args: string[]): Promise<void> {
      const { code, output } = await declare(edit).apply(...args);
      if (code !== 0) throw new Error(output.slice(-3000));
    }

    /** Both commands must fail with these texts, before Terraform has changed anything. */
    async function expectRefusal(edit: Edit, ...texts: string[]): Promise<void> {
      const { env } = declare(edit);
      // As with npx. Without our wrapper, cdktf may drop the end of a long plan.
      const PATH = [join(REPOSITORY, "node_modules/.bin"), env.PATH].join(delimiter);
      for (const [program, ...more] of COMMANDS) {
        const args = [join(REPOSITORY, program), "deploy", "--auto-approve", "--skip-synth", ...more];
        const options = { cwd: project.directory, env: { ...env, PATH, CHECKPOINT_DISABLE: "1", CI: "1" } };
        const { code, output } = await runProgram(process.execPath, args, options);
        for (const text of texts) expect(output).toContain(text);
        expect(output).not.toMatch(PROGRESS);
        expect(code).toBe(1);
      }
    }

    async function expectNoChanges(edit: Edit): Promise<void> {
      expect((await declare(edit).plan()).output).toContain("No changes");
    }

    it("refuses a wrapped cluster and a renamed application, and the printed lines keep both", async () => {
      const ids = ["Platform", "Cluster", "Site"] as const;
      await expectRefusal(
        { ids },
        'ConstructPaths.keep(stack, "Platform/Cluster", "Mesos");',
        'applicationName: "blog",',
      );

      const stack = declare({
        ids,
        kept: [["Platform/Cluster", "Mesos"]],
        props: { applicationName: "blog" },
      });
      const changes = (await stack.planJson()).resource_changes as {
        address: string;
        change: { actions: string[] };
      }[];

      // The application's resources only install the same services again.
      const touched = changes
        .filter(({ change }) => change.actions.join() !== "no-op")
        .map(({ address }) => address);
      expect(
        touched.filter(
          (address) => !/^null_resource\.(?:Blog|Platform_Site)_|_Variables-|_Links_|_Release_/.test(address),
        ),
      ).toEqual(["terraform_data.MesosPaths"]);
    });

    it("refuses another name, a missing variable and an interrupted replacement", async () => {
      await expectRefusal({ clusterName: "house" }, '"home"');
      const file = join(project.directory, "home", savedRecordsFile("home", "127.0.0.1"));
      fs.mkdirSync(dirname(file), { recursive: true });
      fs.writeFileSync(file, JSON.stringify({ savedAt: Date.now() }));

      await expectRefusal({ env: "" }, "  TITLE", "hand-over/home-127.0.0.1.json");

      expect(await declare({}).plan("-var=mesos_replacing=true")).toMatchObject({ code: 0 });
      fs.writeFileSync(file, JSON.stringify({ savedAt: Date.now() - 25 * 3600 * 1000 }));
    });

    it("refuses Terraform alone after an apply that could not save its state", async () => {
      const file = join(project.stack("one").directory, "errored.tfstate");
      fs.writeFileSync(file, "{}");
      const { output } = await project.stack("one").plan();
      fs.rmSync(file);

      expect(output).toContain("terraform state push errored.tfstate");
    });

    it("refuses an edit that loses data, and has no changes once that is undone", async () => {
      await expectRefusal({ volume: "new" }, ADVICE);

      await expectNoChanges({});
    });

    it("refuses another major version of PostgreSQL, and only warns for other programs", async () => {
      await deploy({ database: "postgres:15" });

      await expectRefusal({ database: "postgres:17" }, '["PostgreSQL 15 in blog-data/volumes/sql"]');
      const { code, output } = await declare({ database: "mysql:8.4" }).apply();

      expect([code, output]).toEqual([0, expect.stringContaining("WARNING: blog-sql gets MySQL 8.4")]);
      await deploy({});
    });

    it("removes neither a service nor a volume for such an edit after a deploy that has failed", async () => {
      const stack = project.stack("one");
      const stored = async (pattern: RegExp) =>
        Object.keys(await stack.resources()).filter((one) => pattern.test(one));
      await stack.forget(...(await stored(/_Release_/)));

      const { code, output } = await declare({ props: { applicationName: "shop" } }).apply();

      expect(output).toContain("shop-db would no longer find the data of blog-db");
      expect(code).toBe(1);
      expect(await stored(/(?:Services|Removal)_\w+\["blog-/)).toHaveLength(3);
      await deploy({});
    });

    it("remembers the removed services of an earlier release's state, until the masters have them", async () => {
      const without = { services: { db: { skip: true } } };
      const recordOf = (stack: StackFolder) =>
        allResourcesOf(readStack(stack.directory)).find(({ id }) => id.includes("ComposeData")) as {
          id: string;
          args: Block;
        };
      const withDb = recordOf(declare({})).args.input as Block;
      const stack = declare({ props: without });
      const [template, { id }] = [readStack(stack.directory), recordOf(stack)];
      const memory = id.replace("ComposeData", "DataMemory");
      const records = template.resource?.terraform_data as Record<string, Block>;
      const lifecycle = { create_before_destroy: true };
      records[memory] = { triggers_replace: { [RECORD_KEY]: withDb[RECORD_KEY] }, lifecycle };
      Object.assign(records[id] as Block, { depends_on: [`terraform_data.${memory}`] });
      fs.writeFileSync(join(stack.directory, "cdk.tf.json"), JSON.stringify(template));
      expect(await stack.apply()).toMatchObject({ code: 0 });
      await stack.forget(
        ...Object.keys(await stack.resources()).filter((one) => /_(?:Manifest|Release)_/.test(one)),
      );

      const refused = await declare({ volume: "new" }).apply();
      expect([refused.code, refused.output]).toEqual([1, expect.stringContaining(ADVICE)]);
      expect(Object.keys(await stack.resources())).toContain(`terraform_data.${memory}`);

      const { code, output } = await declare({ volume: "new", props: KEPT }).apply();
      expect(code).toBe(0);
      expect(output).toMatch(/_Manifest_\w+: Creation complete[^]*_DataMemory_\w+: Destroying/);
    });

    it("can be destroyed in spite of a refused edit", async () => {
      const stack = declare({ volume: "third", env: "" });

      expect(await stack.destroy()).toMatchObject({ code: 0 });
      expect(await stack.resources()).toEqual({});
    });
  }),
);
