import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import type { Server } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";

import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { Fn, TerraformStack, TerraformVariable } from "cdktf";

import { ComposeApplication, MesosTask, TaskFile, TaskSecret } from "../../lib";
import { AUTHORITY_KEY, NODE_SECRETS } from "../../lib/machine/setup/machine-secrets";
import { sha256 } from "../../lib/contracts/hash";
import { listenInside } from "../../simulation/aws/account/machine-listener";
import { namespaceMode } from "../../simulation/aws/account/namespace";
import { type Rehearsal, startRehearsal } from "../../simulation/rehearsal";
import type { Machine } from "../../simulation/rehearsal/machine";
import { fetchSecretsWith } from "../../simulation/terraform/stored-secrets";
import { writeProject } from "../compose/projects";
import { shipped } from "../rootfs/sandbox";
import { LOGIN, nodePreload } from "../support/aws-api";
import { SecretStore } from "../support/secret-store";
import { testCluster } from "../support/stacks";
import {
  describeTerraform,
  StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";
import { filesWith } from "./contents";
import { bash, startedTaskPid, taskEnvironment } from "./running-task";

/** One value for each way of a secret, as the variable of its name has it. */
const SECRETS = {
  access_key: "ASIACANARYOFTHEKEY01",
  secret_key: "canary+of/the+secret+key+0123456789abcdef",
  session_token: "canary+of/the+session+token==",
  cluster_secret: "canary of the cluster's secret",
  registry_auth: '{"auths":{"registry.example":{"auth":"bWU6Y2FuYXJ5LW9mLXRoZS1yZWdpc3RyeQ=="}}}',
  task_secret: 'canary of "the task\'s" \\ secret é\nline two',
} as const;

const base64 = (text: string) => Buffer.from(text).toString("base64");

/** What AWS keeps for a task. */
const STORED = 'canary that AWS keeps, "quoted"\nline two';

/** What is derived from the cluster's secret, and handed to machines. */
const PASSWORDS = [...NODE_SECRETS, AUTHORITY_KEY].map(({ purpose }) =>
  sha256(`${purpose}:${SECRETS.cluster_secret}`),
);

/** Every form a secret could be found in: as it is, in JSON, in base64, and as what somebody could guess it by. */
const formsOf = (secret: string) => [
  secret,
  JSON.stringify(secret).slice(1, -1),
  base64(secret),
  sha256(secret),
  sha256(base64(secret)),
];

/** Of that, and of what masters log in there with. */
const STORED_CANARIES = [STORED, LOGIN.SecretAccessKey, LOGIN.Token].flatMap(formsOf);

const CANARIES = [...Object.values(SECRETS).flatMap(formsOf), "Y2FuYXJ5LW9mLXRoZS1yZWdpc3RyeQ", ...PASSWORDS];

/** Variables of a Compose file, none of which looks like a password. */
const WRITTEN = {
  LICENSE: "canary-of-compose",
  LINES_OF_TEXT: 'é u\u0308 "%{a}" \\\n😀\n',
  EMPTY: "",
  "discovery.type": "single-node",
  "Logging:Level[0]-a": "1",
  PATH: "/app/bin:/usr/bin:/bin",
  HOME: "/tmp",
  LD_LIBRARY_PATH: "/app/lib",
  ...Object.fromEntries(Array.from({ length: 300 }, (_, index) => [`SETTING_${index}`, `value ${index}`])),
};

/** The deploy fails unless the job and the health check get their values. */
function composeFile(): string {
  const common = {
    image: "weaveworksdemos/catalogue-db:0.3.0",
    environment: WRITTEN,
    mem_reservation: "32m",
  };
  const test = `test "$$LICENSE" = ${WRITTEN.LICENSE}`;
  const web = {
    entrypoint: ["/bin/sleep", "infinity"],
    restart: "always",
    healthcheck: { test, interval: "2s" },
    depends_on: { first: { condition: "service_completed_successfully" } },
  };
  return JSON.stringify({
    services: { first: { ...common, entrypoint: ["/bin/sh", "-c", test] }, web: { ...common, ...web } },
  });
}

/** Where an agent keeps the files of a running task. */
const IN_MEMORY = "demo-agent-1:/run/mesos/containers/ID/config 600 in 755";

/** The arguments of all processes there were, as far as they lived long enough to be seen. */
class ProcessList {
  public readonly seen = new Set<string>();
  private readonly timer = setInterval(() => this.look(), 40);

  public stop(): void {
    clearInterval(this.timer);
  }

  private look(): void {
    for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
      try {
        this.seen.add(readFileSync(`/proc/${pid}/cmdline`, "utf8"));
      } catch {
        // it has ended
      }
    }
  }
}

