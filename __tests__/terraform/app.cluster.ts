import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { NodeRole } from "../../lib/machine/setup/machine-files";
import { AUTHORITY_KEY, NODE_SECRETS, type NodeSecret } from "../../lib/machine/setup/machine-secrets";
import { sha256 } from "../../lib/contracts/hash";
import { SOCK_SHOP_SERVICES } from "../../lib/sock-shop/services";
import { applyLine } from "../../client/terraform/apply-line";
import { startRehearsal, type Rehearsal } from "../../simulation/rehearsal";
import type { Machine } from "../../simulation/rehearsal/machine";
import { serviceStatus } from "../../simulation/rehearsal/service-status";
import {
  describeTerraform,
  StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";
import { setVariables, synthApp } from "./app-project";
import { filesWith } from "./contents";
import { bash, taskPid } from "./running-task";

const ACCESS_KEY = "AKIACANARYFORACCESS1";
const SECRET_KEY = "canary/for+the/secret+access+key+abcdefg";
/** The replica of every service. The shop has a route instead of its edge router. */
const UNITS = SOCK_SHOP_SERVICES.filter(({ name }) => name !== "edge-router")
  .map(({ name }) => `${name}-1`)
  .sort();
const CLUSTER_SECRET = "canary for the secret of the cluster";

const SECRETS: readonly NodeSecret[] = [...NODE_SECRETS, { ...AUTHORITY_KEY, roles: ["master", "agent"] }];

/** A cluster's passwords, as everybody computes them who knows its secret. */
function passwords(secret: string, role?: NodeRole): string[] {
  return SECRETS.filter(({ roles }) => role === undefined || roles.includes(role)).map(({ purpose }) =>
    sha256(`${purpose}:${secret}`),
  );
}

/** Where machines keep the passwords of Mesos' pages and of Weave, for root alone. */
const LOGIN = /\/etc\/cdktf-mesos\/secrets\/(curl|weave)$/;

/** Checksum of what a machine is handed. */
function handedChecksum(role: NodeRole, secret: string): string {
  const names = SECRETS.filter(({ roles }) => roles.includes(role)).map(({ name }) => name);
  const values = passwords(secret, role);
  return sha256(names.map((name, index) => `${name}="${values[index]}"\n`).join(""));
}

describeTerraform("the demo shop, with keys of an account and a secret", () => {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-app-"));
  let rehearsal: Rehearsal;
  let project: TerraformProject;
  const stacks = {} as { mesos: StackFolder; shop: StackFolder };
  let printed = "";

  beforeAll(async () => {
    rehearsal = await startRehearsal({ directory: join(directory, "rehearsal") });
    project = await terraformProject(rehearsal.hooks);
    synthApp(project, { CDKTF_MESOS_AGENT_COUNT: "2" });
    setVariables(project, {
      private_key_file: "~/rehearsal/id_ed25519",
      aws_key_name: "demo",
      admin_cidrs: ["127.0.0.0/8"],
      ssh_port: rehearsal.sshPort,
    });
    mkdirSync(join(directory, "tmp"));
    stacks.mesos = withKeys("mesos");
    stacks.shop = withKeys("sock-shop");
  });
  afterAll(async () => {
    await project.close();
    await rehearsal.close();
    rmSync(directory, { recursive: true });
  });

  function withKeys(stack: string): StackFolder {
    return new StackFolder(project.stack(stack).directory, {
      ...process.env,
      ...project.provider.env,
      HOME: directory,
      TF_CLI_CONFIG_FILE: join(project.directory, "terraform.rc"),
      TF_LOG: "",
      // Terraform writes there what it uploads
      TMPDIR: join(directory, "tmp"),
      TF_VAR_access_key: ACCESS_KEY,
      TF_VAR_secret_key: SECRET_KEY,
      TF_VAR_cluster_secret: CLUSTER_SECRET,
    });
  }

  async function run(stack: StackFolder, command: "plan" | "apply" | "destroy", ...args: string[]) {
    const run = await stack[command](...args);
    printed += run.output;
    return run;
  }

  async function savePlan(stack: StackFolder): Promise<void> {
    const json = JSON.stringify(await stack.planJson());
    writeFileSync(join(stack.directory, "plan.json"), json);
  }

  function machine(part: string): Machine {
    const id = rehearsal.machines().find(({ name }) => name === `sock-shop-${part}`)?.id ?? "";
    return rehearsal.machine(id) as Machine;
  }

  const master = () => machine("master-1");

  /** Process ids of all tasks, wherever Mesos put them; an empty text where none runs. */
  const pids = () =>
    Promise.all(
      UNITS.map(async (task) =>
        (await Promise.all(["agent-1", "agent-2"].map((agent) => taskPid(machine(agent), task)))).join(""),
      ),
    );

  /** What the cluster's passwords are derived from where there is no secret of its own. */
  const secretOfKey = () => sha256(`${readFileSync(rehearsal.privateKeyFile, "utf8")}sock-shop`);

  function expectNoCanary(): void {
    const secrets = [CLUSTER_SECRET, secretOfKey()];
    const canaries = [ACCESS_KEY, SECRET_KEY, ...secrets, ...secrets.flatMap((secret) => passwords(secret))];
    for (const folder of [directory, project.directory]) {
      expect(filesWith(folder, ...canaries).filter((file) => !LOGIN.test(file))).toEqual([]);
    }
    for (const canary of canaries) expect(printed).not.toContain(canary);
  }

  /** Checksum of what a machine has been handed. */
  const handed = (part: string) => bash(machine(part), "cat /etc/cdktf-mesos/secrets/joined");

  it("makes the cluster", async () => {
    await savePlan(stacks.mesos);

    expect(await run(stacks.mesos, "apply")).toMatchObject({ code: 0 });
    expect(
      rehearsal
        .machines()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(["sock-shop-agent-1", "sock-shop-agent-2", "sock-shop-master-1"]);
  });

  it("has sent each machine the passwords of its role", async () => {
    const [master = "", agent = ""] = (["master", "agent"] as const).map((role) =>
      handedChecksum(role, CLUSTER_SECRET),
    );

    expect(await Promise.all(["master-1", "agent-1", "agent-2"].map(handed))).toEqual(
      [master, agent, agent].map((checksum) => `${checksum}\n`),
    );
  });

  it("sends a rejoining machine passwords derived from the private key if there is no secret", async () => {
    const addresses = Object.keys(await stacks.mesos.resources());
    const address = addresses.find((name) => name.startsWith("null_resource.Cluster_Join_Agent2_"));

    // The agent's router follows its join.
    expect(await run(stacks.mesos, "apply", `-replace=${address}`, "-var", "cluster_secret=")).toMatchObject({
      code: 0,
      output: expect.stringContaining("2 added, 0 changed, 2 destroyed"),
    });
    expect(await handed("agent-2")).toBe(`${handedChecksum("agent", secretOfKey())}\n`);
    expect(await handed("agent-1")).toBe(`${handedChecksum("agent", CLUSTER_SECRET)}\n`);
    // Its tasks get their rules only with the cluster's own passwords.
    expect(await run(stacks.mesos, "apply", `-replace=${address}`)).toMatchObject({ code: 0 });
  });

  it("reports the missing prerequisites of a master", async () => {
    const program = "/usr/local/bin/mesos-execute";
    await bash(master(), 'mv "$1" "$1.away"', program);
    await savePlan(stacks.shop);

    const { code, output } = await run(stacks.shop, "apply");

    await bash(master(), 'mv "$1.away" "$1"', program);
    expect({ code, output }).toMatchObject({
      code: 1,
      output: expect.stringContaining("install-launcher: this host lacks: mesos-execute; a launcher needs"),
    });
    expect(await serviceStatus(rehearsal)).toEqual([]);
  });

  it("resumes in the next deploy: the database first, then the catalogue", async () => {
    const { code, output } = await run(stacks.shop, "apply");

    expect({ code, output }).toMatchObject({ code: 0 });
    const events = output.split("\n").map(applyLine);
    const stable = events.findIndex(
      (event) =>
        // if the database ran before the wait for it began, the message is the second one
        event?.kind === "output" &&
        /catalogue-db(?: has been TASK_RUNNING for 2 s|-1 runs as declared)$/.test(event.text),
    );
    const begun = events.findIndex(
      (event) =>
        event?.kind === "begun" && event.action === "create" && /SockShop_Catalogue_/.test(event.address),
    );
    expect([stable > 0, begun > stable]).toEqual([true, true]);
    const status = await serviceStatus(rehearsal);
    expect(status.sort((a, b) => (a.service < b.service ? -1 : 1))).toEqual(
      UNITS.map((service) => ({
        service,
        state: "TASK_RUNNING",
        unit: "active",
        launcher: "sock-shop-master-1",
        agent: expect.stringMatching(/^sock-shop-agent-[12]$/),
      })),
    );
  });

  it("changes nothing in a second deploy", async () => {
    expect(await run(stacks.mesos, "plan", "-detailed-exitcode")).toMatchObject({ code: 0 });
    expect(await run(stacks.shop, "plan", "-detailed-exitcode")).toMatchObject({ code: 0 });
  });

  it("checks all services in a repair, and leaves healthy ones alone", async () => {
    const before = await pids();

    const { code, output } = await run(stacks.shop, "apply", "-var", "repair=x");

    expect({ code, output }).toMatchObject({
      code: 0,
      output: expect.stringContaining("16 added, 0 changed, 16 destroyed"),
    });
    for (const service of UNITS) expect(output).toContain(`: ${service} runs as declared`);
    expect(before).toEqual(UNITS.map(() => expect.stringMatching(/^\d+$/)));
    expect(await pids()).toEqual(before);
  });

  it("has written keys and secrets nowhere, while all of it exists", async () => {
    // what is looked for is found where it is
    expect(filesWith(project.directory, "sock-shop-master-1").length).toBeGreaterThan(3);
    expect(readFileSync(join(stacks.mesos.directory, "cdk.tf.json"), "utf8")).toContain("var.secret_key");
    expect(filesWith(directory, handedChecksum("master", CLUSTER_SECRET))).toHaveLength(1);
    expectNoCanary();
  });

  it("has written the private key nowhere but in its own file", () => {
    // the lines before are the same in every key
    const [, , , line = ""] = readFileSync(rehearsal.privateKeyFile, "utf8").split("\n");
    expect(line).toMatch(/^[\w+/=]{30}/);

    expect(filesWith(directory, line)).toEqual([rehearsal.privateKeyFile]);
    expect(filesWith(project.directory, line)).toEqual([]);
    expect(printed).not.toContain(line);
  });

  it("is destroyed without a trace of them", async () => {
    expect(await run(stacks.shop, "destroy")).toMatchObject({ code: 0 });
    expect(await serviceStatus(rehearsal)).toEqual([]);
    expect(await pids()).toEqual(UNITS.map(() => ""));

    expect(await run(stacks.mesos, "destroy")).toMatchObject({ code: 0 });
    expect(rehearsal.machines()).toEqual([]);
    expect(project.cloud.objects()).toEqual([]);
    expectNoCanary();
  });
});
