import { appendFileSync, copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { synthesizedMachines } from "../drills/synthesized-user-data";
import { SHOP_VOLUMES } from "../../lib/sock-shop/shop-volumes";
import { eventually } from "../../simulation/aws/account/eventually";
import { leftBehind } from "../../simulation/aws/account/leftovers";
import { printable } from "../../client/terminal/text";
import { type RehearsedProject, startRehearsedProject } from "../../simulation/rehearsal/rehearsed-project";
import { serviceStatus } from "../../simulation/rehearsal/service-status";
import { declareOnly, declareServices, ROUTED_SHOP } from "../../development/package/declare-services";
import { plans, results } from "./deploy-output";
import { runningTasks, sshConnections } from "./running-tasks";
import { withoutCli } from "./without-cli";

const SOURCE = join(__dirname, "../..");
const STACKS = ["mesos", "sock-shop"];
const RUN = ["--auto-approve", "--skip-provider-lock", "--terraform-parallelism", "40"];
const MASTER = "sock-shop-master-1";

/**
 * Connections to join a machine, to wait for all, and to install the launcher and the router. Each of Terraform's own provisioners has one,
 * and another records a machine's host keys. The scripts of a stack share one.
 */
const [JOIN, READY, LAUNCHER, ROUTER, SHARED] = [1 + 4, 1, 3, 3, 1];

const DECLARED = ROUTED_SHOP.map((name) => `${name}-1 TASK_RUNNING active`).sort();

const OTHER_PAYMENT = 'payment: { image: "weaveworksdemos/payment:0.4.2", keepImageVolumes: false }';

const NOTHING = "0 added, 0 changed, 0 destroyed";

let directory: string;
let project: RehearsedProject;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-cycle-"));
  project = await startRehearsedProject({ source: SOURCE, directory });
});

afterAll(async () => {
  const footprint = { directory, sshPort: project.account.sshPort };
  await project.close();
  rmSync(directory, { recursive: true, force: true });
  expect(leftBehind(footprint)).toEqual([]);
});

const cdktf = (verb: "deploy" | "destroy", stacks = STACKS, ...flags: string[]) =>
  project.cdktf([verb, ...stacks, ...RUN, ...flags]);

const deploy = (stacks = STACKS, env: Record<string, string> = {}) =>
  withoutCli(project, "deploy", stacks, env);

const destroy = (stacks: string[], env: Record<string, string> = {}) =>
  withoutCli(project, "destroy", stacks, env);

async function expectAllRunning() {
  expect(await runningServices()).toEqual(DECLARED);
}

/**
 * Units start again ten seconds after their tasks were moved, and those of a new master first look who runs what. Once all run, `user`
 * may still restart after its database, so a second look could find it missing.
 */
async function expectAllRunningSoon() {
  let services = await runningServices();
  for (let left = 120; left > 0 && services.join() !== DECLARED.join(); left--) {
    await sleep(1_000);
    services = await runningServices();
  }
  expect(services).toEqual(DECLARED);
}

async function runningServices() {
  const services = await serviceStatus(project.account);
  return services.map(({ service, state, unit }) => `${service} ${state} ${unit}`).sort();
}

/** The one resource of a type whose Terraform name begins so. */
function resource(stack: string, type: string, name: string) {
  const found = project
    .state(stack)
    .resources.filter((one) => one.mode === "managed" && one.type === type && one.name.startsWith(name));
  expect(found).toHaveLength(1);
  return found[0] as (typeof found)[0];
}

function attributes(stack: string, type: string, name: string): Record<string, unknown> {
  return resource(stack, type, name).instances[0]?.attributes ?? {};
}

function expectEmptyStates() {
  for (const stack of STACKS) expect(project.state(stack).resources).toEqual([]);
  expect(project.provider.cloud.objects()).toEqual([]);
  expect(project.account.machines()).toEqual([]);
}

