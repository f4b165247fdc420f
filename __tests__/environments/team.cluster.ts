/** The pages on staging, promotion and previews, with real PostgreSQL and real builds. It needs root and buildah. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import type { FolderImage } from "../../client/cluster/image-versions";
import type { ReplicaStatus } from "../../client/cluster/replicas";
import { boxImage } from "../cycle/containers/box-image";
import { buildImages } from "../drills/applications/images/build-images";
import { KeptProject, writeHostsProject } from "../simulation/kept-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { describeTerraform } from "../support/terraform";

const ENVIRONMENT = `
const environment = new Environment(production, "Environment", { names: ["staging", "pr-*", "edge"] });
const stack = environment.stack;
const cluster = environment.name === "edge" ? hosts(stack, "edge", "192.0.2.21") : environment.use(machines);
const name = environment.name;`;

/** @param root has a folder with the application for each computer */
const program = (root: string, environment: string) => `
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, Environment, HostCluster, RouteCertificate, TaskSecret } from "cdktf-mesos";

const hosts = (stack: TerraformStack, clusterName: string, host: string) => new HostCluster(stack, "Mesos", {
  clusterName, masters: [{ host }], agents: [{ host }], ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
  router: { cidrs: ["0.0.0.0/0"] },
});
const app = new App();
const production = new TerraformStack(app, "blog");
const machines = hosts(production, "blog", "192.0.2.11");
${environment}
const folder = "${root}/" + (process.env.COMPUTER ?? "laptop");
const routes = [{ host: name + ".example.com", port: 8080, certificate: RouteCertificate.none() }];
const secrets = { KEY: TaskSecret.fromCommand(stack, ["cat", folder + "-vault/" + name.split("-")[0]]) };
const small = { memoryMiB: 128, cpus: 0.1 };
new ComposeApplication(stack, "Application", {
  cluster, applicationName: "blog", files: [folder], services: { web: { routes, secrets, ...small }, db: small, seed: small },
});
app.synth();
`;

const DEPLOY = "deploy --auto-approve";

