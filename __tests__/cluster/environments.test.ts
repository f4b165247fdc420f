import * as fs from "node:fs";
import { join } from "node:path";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, LocalBackend, S3Backend, TerraformStack, TerraformVariable, Testing } from "cdktf";
import {
  ComposeApplication,
  Environment,
  HostCluster,
  type IMesosCluster,
  MesosCluster,
  MesosJob,
  MesosTask,
  type MesosTaskProps,
  TaskImage,
  TaskSecret,
  Volume,
  VolumeBackup,
} from "../../lib";
import { environmentFiles } from "../../lib/compose/environment-files";
import { ENVIRONMENT_VARIABLE, environmentOf, NAMED_VARIABLE } from "../../lib/contracts/environment-format";
import { metadataOf, type Template } from "../../client/stacks/template";
import { withKnownImages } from "../compose/known-images";
import { type Files, writeProject } from "../compose/projects";
import { testCluster } from "../support/stacks";

const NAMES = ["staging", "pr-*"];

/** The preview with the longest prefix. */
const LONGEST = `pr${"-a".repeat(17)}`;

const hosts = (stack: TerraformStack, host = "192.0.2.11") =>
  new HostCluster(stack, "Mesos", {
    clusterName: "blog",
    masters: [{ host }],
    agents: [{ host }],
    ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
    router: { cidrs: ["0.0.0.0/0"] },
  });

function onAws(stack: TerraformStack): IMesosCluster {
  new AwsProvider(stack, "Aws", { region: "eu-west-1" });
  return testCluster(stack, { router: { cidrs: ["0.0.0.0/0"] } });
}

/** A program as a command with these names runs it. */
function program(
  named: readonly string[],
  create: (stack: TerraformStack) => IMesosCluster = hosts,
  names = NAMES,
) {
  process.env[NAMED_VARIABLE] = JSON.stringify(named);
  const outdir = writeProject({});
  const app = Testing.app({ outdir });
  const production = new TerraformStack(app, "blog");
  const machines = create(production);
  const environment = new Environment(production, "Environment", { names });
  const { stack } = environment;
  const cluster = environment.use(machines);
  const task = (props: Partial<MesosTaskProps> = {}) =>
    new MesosTask(stack, props.taskName ?? "web", {
      cluster,
      taskName: "web",
      image: "nginx:1.27",
      ...props,
    });
  const folder = join(outdir, "stacks", stack.node.id);
  const synth = () => {
    app.synth();
    return JSON.parse(fs.readFileSync(join(folder, "cdk.tf.json"), "utf8")) as Template;
  };
  return { outdir, folder, production, environment, stack, cluster, task, synth };
}

const installed = (template: Template) =>
  [...metadataOf(template).values()].flatMap(({ installs }) => installs ?? []);

afterEach(() => {
  for (const name of [NAMED_VARIABLE, ENVIRONMENT_VARIABLE]) Reflect.deleteProperty(process.env, name);
});