describe("the cycle of a deployment", () => {
  it("deploys both stacks, and all services run", async () => {
    const { code, output } = await cdktf("deploy");

    expect({ code, tail: code === 0 ? "" : output.slice(-4000) }).toEqual({ code: 0, tail: "" });
    await expectAllRunning();
  });

  it("opens at most three connections to a master for each service, and none to an agent that has joined, except for its router and volumes", () => {
    const { [MASTER]: toMaster, ...toAgents } = sshConnections(project.account);

    const ofItself = JOIN + READY + LAUNCHER + ROUTER + STACKS.length * SHARED;
    expect(toMaster).toBeGreaterThanOrEqual(ofItself);
    expect(toMaster).toBeLessThanOrEqual(ofItself + 3 * ROUTED_SHOP.length);
    // one for each, and one to offer them
    const ofVolumes = SHOP_VOLUMES.length + 1;
    const ofAgent = JOIN + ROUTER + SHARED;
    const [withVolumes, ...others] = Object.values(toAgents).sort((a, b) => b - a);
    expect(others).toEqual([ofAgent, ofAgent]);
    // An idle connection may close between the uploads for the volumes and for the router.
    expect([ofAgent + ofVolumes, ofAgent + ofVolumes + SHARED]).toContain(withVolumes);
  });

  it("finds nothing to do the second time: no connection is opened, every process and framework is the same", async () => {
    const before = {
      connections: sshConnections(project.account),
      tasks: await runningTasks(project.account),
    };
    const { code, output } = await deploy();

    expect(code).toBe(0);
    expect(plans(output)).toEqual([]);
    expect(results(output)).toEqual([NOTHING, NOTHING]);
    expect(sshConnections(project.account)).toEqual(before.connections);
    expect(await runningTasks(project.account)).toEqual(before.tasks);
  });

  it("records the key's new path, and changes no service", async () => {
    const before = {
      connections: sshConnections(project.account),
      tasks: await runningTasks(project.account),
    };
    const moved = join(directory, "moved key");
    copyFileSync(project.account.privateKeyFile, moved);
    const { code, output } = await deploy(STACKS, { TF_VAR_private_key_file: moved });

    expect(code).toBe(0);
    // the checks of the key, one of the stack and one of the cluster; what removes the router of each machine learns the path
    expect(plans(output)).toEqual([
      `2 to add, ${3 + SHOP_VOLUMES.length + 4} to change, 2 to destroy`,
      `2 to add, ${ROUTED_SHOP.length + 2} to change, 2 to destroy`,
    ]);
    expect(sshConnections(project.account)).toEqual(before.connections);
    expect(await runningTasks(project.account)).toEqual(before.tasks);
  });

  it("restarts only the service whose image has another tag", async () => {
    const before = await runningTasks(project.account);
    declareServices(project.project, `{ ${OTHER_PAYMENT} }`);
    const { code, output } = await deploy();

    expect(code).toBe(0);
    // with the release, and the checks of the key, which lies where it was before
    expect(plans(output).at(-1)).toBe(`4 to add, ${ROUTED_SHOP.length + 1} to change, 4 to destroy`);
    const { "payment-1": payment, ...others } = await runningTasks(project.account);
    const { "payment-1": old, ...same } = before;
    expect(others).toEqual(same);
    expect(payment?.framework).not.toBe(old?.framework);
  });

  it("stops a service that was taken out of the code, and touches no other", async () => {
    const { "queue-master-1": gone, ...others } = await runningTasks(project.account);
    declareServices(project.project, `{ ${OTHER_PAYMENT}, "queue-master": { enabled: false } }`);
    const { code, output } = await deploy();

    expect(code).toBe(0);
    // the launcher's files list the service, as its definition is amended, its links close, and the record of data drops it,
    // which replaces the manifest and the release
    expect(plans(output).at(-1)).toBe("4 to add, 1 to change, 6 to destroy");
    expect(gone).toBeDefined();
    expect(await runningTasks(project.account)).toEqual(others);
  });

  it("reverts all these changes when the code is reverted", async () => {
    declareServices(project.project, "{}");

    expect((await deploy()).code).toBe(0);
    await expectAllRunning();
  });

  it.each([
    // a machine, its joining, its router, what empties it and closes the router before it goes, and the wait for all; the record of the settings changes
    ["4", "6 to add, 1 to change, 1 to destroy", 5, 0],
    ["2", "1 to add, 1 to change, 11 to destroy", 3, 2],
    ["3", "6 to add, 1 to change, 1 to destroy", 4, 0],
  ])(
    "scales to %s agents without changing other machines, and each agent serves the routes",
    async (count, plan, machines, emptied) => {
      const { code, output } = await deploy(STACKS, { CDKTF_MESOS_AGENT_COUNT: count });

      expect({ code, tail: code === 0 ? "" : output.slice(-4000) }).toEqual({ code: 0, tail: "" });
      expect(plans(output)).toEqual([plan]);
      const moved = /moving the tasks of ([\d.]+) to other agents/g;
      expect(
        new Set(
          [...output.split("\n").map(printable).join("\n").matchAll(moved)].map(([, address]) => address),
        ).size,
      ).toBe(emptied);
      expect(output).not.toContain("giving up");
      expect(output).not.toContain("(local-exec): its tasks end");
      expect(project.account.machines()).toHaveLength(machines);
      await expectAllRunningSoon();
      expect(await eventually(() => project.account.routers().length === Number(count), 30_000)).toBe(true);
    },
  );

  it("replaces no machine for a new image", async () => {
    process.env.CDKTF_MESOS_TEST_AMI = "ami-0123456789abcdef0";
    const { code, output } = await deploy().finally(() => delete process.env.CDKTF_MESOS_TEST_AMI);

    expect(code).toBe(0);
    expect(plans(output)).toEqual([]);
    expect(results(output)).toEqual([NOTHING, NOTHING]);
  });

  it("replaces no machine for changed user-data", async () => {
    const before = userData();
    appendFileSync(
      join(project.project, "machines/rootfs/common/opt/cdktf-mesos/bin/boot-node"),
      ": changed\n",
    );
    const { code, output } = await deploy();

    expect(code).toBe(0);
    expect(results(output)).toEqual([NOTHING, NOTHING]);
    expect(synthesizedUserData()).not.toBe(before);
    expect(userData()).toBe(before);
  });

  it("keeps a master's interface and address when its machine is replaced, and starts its services again", async () => {
    const address = () => attributes("mesos", "aws_eip", "Cluster_Masters").public_ip;
    const networkInterface = () => attributes("mesos", "aws_network_interface", "Cluster_Masters");
    const machine = () => attributes("mesos", "aws_instance", "Cluster_Masters").id;
    const before = { address: address(), interface: networkInterface(), machine: machine() };
    const name = resource("mesos", "aws_instance", "Cluster_Masters").name;

    const replaced = await project.terraform("mesos", [
      "apply",
      "-input=false",
      "-auto-approve",
      `-replace=aws_instance.${name}`,
    ]);
    expect(replaced.code).toBe(0);
    // the machine, its joining, its router and the removal of that, and the wait for all; what would empty each agent learns its id
    expect(results(replaced.output)).toEqual(["5 added, 3 changed, 5 destroyed"]);
    expect(address()).toBe(before.address);
    expect(networkInterface()).toMatchObject({
      id: before.interface.id,
      private_ip: before.interface.private_ip,
    });
    expect(machine()).not.toBe(before.machine);

    const { code } = await deploy();
    expect(code).toBe(0);
    await expectAllRunningSoon();
  });

  it("is not destroyed by the CLI while sock-shop needs it, unless forced", async () => {
    const { code, output } = await cdktf("destroy", ["mesos"]);

    expect(code).not.toBe(0);
    expect(output).toContain("--ignore-missing-stack-dependencies");
    await expectAllRunningSoon();
  });

  it("then fails to destroy sock-shop with a hint, and succeeds with the setting to forget the cluster", async () => {
    expect((await destroy(["mesos"])).code).toBe(0);

    const failed = await cdktf("destroy", ["sock-shop"]);
    const said = failed.output.split("\n").map(printable).join("\n");
    expect(failed.code).not.toBe(0);
    expect(said).toContain("could be reached");
    expect(said).toContain("Is your address in admin_cidrs?");
    expect(said).toContain("CDKTF_MESOS_FORGET_CLUSTER=true");
    expect(project.state("sock-shop").resources).not.toEqual([]);

    expect((await destroy(["sock-shop"], { CDKTF_MESOS_FORGET_CLUSTER: "true" })).code).toBe(0);
    expectEmptyStates();
  });
});