describeTerraform("a deploy with traceable secrets", () => {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-canary-"));
  const processes = new ProcessList();
  let rehearsal: Rehearsal;
  let project: TerraformProject;
  let stack: StackFolder;
  let printed = "";
  let listeners: Server[] = [];

  beforeAll(async () => {
    rehearsal = await startRehearsal({ directory: join(directory, "rehearsal") });
    project = await terraformProject(rehearsal.hooks);
    project.synth((app) => build(new TerraformStack(app, "canary")));
    mkdirSync(join(directory, "tmp"));
    stack = new StackFolder(project.stack("canary").directory, {
      ...process.env,
      ...project.provider.env,
      HOME: join(project.directory, "home"),
      TF_CLI_CONFIG_FILE: join(project.directory, "terraform.rc"),
      TF_LOG: "",
      // Terraform writes there what it uploads
      TMPDIR: join(directory, "tmp"),
      ...Object.fromEntries(Object.entries(SECRETS).map(([name, secret]) => [`TF_VAR_${name}`, secret])),
    });
  });
  afterAll(async () => {
    processes.stop();
    for (const listener of listeners) listener.close();
    await project.close();
    await rehearsal.close();
    rmSync(directory, { recursive: true });
  });

  function build(scope: TerraformStack): void {
    const secret = (name: keyof typeof SECRETS) => {
      const variable = new TerraformVariable(scope, name, { type: "string", sensitive: true });
      variable.overrideLogicalId(name);
      variable.addOverride("ephemeral", true);
      return variable.stringValue;
    };
    const keys = {
      accessKey: secret("access_key"),
      secretKey: secret("secret_key"),
      token: secret("session_token"),
    };
    new AwsProvider(scope, "Aws", { region: "eu-west-1", ...keys });
    new NullProvider(scope, "Null");
    const cluster = testCluster(scope, {
      agentCount: 1,
      adminCidrs: ["127.0.0.0/8"],
      ssh: { privateKeyFile: rehearsal.privateKeyFile, port: rehearsal.sshPort },
      clusterSecret: secret("cluster_secret"),
      tls: true,
      registryAuth: secret("registry_auth"),
    });
    const secrets = {
      PASSWORD: TaskSecret.fromTerraform(secret("task_secret")),
      STORED: TaskSecret.fromParameter("/canary"),
    };
    const files = {
      "/run/secrets/password": TaskFile.fromSecret(secrets.PASSWORD),
      "/run/secrets/stored": TaskFile.fromSecret(secrets.STORED),
    };
    // a task with files starts as on a real agent, where Mesos passes its variables in an argument
    for (const [taskName, own] of Object.entries({
      quiet: { secrets },
      victim: { secrets },
      files: { files },
    })) {
      const image = "weaveworksdemos/catalogue-db:0.3.0";
      const command = ["/bin/sleep", "infinity"];
      const common = { cluster, image, command, startTimeoutSec: 20, keepImageVolumes: false };
      new MesosTask(scope, taskName, { ...common, taskName, ...own });
    }
    new ComposeApplication(scope, "Blog", {
      cluster,
      files: [writeProject({ "compose.yaml": composeFile() })],
      services: {
        first: { keepImageVolumes: false },
        web: {
          secrets: { PASSWORD: TaskSecret.fromTerraform(Fn.upper("mixed")) },
          keepImageVolumes: false,
          startTimeoutSec: 60,
        },
      },
    });
  }

  /** Makes the masters load the module that `keepSecret` writes. Without that, their script fails before it sends a request. */
  function redirectAws(): void {
    const script = join(directory, "fetch-secrets");
    const text = readFileSync(shipped("machines/scripts/launcher/bin/fetch-secrets"), "utf8");
    writeFileSync(script, text.replace("@NODE@", "@NODE@ --require /etc/simulated-aws.js"), { mode: 0o755 });
    fetchSecretsWith(script, stack.directory);
  }

  /** Makes a simulated AWS answer the master that is there now. */
  async function keepSecret(): Promise<void> {
    const store = new SecretStore(directory);
    const { root } = master();
    const holder = Number(readFileSync(join(root, "../holder.pid"), "utf8"));
    const [metadata, api] = (listeners = await listenInside(holder, await namespaceMode(), [0, 0]));
    store.serve(metadata as Server, api as Server);
    store.kept["ssm:/canary"] = STORED;
    const preload = nodePreload(metadata as Server, api as Server, store.authority);
    writeFileSync(join(root, "etc/simulated-aws.js"), preload);
  }

  async function apply(...args: string[]) {
    redirectAws();
    writeFileSync(join(stack.directory, "plan.json"), JSON.stringify(await stack.planJson(...args)));
    const run = await stack.apply(...args);
    printed += run.output;
    return run;
  }

  /** Where secrets are found: machine and path, and who may read it there; on one machine, where it is named. */
  function found(machine = "", canaries = CANARIES): string[] {
    const files = [directory, project.directory].flatMap((folder) => filesWith(folder, ...canaries));
    return files
      .map(placeOf)
      .sort()
      .filter((place) => place.startsWith(machine));
  }

  function placeOf(file: string): string {
    for (const { id, name } of rehearsal.machines()) {
      const { root } = rehearsal.machine(id) as Machine;
      if (!file.startsWith(`${root}/`)) continue;
      const mode = (path: string) => (statSync(path).mode & 0o777).toString(8);
      const path = relative(root, file)
        .replace(/-\d{14}/, "-GENERATION")
        .replace(/[\da-f-]{36}/, "ID");
      return `${name}:/${path} ${mode(file)} in ${mode(dirname(file))}`;
    }
    return file;
  }

  const master = () =>
    rehearsal.machine(rehearsal.machines().find(({ name }) => name === "demo-master-1")?.id ?? "") as Machine;
  const agent = () =>
    rehearsal.machine(rehearsal.machines().find(({ name }) => name === "demo-agent-1")?.id ?? "") as Machine;

  /** Scripts of provisioners in their user's home that are not empty, or are old. */
  const scripts = (machine: Machine) =>
    readdirSync(join(machine.root, "home/ubuntu")).filter((name) => {
      const { size, mtimeMs } = statSync(join(machine.root, "home/ubuntu", name));
      return name.endsWith(".sh") && (size > 0 || mtimeMs === 0);
    });
  const leftAt = (script: string) => statSync(join(agent().root, "home/ubuntu", script)).mtimeMs;

  it("fails as planned while it uploads them", async () => {
    const { code, output } = await apply(
      "-var",
      'registry_auth={"registry.example":{"auth":"bWU6Y2FuYXJ5"}}',
    );

    expect({ code, output }).toMatchObject({
      code: 1,
      output: expect.stringContaining("REGISTRY_AUTH_JSON must be a configuration of Docker"),
    });
  });

  it("leaves the unused upload in a private folder", () => {
    expect(found("demo-agent-1:")).toEqual(["demo-agent-1:/home/ubuntu/.cdktf-mesos/join.env 644 in 700"]);
  });

  it("leaves the failed script there too, and none in a public folder", () => {
    const [script = "", ...others] = scripts(agent());

    expect(others).toEqual([]);
    expect(readFileSync(join(agent().root, "home/ubuntu", script), "utf8")).toContain("join-node");
    expect(readdirSync(join(agent().root, "tmp"))).toEqual([]);
    utimesSync(join(agent().root, "home/ubuntu", script), 0, 0);
  });

  it("continues, and fails in the middle of starting a task", async () => {
    await keepSecret();
    rehearsal.plan({ victim: "crash" });

    const { code, output } = await apply();

    expect({ code, output }).toMatchObject({
      code: 1,
      output: expect.stringContaining("a crash that was planned"),
    });
  });

  it("has cleaned up after the first failure, and holds secrets in definitions and logins only", () => {
    expect(scripts(agent()).filter((script) => leftAt(script) === 0)).toEqual([]);
    expect(found()).toEqual([
      "demo-agent-1:/etc/cdktf-mesos/secrets/curl 600 in 700",
      "demo-agent-1:/etc/cdktf-mesos/secrets/weave 600 in 700",
      IN_MEMORY,
      "demo-master-1:/etc/cdktf-mesos/secrets/curl 600 in 700",
      "demo-master-1:/etc/cdktf-mesos/secrets/weave 600 in 700",
      "demo-master-1:/opt/cdktf-mesos/launcher/tasks/files-1-GENERATION.json 600 in 700",
      "demo-master-1:/opt/cdktf-mesos/launcher/tasks/quiet-1-GENERATION.json 600 in 700",
      "demo-master-1:/opt/cdktf-mesos/launcher/tasks/victim-1-GENERATION.json 600 in 700",
    ]);
  });

  it("succeeds in the end", async () => {
    rehearsal.plan({});

    expect(await apply()).toMatchObject({ code: 0 });
    for (const task of ["quiet-1", "victim-1"]) {
      await startedTaskPid(agent(), task);
      expect(await taskEnvironment(agent(), task)).toMatchObject({ PASSWORD: SECRETS.task_secret, STORED });
    }
    const pid = await startedTaskPid(agent(), "files-1");
    const files = await bash(agent(), 'cat "/proc/$1/root"/run/secrets/{password,stored}', pid);
    expect(files).toBe(SECRETS.task_secret + STORED);
  });

  it("holds secrets nowhere but in definitions of tasks and logins of machines, which only root reads", () => {
    expect(found()).toEqual([
      "demo-agent-1:/etc/cdktf-mesos/secrets/curl 600 in 700",
      "demo-agent-1:/etc/cdktf-mesos/secrets/weave 600 in 700",
      IN_MEMORY,
      "demo-master-1:/etc/cdktf-mesos/secrets/curl 600 in 700",
      "demo-master-1:/etc/cdktf-mesos/secrets/weave 600 in 700",
      "demo-master-1:/opt/cdktf-mesos/launcher/tasks/files-1-GENERATION.json 600 in 700",
      "demo-master-1:/opt/cdktf-mesos/launcher/tasks/quiet-1-GENERATION.json 600 in 700",
      "demo-master-1:/opt/cdktf-mesos/launcher/tasks/victim-1-GENERATION.json 600 in 700",
    ]);
  });

  it("passes on all variables of a Compose file, and keeps them in private files only", async () => {
    const read =
      'for one in $(pgrep -x sleep); do if grep -qz ^LICENSE= "/proc/$one/environ"; then cat "/proc/$one/environ"; fi; done';
    expect((await bash(agent(), read)).split("\0")).toEqual(
      expect.arrayContaining(Object.entries(WRITTEN).map((pair) => pair.join("="))),
    );
    const places = found("", formsOf(WRITTEN.LICENSE));
    expect(places).toContain(
      "demo-master-1:/opt/cdktf-mesos/launcher/tasks/blog-web-1-GENERATION.json 600 in 700",
    );
    expect(places.filter((place) => !/ 600 in 700$|\/stacks\/canary\/secrets\//.test(place))).toEqual([]);
    expect(printed).not.toContain(WRITTEN.LICENSE);
  });

  it("keeps secrets from AWS only in memory, and stores the masters' AWS credentials nowhere", () => {
    expect(found("", STORED_CANARIES)).toEqual([IN_MEMORY]);
  });

  it("plans a change when only the value of a secret changes", async () => {
    const plan = await stack.plan("-detailed-exitcode", "-var", "task_secret=another canary");

    expect(plan).toMatchObject({ code: 2 });
    for (const canary of [...CANARIES, ...formsOf("another canary")])
      expect(plan.output).not.toContain(canary);
  });

  it("prints no secret, and starts no process with one", () => {
    processes.stop();
    // what is looked for is found where it is
    const seen = [...processes.seen];
    for (const program of ["mesos-execute", "stage-secrets", "join-node", "fetch-secrets"]) {
      expect(seen.some((line) => line.includes(program))).toBe(true);
    }
    for (const canary of [...CANARIES, ...STORED_CANARIES]) {
      expect(seen.filter((line) => line.includes(canary))).toEqual([]);
      expect(printed).not.toContain(canary);
    }
  });

  it("leaves no secret after a destroy", async () => {
    const { code, output } = await stack.destroy();
    printed += output;

    expect({ code, output }).toMatchObject({ code: 0 });
    expect(found()).toEqual([]);
    expect(master()).toBeUndefined();
  });
});