describe("the choice of an environment", () => {
  it.each([
    [[], "production"],
    [["web", "blog"], "production"],
    [["staging-web", "pr", "pr-", "pr-*", "pr-a--b", "pr-a-", "PR-1"], "production"],
    [["staging"], "staging"],
    [["web", "pr-12"], "pr-12"],
    [["pr-12-blog-web", "pr-12"], "pr-12"],
    [["pr-fix-login", "pr-fix--login-blog-web"], "pr-fix-login"],
  ])("takes %j as %s", (named, name) => {
    expect(program(named).environment).toMatchObject({
      name,
      isProduction: name === "production",
      isPreview: name.startsWith("pr-"),
    });
  });

  it("follows the variable, and never takes a wrong one as production", () => {
    process.env[ENVIRONMENT_VARIABLE] = "staging";
    expect(program([]).stack.node.id).toBe("staging");
    expect(() => program(["blog"])).toThrow(
      /one environment, got staging in CDKTF_MESOS_ENVIRONMENT, and production/,
    );
    process.env[ENVIRONMENT_VARIABLE] = "stagign";
    expect(() => program([])).toThrow(/must be one of production, staging, pr-\*, got "stagign"/);
  });

  it("writes no stack of production if the variable names one, and the program has no Environment", () => {
    process.env[ENVIRONMENT_VARIABLE] = "staging";
    const app = Testing.app({ outdir: writeProject({}) });
    hosts(new TerraformStack(app, "blog"));

    expect(() => app.synth()).toThrow(/"staging", but the program has no Environment/);
    expect(fs.existsSync(join(app.outdir, "stacks/blog/cdk.tf.json"))).toBe(false);
  });

  it("refuses two at once, and a long name of a preview", () => {
    expect(() => program(["staging", "pr-1"])).toThrow(/got staging and pr-1/);
    expect(() => program([`${LONGEST}x`])).toThrow(/at most 36 characters/);
  });

  it.each([
    [[], /1 to 20 entries/],
    [["eu-staging"], /be words/],
    [["fix-login"], /for previews of such names, write "fix-\*"/],
    [["*"], /be words/],
    [["production"], /leave out production/],
    [["pr", "pr-*"], /another word/],
    [["blog"], /production's stack/],
  ])("refuses the names %j", (names, error) => {
    expect(() => program([], hosts, names)).toThrow(error);
  });

  it("must come first, and once", () => {
    const withTask = (stack: TerraformStack) => {
      const cluster = hosts(stack);
      new MesosTask(stack, "Early", { cluster, taskName: "early", image: "nginx:1.27" });
      return cluster;
    };
    expect(() => program([], withTask)).toThrow(/before all tasks, got "early"/);
    expect(() => new Environment(program([]).production, "Second", { names: ["test"] })).toThrow(
      /one Environment/,
    );
  });

  it("tells previews apart whose names begin alike", () => {
    const owners = ["pr-1-web", "pr-12-web", "prometheus", "staging2-web"].map((one) =>
      environmentOf(NAMES, one),
    );
    expect(owners).toEqual(["pr-1", "pr-12", "production", "production"]);
  });

  it("tells the services and volumes of pr-fix from those of pr-fix-login", () => {
    const [short, long] = [program(["pr-fix"]), program(["pr-fix-login"])];
    const names = [short.task({ taskName: "login-web" }), long.task()].map(({ taskName }) => taskName);

    expect(names).toEqual(["pr-fix-login-web", "pr-fix--login-web"]);
    expect(names.map((one) => environmentOf(NAMES, one))).toEqual(["pr-fix", "pr-fix-login"]);
    expect(() => Volume.fromId(short.cluster, "pr-fix--login-data@agent-1")).toThrow(/of pr-fix,/);
    expect(() => Volume.fromId(long.cluster, "pr-fix-login-data@agent-1")).toThrow(/of pr-fix-login,/);
  });

  it("takes a pattern of another word, and production's stack for production", () => {
    expect(program(["fix-login"], hosts, ["fix-*"]).environment.name).toBe("fix-login");
    process.env[NAMED_VARIABLE] = '["app-main-eu"]';
    const production = new TerraformStack(Testing.app(), "app-main-eu");
    expect(new Environment(production, "Environment", { names: ["app-*"] }).isProduction).toBe(true);
  });
});

describe("production", () => {
  it("has the same stack as without environments", () => {
    const { task, synth } = program([]);
    task({ routes: [{ host: "blog.lan", port: 80 }] });
    const outdir = writeProject({});
    const app = Testing.app({ outdir });
    const stack = new TerraformStack(app, "blog");
    new MesosTask(stack, "web", {
      cluster: hosts(stack),
      taskName: "web",
      image: "nginx:1.27",
      routes: [{ host: "blog.lan", port: 80 }],
    });
    app.synth();

    const plain = JSON.parse(fs.readFileSync(join(outdir, "stacks/blog/cdk.tf.json"), "utf8")) as Template;
    expect(synth().resource).toEqual(plain.resource);
  });

  it("leaves them their host names, in each route with a wildcard or without a host", () => {
    const environmentsIn = (named: string[], hosts: (string | undefined)[]) => {
      const { task, synth } = program(named);
      task({ routes: hosts.map((host) => ({ host, port: 80 })) });
      return (
        JSON.stringify(synth().resource)
          .replaceAll("\\", "")
          .match(/"environments":.*?]/g) ?? []
      );
    };

    for (const host of [undefined, "*.blog.lan"])
      expect(environmentsIn([], [host])).toContain('"environments":["pr-*","staging"]');
    expect(environmentsIn(["staging"], ["*.staging.lan"])).toEqual([]);
  });

  it("cannot take the names of other environments", () => {
    const { task, stack, cluster } = program([]);
    expect(() => task({ taskName: "staging-web" })).toThrow(/'taskName' must not begin with .* staging/);
    expect(() => new Volume(stack, "Data", { cluster, volumeName: "pr-data" })).toThrow(
      /'volumeName' must not begin/,
    );
  });
});

