/** Carries out the provisioners of a stack on simulated machines. It calls the launcher's commands as the scripts of the same names do. */
import { stepIn } from "../../../../lib/contracts/step-format";
import type { StepInputs } from "../../../../lib/contracts/step-inputs";
import type { ParamsOf, RequestName } from "../../../../lib/contracts/requests";
import type { Block } from "../../../../tools/stacks/template";
import type { LauncherMachine, Outcome } from "../../../launcher/simulation/launcher-machine";
import type { Cluster } from "../../../launcher/simulation/mesos/cluster";
import type { Provision } from "./deployed-stack";

type Environment = Readonly<Record<string, string | undefined>>;

/** Scripts that change neither tasks nor data. */
const CHECKS = ["check-agents", "try-builds"];

const CHECK_STEPS =
  /^(?:check-(?:host-keys|private-key)|claim-masters|compare-passwords|\w+-secret|[\w-]+-majority)$/;

/** Destinations of uploads are relative to this folder. */
const HOME = "/home/admin";
const UPLOADS = `${HOME}/.cdktf-mesos`;

export class Provisioners {
  /** The volumes that have a folder on the agent. */
  public readonly folders = new Set<string>();

  constructor(
    private readonly cluster: Cluster,
    private readonly masters: readonly LauncherMachine[],
  ) {}

  public readonly run: Provision = async (type, provisioner) => {
    if (type === "local-exec") return this.local(provisioner);
    const { host } = provisioner.connection as { host: string };
    const master = this.masters[Number(host.split(".")[3]) - 1];
    const {
      destination,
      content,
      inline = [],
    } = provisioner as { destination: string; content?: string; inline?: string[] };
    if (content !== undefined) master?.disk.put(`${HOME}/${destination}`, content);
    for (const line of inline) await this.remote(line, master);
    return true;
  };

  public onAll(command: string, args: readonly string[], input?: string): Promise<Outcome[]> {
    return Promise.all(this.masters.map((master) => master.run(command, args, input)));
  }

  public askAll<Name extends RequestName>(request: Name, params: ParamsOf<Name>) {
    return Promise.all(this.masters.map((master) => master.request(request, params)));
  }

  public async nextGeneration(name: string): Promise<string> {
    const answers = await this.onAll("next-generation", [name]);
    return `${Math.max(...answers.map(({ stdout }) => Number(stdout)))}`;
  }

  private onLeader(command: string, ...args: readonly string[]): Promise<Outcome> {
    const leader = this.masters.find(({ machine }) => machine === this.cluster.elected?.machine);
    return (leader as LauncherMachine).run(command, args);
  }

  private async remote(line: string, master: LauncherMachine | undefined): Promise<void> {
    const [, text, file] = /^echo (.*) >(\S+)$/.exec(line) ?? [];
    if (text !== undefined && file !== undefined) master?.disk.put(`${HOME}/${file}`, text);
    const [, verb, rest = ""] = /\/bin\/volumes (create|offer \w+) (.*)/.exec(line) ?? [];
    if (verb === "create") this.folders.add(rest.replace(/.*\/| .*/g, ""));
    else if (verb !== undefined) {
      const offered = rest.split(" ").map((word) => [word.split(":")[0], 1]);
      this.cluster.agents[0]?.addResources(Object.fromEntries(offered));
    }
    if (master === undefined || !line.includes("/bin/install-launcher ")) return;
    master.daemon?.kill();
    await this.cluster.world.sleep(2);
    const owner = master.disk.read(`${UPLOADS}/launcher/etc/owner`)?.split(" ") ?? [];
    // With protection it fails at its last step, because a simulated master serves no files.
    await master.run("amend-services", [`${UPLOADS}/launcher/etc/amendments`, ...owner]);
  }

  private async local({ command, environment = {} }: Block): Promise<boolean> {
    const step = stepIn(environment as Block, "template");
    if (step?.name === "on-node") return this.onNode(step.input);
    if (step !== undefined && CHECK_STEPS.test(step.name)) return true;
    const [, script = "", words = ""] = /\/bin\/([\w-]+)"(.*)/.exec(String(command)) ?? [];
    const args = words.replaceAll('"', "").split(" ").filter(Boolean);
    const variables = environment as Environment;
    const options = variables.DEPLOY_OPTIONS?.split(" ") ?? [];
    if (CHECKS.includes(script) || String(command).startsWith("printf")) return true;
    if (script === "start-service") return this.startService(args, variables, options);
    if (script === "deploy-job") return this.deployJob(args, variables, options);
    if (script === "drop-former-links") return succeeded(await this.onAll(script, options));
    if (script === "release-volume") return this.releaseVolume(args, variables);
    if (script !== "on-masters" || args[0] !== "stop-service") throw new Error(`no model of ${command}`);
    const [, name = ""] = args;
    const elsewhere = variables.TASKS_ELSEWHERE?.split(" ").find((word) => word.startsWith(`${name}:`));
    const successor = elsewhere === undefined ? [] : [elsewhere.slice(name.length + 1)];
    return succeeded(
      await this.onAll("release-service", [name, variables.LAUNCHER_OWNER ?? "", ...successor]),
    );
  }

  private async onNode({ access, after }: StepInputs["on-node"]): Promise<boolean> {
    const master = this.masters[Number(access.machines[0]?.host.split(".")[3]) - 1];
    for (const line of after) await this.remote(line, master);
    return true;
  }

  private install(
    command: string,
    name: string,
    { DEFINITIONS: text, ROUTES: routes, UPLOAD_SUFFIX: suffix = "" }: Environment,
    args: readonly string[],
  ) {
    const path = `${UPLOADS}/${name}${suffix}.json`;
    if (text) for (const { disk } of this.masters) disk.put(path, text);
    if (routes) for (const { disk } of this.masters) disk.put(path.replace(/json$/, "routes"), routes);
    return this.onAll(command, [name, path, ...args]).then(succeeded);
  }

  private async startService(
    [name = "", , timeout = ""]: string[],
    variables: Environment,
    options: string[],
  ) {
    const generation = await this.nextGeneration(name);
    if (!(await this.install("install-service", name, variables, [generation, ...options]))) return false;
    if ((await this.onLeader("wait-service", name, timeout)).code === 0) return true;
    const previous = (await this.onAll("previous-version", [name, generation])).find(
      ({ stdout }) => stdout !== "",
    );
    if (previous === undefined) return false;
    await this.onAll("roll-back", [name, generation], previous.stdout);
    await this.onLeader("wait-service", name, timeout);
    return false;
  }

  private async deployJob(
    [verb, name = "", generation = ""]: string[],
    variables: Environment,
    options: string[],
  ) {
    if (verb === "install") return this.install("install-job", name, variables, [generation, ...options]);
    const time = (await this.onLeader("ask-run", name, "once")).stdout.trim();
    await this.onAll("ask-run", [name, time]);
    return (await this.onLeader("wait-run", name, time)).code === 0;
  }

  private releaseVolume([, folder = "", fate]: string[], { KEPT_VOLUMES: kept = "" }: Environment): boolean {
    const name = folder.replace(/.*\//, "");
    if (fate === "delete" && !kept.split(" ").includes(name)) this.folders.delete(name);
    return true;
  }
}

function succeeded(outcomes: readonly Outcome[]): boolean {
  return outcomes.every(({ code }) => code === 0);
}
