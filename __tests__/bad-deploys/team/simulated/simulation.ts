/** The team in simulated time. The commands, the library, the steps and the launcher are real. */
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import * as cdktf from "cdktf";
import * as library from "../../../../lib";
import { BEGIN_LINE } from "../../../../machines/protocol/ssh-sessions";
import { provisionerIn } from "../../../../lib/contracts/provisioner-format";
import { textOrEmpty } from "../../../../lib/contracts/text-file";
import type { Machine as SshMachine } from "../../../../client/cluster/ssh/machine";
import { Machine } from "../../../launcher/simulation/world/machine";
import { EPOCH, World } from "../../../launcher/simulation/world/world";
import type { Ground, Running } from "../ground";
import type { Round } from "../moves";
import { createSources, Images, nameIn, PEOPLE, type Person, PROGRAM } from "../project";
import { type Pace, Search } from "../search";
import type { Child } from "./child";
import { compile, type Patches } from "./modules";
import { Computer, type Finished, NodeProcess, type Outside } from "./node-process";
import { Server } from "./server";
import { type Provision, Terraform } from "./terraform";

const PACE: Pace = {
  deploys: 30,
  destroys: 3,
  copies: 20,
  canaries: 0.25,
  defaultTimeoutChance: 0.5,
  longestRunSec: 1500,
  longestPauseSec: 20,
  visitSec: 2,
  graceSec: 40,
  healingSec: 400,
  settleSec: 60,
  restSec: 10,
  silenceSec: 660,
};

const [APP, TERRAFORM, HOST] = ["the-program", "modelled-terraform", "192.0.2.11"];

/** The steps that set machines up, or need a builder or the real Terraform. */
const SKIPPED_STEPS =
  /^(?:check-(?:downloads|host-keys|private-key)|claim-masters|lock-artifacts|require-lock|install-node-js|compare-passwords|\w+-secret|restore-certificates|mark-copy|deploy-image|try-builds)$/;

/** They leave out the logins, and the copy of the state on the masters. */
const PATCHES: Patches = {
  "client/cluster/ssh/login-shell.ts": () => ({ readableLine: String, outputLine: String }),
  "client/cluster/ssh/ssh-args.ts": () => ({ sshArgs: () => [HOST], provisionerSshArgs: () => [HOST] }),
  "client/cluster/ssh/run-sharing.ts": () => ({
    ProvisionerSlot: { take: () => undefined },
    commandConnection: () => undefined,
  }),
  "client/cluster/state-copy/declared-clusters.ts": () => ({ declaredClusters: () => [] }),
  "client/cluster/provisioners/connect.ts": (modules) => ({
    async connect() {
      const { Machine: Real } = modules.load<{ Machine: typeof SshMachine }>("client/cluster/ssh/machine");
      const { terraformPid, scratchFolder } = modules.load<
        typeof import("../../../../client/cluster/provisioners/terraform-run")
      >("client/cluster/provisioners/terraform-run");
      const context = {
        agents: new Map(),
        scratch: scratchFolder(),
        terraformPid: terraformPid(),
        timeoutSec: 900,
      };
      return [
        new Real({ machine: { address: HOST, record: HOST } } as SshMachine["route"], context, HOST, HOST),
      ];
    },
  }),
};

const runProgram = compile(PROGRAM, "main.ts", ["require", "exports"]);

class Simulation implements Ground, Outside {
  public readonly images = new Images();
  public readonly knowsNetworks = true;
  public readonly patches = PATCHES;
  private readonly server: Server;
  private readonly computer: Computer;
  private readonly terraform: Terraform;
  /** The steps that each Terraform runs. */
  private readonly steps = new WeakMap<Child, Set<NodeProcess>>();

  constructor(
    private readonly world: World,
    public readonly root: string,
  ) {
    const projects = PEOPLE.map((person) => this.projectOf(person));
    createSources(root, Buffer.alloc(1024));
    for (const project of projects) {
      fs.mkdirSync(project);
      fs.writeFileSync(join(project, "cdktf.json"), JSON.stringify({ app: APP }));
    }
    this.server = new Server(world, this.images);
    this.computer = new Computer(new Machine(world, "laptop", "192.0.2.1"), root, this);
    this.terraform = new Terraform(world, projects, this.provision);
  }

  public now = () => EPOCH + this.world.time;
  public sleep = (seconds: number) => this.world.sleep(seconds);
  public replicas: Ground["replicas"] = () =>
    this.server.replicas().map((replica) => ({ ...replica, task: undefined }));
  public visit: Ground["visit"] = async (...args) => this.server.visit(...args);

  public records: Ground["records"] = (environment) =>
    this.replicas().some((one) => one.environment === environment && one.service === "store" && one.serves)
      ? [...this.server.volumes.recordsOf(nameIn(environment, "data"))]
      : undefined;

  public start: Ground["start"] = (person, words, variables, onLine) => {
    const env = {
      ...variables,
      HOME: this.root,
      TERRAFORM_BINARY_NAME: TERRAFORM,
      CDKTF_MESOS_URL_CHECK: "off",
    };
    const command = new NodeProcess(this.computer, words, this.projectOf(person), env, onLine, (modules) =>
      modules.load<{ main(): void }>("cli/bin/program").main(),
    );
    const suffer: Running["suffer"] = (mishap) => {
      const children = [...command.children];
      if (mishap === "a broken connection") {
        const steps = children.flatMap((child) => [...(this.steps.get(child) ?? [])]);
        for (const child of [command, ...steps].flatMap((one) => [...one.children]))
          if (child.program === "ssh") child.exit(255);
        return;
      }
      if (mishap === "a cancelled job") for (const child of children) child.kill("SIGKILL");
      command.signal(mishap === "Ctrl-C" ? "SIGINT" : "SIGKILL");
    };
    return { ended: command.ended, suffer };
  };