describe("an environment on production's cluster", () => {
  it("is the only stack of its synth, and on own hosts needs no other state", () => {
    const { task, synth, outdir } = program(["staging"]);
    task({ routes: [{ host: "staging.example.com", port: 80 }] });
    const template = synth();

    expect(fs.readdirSync(join(outdir, "stacks"))).toEqual(["staging"]);
    expect(JSON.parse(fs.readFileSync(join(outdir, "manifest.json"), "utf8")).stacks).toEqual({
      staging: expect.objectContaining({ dependencies: [] }),
    });
    expect(JSON.stringify(template)).not.toContain("terraform_remote_state");
    expect(Object.values(template["//"]?.mesos_copies ?? {})).toMatchObject([{ stacks: ["staging"] }]);
  });

  it("has its own names for tasks, jobs, applications, volumes, images and variables, and links only to its own", () => {
    const { task, stack, cluster, synth } = program(["staging"]);
    const volume = new Volume(stack, "Data", { cluster, volumeName: "data" });
    const secrets = { PASSWORD: TaskSecret.fromVariable(stack, "password") };
    const database = task({
      taskName: "database",
      ports: [5432],
      secrets,
      volumes: [{ volume, path: "/data" }],
    });
    new MesosJob(stack, "Migrate", { cluster, jobName: "migrate", image: "nginx:1.27" });
    const image = TaskImage.fromFolder(writeProject({ Dockerfile: "FROM scratch\n" }));
    task({
      image,
      application: "site",
      links: [{ taskName: "database", port: 5432 }],
      startAfterJobs: ["migrate"],
    });
    const template = synth();
    const web = installed(template).find(({ name }) => name === "staging-web");

    expect([database.hostName, volume.volumeName]).toEqual([
      expect.stringMatching(/^staging-database\./),
      "staging-data",
    ]);
    expect(
      installed(template)
        .map(({ name }) => name)
        .sort(),
    ).toEqual(["staging-database", "staging-migrate", "staging-web"]);
    expect(JSON.parse(web?.spec ?? "")).toMatchObject({
      application: "staging-site",
      image: expect.stringContaining("/staging-blog:"),
    });
    expect(Object.keys(template.variable ?? {}).filter((name) => name.includes("password"))).toEqual([
      "staging_password",
    ]);
  });

  it.each<[string, Partial<MesosTaskProps>, RegExp]>([
    ["a route for all hosts", { routes: [{ port: 80 }] }, /'routes' must have a 'host'/],
    [
      "a path of production's host",
      { routes: [{ host: "example.com", path: "/a", port: 80 }] },
      /the word "pr-1"/,
    ],
    ["the host of another preview", { routes: [{ host: "pr-12.example.com", port: 80 }] }, /the word "pr-1"/],
    ["a port of the agents", { hostPorts: [8080] }, /'hostPorts' must be empty/],
    [
      "production's secret in AWS",
      { secrets: { A: TaskSecret.fromParameter("/production/key") } },
      /the word "pr"/,
    ],
  ])("refuses %s", (_, props, error) => {
    expect(() => program(["pr-1"]).task(props)).toThrow(error);
  });

  it("refuses production's repository of backups", () => {
    const { stack, cluster } = program(["staging"]);
    const volume = new Volume(stack, "Data", { cluster, volumeName: "data" });
    const props = {
      volume,
      schedule: "04:00",
      timeZone: "UTC",
      keep: 1,
      password: TaskSecret.fromVariable(stack, "key"),
    };

    expect(() => new VolumeBackup(stack, "Shared", { ...props, repository: "/backups" })).toThrow(
      /'repository' must have/,
    );
    expect(new VolumeBackup(stack, "Own", { ...props, repository: "/backups/staging" }).jobName).toMatch(
      /^staging-/,
    );
  });

  it("claims its tasks and volumes, in case its state gets lost", () => {
    const { stack, cluster, task, synth } = program(["staging"]);
    task({
      volumes: [{ volume: new Volume(stack, "Data", { cluster, volumeName: "data" }), path: "/data" }],
    });

    expect(JSON.stringify(synth())).toMatch(
      /^(?=.*--project=cdktf-mesos)(?=.* claim \S+ staging cdktf-mesos )/,
    );
  });

  it("cannot mount production's volume by its id", () => {
    const [staging, production] = [program(["staging"]), program([])];
    const imported = MesosCluster.fromCluster(
      new TerraformStack(production.stack.node.root, "tasks"),
      "Mesos",
      production.cluster,
    );

    expect(() => Volume.fromId(staging.cluster, "data@agent-1")).toThrow(/'volumeId' must .* of staging/);
    expect(Volume.fromId(staging.cluster, "staging-data@agent-1").volumeName).toBe("staging-data");
    expect(Volume.fromId(imported, "data@agent-1").volumeName).toBe("data");
  });

  it("refuses a value of production's stack", () => {
    const { task, production, synth } = program(["staging"]);
    task({ environment: { NAME: new TerraformVariable(production, "name", {}).stringValue } });

    expect(synth).toThrow(/must not use values of another stack, got one of blog/);
  });

  it.each([
    ["staging", undefined, "keep"],
    ["pr-1", undefined, "delete"],
    ["pr-1", false, "keep"],
  ])("in %s with deleteOnRemoval %s, a destroy will %s the data", (name, deleteOnRemoval, fate) => {
    const { stack, cluster, synth } = program([name]);
    new Volume(stack, "Data", { cluster, volumeName: "data", deleteOnRemoval });

    expect(JSON.stringify(synth()).match(/"fate":"\w+"/g)).toEqual([`"fate":"${fate}"`]);
  });

  it("on AWS reads only the cluster's own output from production's state", () => {
    const { task, production, stack, synth } = program(["staging"], onAws);
    new S3Backend(production, { bucket: "states", key: "production", region: "eu-west-1" });
    new S3Backend(stack, { bucket: "states", key: "staging", region: "eu-west-1" });
    task({ routes: [{ host: "staging.example.com", port: 80 }] });
    const template = synth();

    expect(Object.values(template.data?.terraform_remote_state ?? {})).toMatchObject([
      { backend: "s3", config: { key: "production" } },
    ]);
    expect(JSON.stringify(template)).not.toMatch(/cross-stack-output|aws_instance\./);
  });

  it("refuses production's state, and a local one beside a remote one", () => {
    const [same, local] = [program(["staging"]), program(["staging"])];
    for (const stack of [same.production, same.stack]) new LocalBackend(stack, { path: "/states/blog" });
    new S3Backend(local.production, { bucket: "states", key: "production", region: "eu-west-1" });

    expect(same.synth).toThrow(/a state of its own/);
    expect(local.synth).toThrow(/a remote state if production has one/);
  });

  it("refuses a synth after which cdktf would delete the local state of a workspace", () => {
    const { production, synth } = program(["staging"]);
    const folder = join(App.of(production).outdir, "stacks", production.node.id, "terraform.tfstate.d/test");
    fs.mkdirSync(folder, { recursive: true });

    expect(synth).toThrow(/would delete the states of the workspaces/);
  });
});

