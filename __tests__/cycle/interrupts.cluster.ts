/** Interrupts `cdktf` and `cdktf-mesos` during a first deploy, an update and a destroy of a cluster with one service. */
import { type ChildProcess, type ChildProcessByStdio, spawn } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { declareServices } from "../../development/package/declare-services";
import { SOCK_SHOP_SERVICES } from "../../lib/sock-shop/services";
import { eventually } from "../../simulation/aws/account/eventually";
import { leftBehind } from "../../simulation/aws/account/leftovers";
import { outputOf } from "../../simulation/project/command-run";
import { type RehearsedProject, startRehearsedProject } from "../../simulation/rehearsal/rehearsed-project";
import { CDKTF_PRELOADS } from "../../simulation/project/simulated-project";
import { cdktfCli } from "../../client/stacks/cdktf-cli";
import { printable } from "../../client/terminal/text";
import { onTerminal } from "../support/on-terminal";

const SOURCE = join(__dirname, "../..");
const STACKS = ["mesos", "sock-shop"];

type Verb = "deploy" | "destroy";

/** Arguments of Node for each command, with which it prints Terraform's lines. */
const COMMANDS = {
  cdktf: (verb: Verb) => [
    ...[...CDKTF_PRELOADS, cdktfCli(SOURCE).program, verb, ...STACKS],
    ...["--auto-approve", "--skip-provider-lock", "--terraform-parallelism=40"],
  ],
  "cdktf-mesos": (verb: Verb) => [
    join(SOURCE, "tools/bin/cdktf-mesos.js"),
    ...[verb, "--auto-approve", "--verbose"],
  ],
};

/** For a closed terminal, the child is the program that provides it. */
const INTERRUPTS = {
  "a closed terminal": (child: ChildProcess) => child.kill("SIGKILL"),
  "Ctrl-C": (child: ChildProcess) => process.kill(-Number(child.pid), "SIGINT"),
  SIGTERM: (child: ChildProcess) => child.kill("SIGTERM"),
};
type Interrupt = keyof typeof INTERRUPTS;

/** Each row has the change, the moment, the line of Terraform that marks it, and the next command. The rows depend on their order. */
const MOMENTS: readonly (readonly ["first deploy" | "update" | "destroy", string, RegExp, Verb])[] = [
  ["first deploy", "the network is created", /aws_vpc\..*Creation complete/, "destroy"],
  ["first deploy", "machines are created", /aws_instance\..*Creation complete/, "deploy"],
  ["update", "the first resource is replaced", /null_resource\.SockShop_Payment.*Destroying/, "deploy"],
  ["update", "the new version starts", /null_resource\.SockShop_Payment.*local-exec.*Executing/, "deploy"],
  ["destroy", "the service stops", /Teardown_Services.*Executing.*"remove-task"/, "deploy"],
  ["destroy", "the agent is drained", /Teardown_Agents.*local-exec.*Executing/, "deploy"],
  ["destroy", "machines are terminated", /aws_instance\..*Destroying/, "destroy"],
  ["first deploy", "machines join", /Join_Master1.*Provisioning with 'file'/, "deploy"],
  ["destroy", "the network is deleted", /aws_security_group\..*Destroying/, "destroy"],
  ["first deploy", "the launcher is uploaded", /Launcher_Master1.*Executing.*"on-node"/, "destroy"],
];

let directory: string;
let project: RehearsedProject;
let version = 0;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-interrupts-"));
  project = await startRehearsedProject({ source: SOURCE, directory, context: { agentCount: 1 } });
  project.writeEnvironment(join(directory, "environment"), { TF_INPUT: "0" });
  declareNewVersion();
});

afterAll(async () => {
  const footprint = { directory, sshPort: project.account.sshPort };
  await project.close();
  rmSync(directory, { recursive: true, force: true });
  expect(leftBehind(footprint)).toEqual([]);
});