  public spawn(child: Child, args: readonly string[]): Promise<number> {
    if (child.program === "ssh") return this.server.ssh(child, `${args.at(-1)}`);
    if (child.program === "restic") return this.server.volumes.restic(child, args);
    if (![child.program, ...args].includes(TERRAFORM))
      throw new Error(`the simulation cannot start ${child.program}`);
    const steps = new Set<NodeProcess>();
    this.steps.set(child, steps);
    child.onSignal = (signal) => {
      if (signal !== "SIGKILL") fs.writeFileSync(join(child.cwd, ".terraform-stopping"), `${child.pid}`);
      for (const step of steps) step.signal(signal === "SIGKILL" ? signal : "SIGINT");
    };
    return this.terraform.run(child, args.slice(args.indexOf(TERRAFORM) + 1));
  }

  public runAtOnce: Outside["runAtOnce"] = (program, args, { cwd, env }) => {
    if (program === APP) return this.synthesize(cwd, env);
    const state =
      args[0] === "state" ? textOrEmpty(join(cwd, `../../../terraform.${basename(cwd)}.tfstate`)) : "";
    const outputs: Record<string, string> = { [TERRAFORM]: state || "{}", restic: "", ssh: BEGIN_LINE };
    return { status: program in outputs ? 0 : 1, stdout: outputs[program] ?? "", stderr: "" };
  };

  private readonly provision: Provision = async (terraform, type, provisioner, onLine) => {
    const {
      destination,
      content,
      inline = [],
      environment,
    } = provisioner as Record<"destination" | "content", string> & {
      inline?: string[];
      environment?: Record<string, unknown>;
    };
    if (type === "file") this.server.upload(destination, content);
    const variables = Object.fromEntries(
      Object.entries(environment ?? {}).map(([name, value]) => [name, `${value as string}`]),
    );
    const step = provisionerIn(variables, "template");
    for (const line of step?.name === "on-node" ? step.input.after : inline)
      await this.server.provision(line);
    if (step?.name === "remove-volume" && step.input.fate === "delete")
      this.server.volumes.delete(basename(step.input.folder));
    if (
      step === undefined ||
      ["on-node", "remove-volume"].includes(step.name) ||
      SKIPPED_STEPS.test(step.name)
    )
      return 0;
    const env = { ...terraform.env, ...variables, TERRAFORM_PID: `${terraform.pid}` };
    const process = new NodeProcess(this.computer, [step.name], terraform.cwd, env, onLine, (modules) =>
      modules.load("cli/bin/provisioners"),
    );
    this.steps.get(terraform)?.add(process);
    return process.ended;
  };

  /** The library runs outside the simulation, so it gets the real folder and variables of this process for a moment. */
  private synthesize(project: string, variables: Readonly<Record<string, string | undefined>>): Finished {
    const [folder, before] = [process.cwd(), { ...process.env }];
    const outdir = join(project, "cdktf.out");
    class App extends cdktf.App {
      constructor() {
        super({
          outdir,
          context: JSON.parse(`${variables.CDKTF_CONTEXT_JSON}`) as object,
          stackTraces: false,
        });
      }
    }
    const modules: Record<string, object> = {
      "node:fs": fs,
      cdktf: { ...cdktf, App },
      "cdktf-mesos": library,
    };
    try {
      process.chdir(project);
      Object.assign(process.env, { ...variables, HOME: before.HOME });
      runProgram((name: string) => modules[name], {});
      this.images.learn(project);
      return { status: 0, stdout: "", stderr: "" };
    } catch (error) {
      return { status: 1, stdout: "", stderr: `${(error as Error).message}\n` };
    } finally {
      process.chdir(folder);
      for (const name of Object.keys(variables)) Reflect.deleteProperty(process.env, name);
      Object.assign(process.env, before);
    }
  }

  private projectOf(person: Person): string {
    return join(this.root, person, "project");
  }
}

/**
 * Plays some rounds, and then those of a seed until it has run so many commands.
 *
 * @throws Error if the launcher or a model crashes
 */
export async function simulate(seed: number, commands: number, rounds?: readonly Round[]): Promise<Search> {
  const world = new World(seed);
  const root = fs.mkdtempSync(join(tmpdir(), "team-"));
  const onLine = (line: string) => void process.stderr.write(`${line}\n`);
  const search = new Search(
    new Simulation(world, root),
    seed,
    PACE,
    process.env.VERBOSE ? onLine : undefined,
  );
  await world.run(world.sleep(20).then(() => search.play(() => search.commands < commands, rounds)));
  fs.rmSync(root, { recursive: true });
  if (process.env.VERBOSE === "2") world.trace.forEach(onLine);
  if (world.violation !== undefined)
    throw new Error(
      [...world.trace.slice(-40), `seed ${seed}, command ${search.commands}: ${world.violation}`].join("\n"),
    );
  return search;
}