describe("the longest names that production accepts", () => {
  const compose = `services: { web: { image: "example/web:1", volumes: ["uploads:/uploads"] }, ${"s".repeat(60)}: { image: "a:1" } }
volumes: { uploads: {} }`;

  it.each([
    ["production", hosts],
    ["staging", hosts],
    ["pr-10", hosts],
    [LONGEST, hosts],
    [LONGEST, onAws],
  ])("work in %s", (name, create) => {
    const { task, stack, cluster, synth } = program([name], create);
    if (create === onAws) new AwsProvider(stack, "Aws", { region: "eu-west-1" });
    const volume = new Volume(stack, "Data", {
      cluster,
      volumeName: "v".repeat(32),
      ...(create === onAws && { sizeGiB: 1 }),
    });
    const [first, second, jobName] = ["t".repeat(62) + "1", "t".repeat(62) + "2", "j".repeat(63)];
    const image = TaskImage.fromFolder(writeProject({ Dockerfile: "FROM scratch\n" }), {
      name: "i".repeat(63),
    });
    new MesosJob(stack, "Job", { cluster, jobName, image });
    task({ taskName: first, application: "a".repeat(63), ports: [80], volumes: [{ volume, path: "/data" }] });
    task({ taskName: second, links: [{ taskName: first, port: 80 }], startAfterJobs: [jobName] });
    const password = TaskSecret.fromVariable(stack, "key");
    const schedule = { schedule: "04:00", timeZone: "UTC", keep: 1 };
    new VolumeBackup(stack, "Backup", { volume, password, repository: `/backups/${name}`, ...schedule });
    const props = {
      cluster,
      applicationName: "c".repeat(27),
      files: [writeProject({ "compose.yaml": compose })],
    };
    const application = withKnownImages(() => new ComposeApplication(stack, "Application", props));
    const volumes = [volume, application.volume].map((one) => one?.volumeName ?? "");
    const names = [...installed(synth()).map((one) => one.name), ...volumes];

    expect(new Set(names).size).toBe(8);
    for (const one of names) expect([environmentOf(NAMES, one), one.length <= 63]).toEqual([name, true]);
  });

  it.each(["pr-9", "pr-10", "staging"])("stay readable in %s", (name) => {
    const { stack, cluster } = program([name]);
    const files = [writeProject({ "compose.yaml": compose })];
    const props = { cluster, applicationName: "customer-portal-server", files };
    const application = withKnownImages(() => new ComposeApplication(stack, "Application", props));

    expect([application.task("web").taskName, application.volume?.volumeName]).toEqual([
      `${name}-customer-portal-server-web`,
      `${name}-customer-portal-server-data`,
    ]);
  });

  it("are the longest in other environments too, unless they begin with the environment's", () => {
    const { stack, cluster } = program(["pr-fix-login"]);
    const add = (volumeName: string) => new Volume(stack, volumeName, { cluster, volumeName }).volumeName;

    expect(() => add("v".repeat(33))).toThrow(/at most 32 characters, got "v+"/);
    expect(add(`pr-fix-login-${"v".repeat(32)}`)).toBe(`pr-fix--login-${"v".repeat(32)}`);
  });
});