describeTerraform("a team with production on one laptop, and staging and previews on a runner", () => {
  const { directory, remove } = temporaryDirectory();
  const builder = {
    CDKTF_MESOS_BUILDER: "buildah",
    CONTAINERS_STORAGE_CONF: join(directory, "storage.conf"),
  };
  let kept: KeptProject;

  function write(file: string, text: string): void {
    fs.mkdirSync(join(directory, file, ".."), { recursive: true });
    fs.writeFileSync(join(directory, file), text);
  }

  /** Runs a command in a clone, and returns its output. The runner's is inside the project, where a rehearsal keeps all states. */
  async function type(computer: "laptop" | "runner", words: string, code = 0): Promise<string> {
    const folder = computer === "laptop" ? "." : ".runner";
    const run = await kept.shell(`cd ${folder}; COMPUTER=${computer} npx cdktf-mesos ${words}`);
    if (process.env.VERBOSE) process.stderr.write(`${computer}$ ${words}\n${run.output}\n\n`);
    if (run.code !== code)
      throw new Error(`${words} must exit with ${code}, got ${run.code}:\n${run.output.slice(-6000)}`);
    expect(run.output).not.toContain("canary");
    return run.output;
  }

  const json = async <T>(...args: Parameters<typeof type>) =>
    JSON.parse(/^\[[^]*/m.exec(await type(...args))?.[0] ?? "") as T;
  const notes = async (computer: "laptop" | "runner", stack: string) =>
    (await type(computer, `exec --stack ${stack} db -- psql --username=blog -Atc 'TABLE notes'`)).match(
      /^of .*/gm,
    );
  const page = async (name: string) =>
    (await kept.shell(`curl --silent --header 'Host: ${name}.example.com' ${kept.url}`)).output;
  const productionTasks = async () =>
    (await json<ReplicaStatus[]>("laptop", "ps --json")).map(
      ({ service, mesos }) => `${service} ${mesos[0]?.framework}`,
    );
  const running = async (computer: "laptop" | "runner", stack: string) =>
    (await json<FolderImage[]>(computer, `images --json --stack ${stack} web`))[0]?.versions[0];

  /** A new runner has no layers of earlier builds, so its build of the same files is another image. */
  const forgetBuilds = () =>
    execFileSync("buildah", ["rmi", "--all", "--force"], { env: { ...process.env, ...builder } });

  /** A fresh clone, with nothing of an earlier one. */
  const cloneForRunner = () =>
    kept.shell("rm -rf .runner; mkdir .runner; cp -P main.ts *.json node_modules .runner");

  let production: string[];

  beforeAll(async () => {
    const { layout } = await buildImages(
      [{ images: { "docker.io/library/postgres:15": "postgres" } }],
      () => undefined,
    );
    await boxImage(directory);
    write(
      "storage.conf",
      `[storage]\ndriver = "vfs"\ngraphroot = "${directory}/images"\nrunroot = "${directory}/run"\n`,
    );
    execFileSync("tar", ["-cf", join(directory, "busybox.tar"), "-C", join(directory, "root"), "bin", "etc"]);
    for (const computer of ["laptop", "runner"]) {
      fs.cpSync(join(__dirname, "blog"), join(directory, computer), { recursive: true });
      fs.copyFileSync(join(directory, "busybox.tar"), join(directory, computer, "busybox.tar"));
      write(`${computer}/index.html`, "first");
    }
    write("laptop/.env", "DB_PASSWORD=canary-of-production\nNOTE=of production");
    write("laptop-vault/production", "canary-key-of-production");
    for (const name of ["staging", "pr", "edge"]) {
      write(`runner/.env.${name}`, `DB_PASSWORD=canary-of-${name}\nNOTE=of \${CDKTF_MESOS_ENVIRONMENT}`);
      write(`runner-vault/${name}`, `canary-key-of-${name}\n`);
    }
    const project = join(directory, "project");
    writeHostsProject(project);
    write(
      "project/main.ts",
      program(directory, 'const [stack, cluster, name] = [production, machines, "production"];'),
    );
    const command = join(__dirname, "../../tools/bin/cdktf-mesos.js");
    kept = await KeptProject.run([command, "rehearse", "--keep", "--image", layout], project, builder);
    production = await productionTasks();
  }, 1_800_000);
  afterAll(async () => {
    await kept.end();
    remove();
  });

  it("adds environments without a change of production", async () => {
    fs.writeFileSync(join((await kept.shell("pwd")).output, "main.ts"), program(directory, ENVIRONMENT));

    expect(await type("laptop", "diff")).toContain("no changes");
  });

  it("ships to staging from a clone that has none of production's secrets, with production's image", async () => {
    await cloneForRunner();
    forgetBuilds();

    const output = await type("runner", `${DEPLOY} staging`);

    expect(output).not.toContain("building with");
    expect([await notes("runner", "staging"), await notes("laptop", "production")]).toEqual([
      ["of staging"],
      ["of production"],
    ]);
    expect((await running("runner", "staging"))?.digest).toBe(
      (await running("laptop", "production"))?.digest ?? "unknown",
    );
    expect(await type("laptop", "releases --json")).not.toContain("staging");
    expect(await type("runner", "releases --json --stack staging")).toContain("staging-blog-web");
    expect((await kept.shell("ls -A .runner")).output).not.toMatch(/terraform\.blog|cluster-secrets/);
    await type("runner", `exec --stack staging web -- sh -c 'test "$KEY" = canary-key-of-staging'`);
    expect(
      (await kept.shell("grep -l canary .runner/*.tfstate .runner/cdktf.out/stacks/*/cdk.tf.json")).output,
    ).toBe("");
  });

  it("cannot stop production from staging, whose trouble does not fail production's commands", async () => {
    await type("runner", "stop --stack staging blog-web", 2);
    await type("runner", "stop --stack staging --all");

    expect(await type("laptop", "status")).toMatch(/other environments.*staging/);
    expect(await type("laptop", "destroy --auto-approve", 1)).toContain("destroy staging");
    expect(await productionTasks()).toEqual(production);
    await type("runner", "start --stack staging db web");
  });

  it("promotes only the commit that staging runs, without a build", async () => {
    write("runner/index.html", "second");
    expect(await type("runner", `${DEPLOY} staging`)).toContain("building with");
    expect([await page("staging"), await page("production")]).toEqual(["second", "first"]);
    forgetBuilds();

    expect(await type("laptop", `${DEPLOY} production --from staging`, 1)).toContain("Check out the commit");
    write("laptop/index.html", "second");
    const output = await type("laptop", `${DEPLOY} production --from staging`);

    expect(output).toMatch(/promote +blog-web +version \w+ from staging/);
    expect(output).not.toContain("building with");
    expect(await page("production")).toBe("second");
    expect((await running("laptop", "production"))?.digest).toBe(
      (await running("runner", "staging"))?.digest ?? "unknown",
    );
    expect(await notes("laptop", "production")).toEqual(["of production"]);
  });

  it("opens a preview, which production's deploy leaves alone, and closes it with its data from another clone", async () => {
    const volumes = () =>
      type("laptop", "ssh master-1 -- sudo ls /var/lib/cdktf-mesos-volumes/blog /var/lib/cdktf-mesos/states");
    production = await productionTasks();
    write("runner/index.html", "of a branch");
    await type("runner", `${DEPLOY} pr-12`);
    expect(await type("laptop", DEPLOY)).not.toMatch(/WARNING|pr-12/);
    expect([await page("pr-12"), await notes("runner", "pr-12")]).toEqual(["of a branch", ["of pr-12"]]);
    expect(await volumes()).toContain("pr-12-blog-data");
    write("runner/index.html", "second");
    await cloneForRunner();

    expect(await type("runner", "destroy pr-12", 1)).toContain("--auto-approve");
    expect(await type("runner", "destroy --auto-approve pr-12")).toMatch(/DELETE +pr-12-blog-data/);

    expect(await volumes()).not.toContain("pr-12");
    expect([await page("staging"), await productionTasks()]).toEqual(["second", production]);
  });

  it("promotes to another cluster, through this computer", async () => {
    forgetBuilds();

    const output = await type("runner", `${DEPLOY} edge --from staging`);

    expect(output).not.toContain("building with");
    expect((await running("runner", "edge"))?.digest).toBe(
      (await running("runner", "staging"))?.digest ?? "unknown",
    );
    expect(await type("runner", "exec --stack edge web -- cat /site/index.html")).toContain("second");
  });
});