describe.each([
  ["cdktf", "cdktf-mesos"],
  ["cdktf-mesos", "cdktf"],
] as const)("%s", (command, other) => {
  const interrupts = Object.keys(INTERRUPTS) as Interrupt[];

  MOMENTS.forEach(([change, moment, line, next], index) => {
    const interrupt = interrupts[index % interrupts.length] as Interrupt;

    it(`loses nothing after ${interrupt} in the ${change}, while ${moment}; the next ${next} succeeds`, async () => {
      if (change === "update") declareNewVersion();
      await runUntil(line, interrupt, COMMANDS[command](change === "destroy" ? "destroy" : "deploy"));

      // cdktf exits before Terraform does
      await eventually(() => locks().length === 0, 120_000);
      expect(locks()).toEqual([]);
      expect(inNoState()).toEqual([]);
      if (moment === "machines are created") await taintMachines();

      await succeeded(start([process.execPath, ...COMMANDS[command](next)]));
      expect(inNoState()).toEqual([]);
      const tasks = () => project.account.placements().map(({ task }) => task.replace(/-\d{14}$/, ""));
      const expected = next === "deploy" ? ["payment-1"] : [];
      // an old version ends after the deploy
      await eventually(() => tasks().length === expected.length, 120_000);
      expect(tasks()).toEqual(expected);
      expect(project.account.machines()).toHaveLength(next === "deploy" ? 2 : 0);
      if (next === "destroy") expect(project.provider.cloud.objects()).toEqual([]);
    });

    if (index !== 1) return;
    it(`has deployed a cluster for which ${other} plans no change`, async () => {
      // only ids: cdktf also saves attributes that AWS has changed, such as the machine of an address
      const ids = () =>
        STACKS.flatMap((stack) => project.state(stack).resources).flatMap(({ instances }) =>
          instances.map(({ attributes }) => attributes.id),
        );
      const before = ids();
      const output = await succeeded(start([process.execPath, ...COMMANDS[other]("deploy")]));

      expect(
        output
          .split("\n")
          .map(printable)
          .join("\n")
          .match(/No changes\. Your infrastructure matches/g),
      ).toHaveLength(STACKS.length);
      expect(ids()).toEqual(before);
    });
  });
});

/** Declares only the service `payment`, in a version that has not run yet. */
function declareNewVersion(): void {
  const disabled = Object.fromEntries(SOCK_SHOP_SERVICES.map(({ name }) => [name, { enabled: false }]));
  const payment = { environment: { VERSION: String(++version) } };
  declareServices(project.project, JSON.stringify({ ...disabled, payment }));
}

/** Starts a command as a shell and npx do: in a process group of its own, and with `node_modules/.bin` first on `PATH`. */
function start(command: readonly string[]): ChildProcessByStdio<null, Readable, Readable> {
  const script = 'source "$0" && PATH=$PWD/node_modules/.bin:$PATH exec "$@"';
  return spawn("bash", ["-c", script, join(directory, "environment"), ...command], {
    cwd: project.project,
    detached: true,
    // the last one stays open until the command has ended, even if its terminal is gone
    stdio: ["ignore", "pipe", "pipe", "pipe"],
  }) as ChildProcessByStdio<null, Readable, Readable>;
}

async function succeeded(child: ChildProcessByStdio<null, Readable, Readable>): Promise<string> {
  const { code, output } = await outputOf(child);
  expect({ code, tail: code === 0 ? "" : output.slice(-4000) }).toEqual({ code: 0, tail: "" });
  return output;
}

/** Runs Node, and interrupts it at the first line that matches. */
async function runUntil(line: RegExp, interrupt: Interrupt, args: readonly string[]): Promise<void> {
  const command = [process.execPath, ...args];
  const child = start(interrupt === "a closed terminal" ? onTerminal(...command).flat() : command);
  let isInterrupted = false;
  const run = await outputOf(child, (text) => {
    if (isInterrupted || !line.test(printable(text))) return;
    isInterrupted = true;
    INTERRUPTS[interrupt](child);
  });
  expect({ isInterrupted, tail: isInterrupted ? "" : run.output.slice(-4000) }).toEqual({
    isInterrupted: true,
    tail: "",
  });
}

/** The real provider stops waiting for a machine that does not run yet, and Terraform then marks it as tainted. */
async function taintMachines(): Promise<void> {
  const { resources } = project.state("mesos");
  const machines = resources.filter(({ type, instances }) => type === "aws_instance" && instances.length > 0);
  expect(machines).not.toEqual([]);
  for (const { type, name } of machines) {
    const run = await project.terraform("mesos", ["taint", `${type}.${name}`]);
    expect(run).toMatchObject({ code: 0, output: expect.stringContaining("marked as tainted") });
  }
}

function locks(): string[] {
  return readdirSync(project.project).filter((name) => name.endsWith(".lock.info"));
}

/** Everything in the account that no state has, of any type. */
function inNoState(): string[] {
  const known = STACKS.flatMap((stack) => project.state(stack).resources)
    .filter(({ mode }) => mode === "managed")
    .flatMap(({ type, instances }) => instances.map(({ attributes }) => `${type} ${attributes.id}`));
  const { cloud } = project.provider;
  return [
    ...cloud.types().flatMap((type) => cloud.objects(type).map(({ id }) => `${type} ${id}`)),
    ...project.account.machines().map(({ id }) => `aws_instance ${id}`),
  ].filter((one) => !known.includes(one));
}