it("an environment with a cluster of its own keeps its names and its routes", () => {
  process.env[NAMED_VARIABLE] = '["staging"]';
  const environment = new Environment(new TerraformStack(Testing.app(), "blog"), "Environment", {
    names: NAMES,
  });
  const cluster = environment.use(hosts(environment.stack, "192.0.2.21"));
  const props = { cluster, taskName: "web", image: "nginx:1.27", routes: [{ port: 80 }] };

  expect(new MesosTask(environment.stack, "Web", props).taskName).toBe("web");
});

describe("a Compose application", () => {
  const FILES = {
    "compose.yaml": `
services:
  web:
    build: .
    env_file: [web.env]
    environment: { PASSWORD: "\${PASSWORD:?}", SITE: "https://\${CDKTF_MESOS_ENVIRONMENT}.example.com" }
    secrets: [key]
    configs: [variables]
    volumes: ["./.env:/app/.env:ro", "./settings:/settings:ro"]
secrets:
  key: { file: ./key.txt }
configs:
  variables: { file: ./web.env }
`,
    Dockerfile: "FROM scratch\n",
    ".dockerignore": "*\n",
    "settings/site.ini": "a=b",
  };
  const secretsOf = (name: string, ending: string): Files => ({
    [`.env${ending}`]: `PASSWORD=password-of-${name}`,
    [`web.env${ending}`]: `TOKEN=token-of-${name}`,
    [`key.txt${ending}`]: `key-of-${name}`,
    [`settings/.env${ending}`]: `NESTED=nested-of-${name}`,
  });

  function declare(name: string, files: Files, inProduction = false) {
    const [made, folder] = [program([name]), writeProject({ ...FILES, ...files })];
    const props = { cluster: made.cluster, applicationName: "blog", files: [folder] };
    const scope = inProduction ? made.production : made.stack;
    return { ...made, application: withKnownImages(() => new ComposeApplication(scope, "Blog", props)) };
  }

  function savedSecrets(folder: string): string[] {
    const files = fs.readdirSync(join(folder, "secrets"), { recursive: true, withFileTypes: true });
    return files
      .flatMap((one) => (one.isFile() ? fs.readFileSync(join(one.parentPath, one.name), "utf8") : []))
      .sort();
  }

  it.each([
    ["production", "production", "blog-web"],
    ["staging", "staging", "staging-blog-web"],
    ["pr-7", "pr", "pr-7-blog-web"],
  ])("in %s gets only its own secrets", (name, group, taskName) => {
    const all = {
      "settings/.env.production": "NAMED=named-of-production",
      ...secretsOf("production", ""),
      ...secretsOf("staging", ".staging"),
      ...secretsOf("pr", ".pr"),
    };
    const reads = jest.spyOn(jest.requireActual<typeof fs>("node:fs"), "readFileSync");
    const { application, synth, folder } = declare(name, all);
    synth();
    const read = reads.mock.results.flatMap(
      ({ value }) => String(value).match(/(?<=\w-of-)(?:production|staging|pr)$/) ?? [],
    );
    reads.mockRestore();

    expect(application.task("web").taskName).toBe(taskName);
    expect(savedSecrets(folder)).toEqual([
      `https://${name}.example.com`,
      ...["key", "password", "token"].map((one) => `${one}-of-${group}`),
    ]);
    expect(new Set(read)).toEqual(new Set([group]));
  });

  it("leaves its ports closed in staging, with the portCidrs that new writes", () => {
    const files = [
      writeProject({ "compose.yaml": 'services: { web: { image: "a:1", ports: ["8080:80", "2222:22"] } }' }),
    ];
    const published = (name: string) => {
      const { stack, cluster, synth } = program([name]);
      const services = { web: { routes: [{ host: `${name}.example.com`, port: 80 }] } };
      const props = { cluster, files, services, portCidrs: ["192.0.2.1/32"] };
      withKnownImages(() => new ComposeApplication(stack, "Notes", props));
      return JSON.stringify(synth()).includes("2222");
    };

    expect(["production", "staging"].map(published)).toEqual([true, false]);
  });

  it("needs none of production's files, and does not fall back on them", () => {
    expect(declare("staging", secretsOf("staging", ".staging")).application.applicationName).toBe(
      "staging-blog",
    );
    expect(() => declare("staging", secretsOf("production", ""))).toThrow(/no file ".*\/\.env\.staging"/);
  });

  it("names its own file for a variable that is missing", () => {
    expect(() => declare("pr-7", { ...secretsOf("pr", ".pr"), ".env.pr": "" })).toThrow(
      /PASSWORD needs a value; set it in \.env\.pr/,
    );
  });

  it("needs its own copy of an optional env_file that production has", () => {
    const compose = "services: { web: { build: ., env_file: [{ path: web.env, required: false }] } }";

    expect(() => declare("staging", { "compose.yaml": compose })).not.toThrow();
    expect(() => declare("staging", { "compose.yaml": compose, "web.env": "A=1" })).toThrow(
      /web\.env\.staging/,
    );
  });

  it("does not build production's files into its image, unless .dockerignore asks for them", () => {
    const files = { ...secretsOf("staging", ".staging"), "key.txt": "a" };
    const built = (ignored: string) => {
      const { synth, folder } = declare("staging", { ...files, ".dockerignore": ignored });
      const [build] = [...metadataOf(synth()).values()].flatMap(({ image }) => image?.build ?? []);
      return fs.readdirSync(join(folder, build?.files ?? "", "context"));
    };

    expect(built("")).toEqual(["Dockerfile", "settings"]);
    expect(built("!key.txt")).toContain("key.txt");
    expect(() =>
      declare("staging", { ...files, ".dockerignore": "", Dockerfile: "FROM a\nCOPY key.txt /" }),
    ).toThrow(/must not have production's .*key\.txt/);
  });

  it("does not take production's files for its own because of their folder's name", () => {
    const files = environmentFiles(program(["staging"]).stack, "/code/deploy", "/code/staging-tools");
    const paths = ["../staging-tools/.env", "../staging-tools/staging.env", "staging/.env"];

    expect(paths.map((path) => files?.ownFile(path))).toEqual([`${paths[0]}.staging`, paths[1], paths[2]]);
  });

  it("is refused in production's stack, where it would read production's secrets", () => {
    expect(() => declare("staging", {}, true)).toThrow(/would read production's secrets/);
  });
});

describe("an image from a folder", () => {
  const tagOf = (name: string, files: Files) =>
    program([name])
      .task({ image: TaskImage.fromFolder(writeProject({ Dockerfile: "FROM scratch\n", ...files })) })
      ._image.slice(-16);

  it("has the same version in all environments, whichever of their files a computer has", () => {
    expect(tagOf("staging", { ".env.staging": "A=1" })).toBe(tagOf("production", { ".env.pr": "A=2" }));
  });

  it("does not take production's .env into another environment", () => {
    for (const file of [".env", ".env.production"])
      expect(() => tagOf("staging", { [file]: "A=1" })).toThrow(/must not have production's/);
  });
});