describe("an interrupted deployment", () => {
  const SERVICES = ["carts", "carts-db", "user", "user-db", "payment"];

  it("by Terraform in the stack's folder loses nothing", async () => {
    expect((await project.cdktf(["synth"])).code).toBe(0);
    expect((await project.terraform("mesos", ["init", "-input=false"])).code).toBe(0);
    const apply = await interruptAtFirstMachine((options) =>
      project.terraform("mesos", ["apply", "-input=false", "-auto-approve"], options),
    );
    expect(apply.code).not.toBe(0);
    expect(project.orphans(STACKS)).toEqual([]);
  });

  it("is completed by the next deploy, except for services that fail and those that need them", async () => {
    declareOnly(project.project, SERVICES);
    project.account.plan({ "user-db": "refused", payment: "refused" });
    const { code, output } = await deploy();
    project.account.plan({});

    expect(code).not.toBe(0);
    expect(output).toContain("user-db: Mesos refuses the definition");
    expect(project.account.machines()).toHaveLength(4);
    const tasks = Object.keys(await runningTasks(project.account));
    expect(tasks).toContain("carts-1");
    expect(tasks).not.toContain("user-1");
  });

  it("is destroyed after that: sock-shop first, then mesos, and nothing is left", async () => {
    const before = sshConnections(project.account)[MASTER] ?? 0;
    expect((await cdktf("destroy", ["sock-shop"])).code).toBe(0);
    // one more for the launcher's files
    expect(sshConnections(project.account)[MASTER]).toBeLessThanOrEqual(before + SERVICES.length + 1);
    expect(await serviceStatus(project.account)).toEqual([]);
    // the CLI counts sock-shop as depending on mesos also when it is destroyed
    expect((await cdktf("destroy", ["mesos"], "--ignore-missing-stack-dependencies")).code).toBe(0);
    expectEmptyStates();
  });

  it("by Ctrl-C in a cdktf without npx may lose the state: machines no state knows are found and named", async () => {
    const deployed = await interruptAtFirstMachine((options) =>
      project.cdktf(["deploy", "mesos", ...RUN], options),
    );
    expect(deployed.code).not.toBe(0);

    const known = project
      .state("mesos")
      .resources.flatMap(({ instances }) => instances.map((one) => one.attributes.id));
    const running = project.account.machines();
    expect(running.length).toBeGreaterThan(0);
    expect(project.orphans(STACKS)).toEqual(running.filter(({ id }) => !known.includes(id)));
    process.stdout.write(
      `after Ctrl-C in cdktf: ${running.length} machines run, ${project.orphans(STACKS).length} of them in no state\n`,
    );
  });
});

type Interruptible = NonNullable<Parameters<RehearsedProject["cdktf"]>[1]>;

/** Sends SIGINT once the first machine runs. */
async function interruptAtFirstMachine(
  command: (options: Interruptible) => ReturnType<RehearsedProject["cdktf"]>,
): ReturnType<RehearsedProject["cdktf"]> {
  let interrupt: (() => void) | undefined;
  const watch = setInterval(() => {
    if (project.account.machines().length > 0) interrupt?.();
  }, 20);
  return command({
    onStart: (child) => {
      interrupt = () => {
        interrupt = undefined;
        child.kill("SIGINT");
      };
    },
  }).finally(() => clearInterval(watch));
}

function userData(): unknown {
  return attributes("mesos", "aws_instance", "Cluster_Masters").user_data_base64;
}

function synthesizedUserData(): unknown {
  const file = join(project.project, "cdktf.out/stacks/mesos/cdk.tf.json");
  const machines = synthesizedMachines(JSON.parse(readFileSync(file, "utf8")));
  return machines.find(({ id }) => id.startsWith("Cluster_Masters"))?.userData;
}
