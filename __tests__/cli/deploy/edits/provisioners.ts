/** Carries out the provisioners of a stack on simulated machines. The steps that talk to launchers are the real ones. */
import { sharedResource } from "../../../../lib/contracts/definition-format";
import type { VolumeRemoval } from "../../../../lib/contracts/deploy-provisioners";
import type { ParamsOf, RequestName } from "../../../../machines/protocol/requests";
import { type ProvisionerCall, provisionerIn } from "../../../../lib/contracts/provisioner-format";
import type { ProvisionerInputs } from "../../../../lib/contracts/provisioner-inputs";
import type { Masters } from "../../../../client/cluster/launcher/masters";
import { WITH_LAUNCHERS } from "../../../../client/cluster/provisioners/deploy";
import { successorOf } from "../../../../client/cluster/provisioners/deploy/removals";
import type { Block } from "../../../../client/stacks/template";
import type { LauncherMachine, Outcome } from "../../../launcher/simulation/launcher-machine";
import type { Cluster } from "../../../launcher/simulation/mesos/cluster";
import { EPOCH } from "../../../launcher/simulation/world/world";
import { mastersAmong } from "../../../launcher/support/in-process";
import { runProvisioner } from "../../../launcher/support/launchers";
import type { Provision } from "./deployed-stack";

type Environment = Readonly<Record<string, string | undefined>>;

/** Scripts that change neither tasks nor data. */
const CHECKS = ["check-agents", "check-manifest", "record-release", "try-builds"];

const CHECK_STEPS =
  /^(?:check-(?:downloads|host-keys|private-key)|claim-masters|lock-artifacts|require-lock|install-node-js|compare-passwords|\w+-secret|[\w-]+-majority)$/;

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
    const { results } = await this.launchers.all("next-generation", { name });
    return `${Math.max(...results)}`;
  }

  private get launchers(): Masters {
    return mastersAmong(Object.fromEntries(this.masters.entries()));
  }

  private async remote(line: string, master: LauncherMachine | undefined): Promise<void> {
    const [, text, file] = /^echo (.*) >(\S+)$/.exec(line) ?? [];
    if (text !== undefined && file !== undefined) master?.disk.put(`${HOME}/${file}`, text);
    const [, verb, rest = ""] = /\/bin\/volumes (create|offer \w+) (.*)/.exec(line) ?? [];
    if (verb === "create") this.folders.add(rest.replace(/.*\/| .*/g, ""));
    else if (verb !== undefined) {
      const volumes = rest.split(" ").map((word) => word.replace(/:.*/, ""));
      const offered = [...volumes, ...volumes.map(sharedResource)].map((name) => [name, 1]);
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
    const step = provisionerIn(environment as Environment, "template");
    if (step !== undefined) return this.runProvisioner(step);
    if (String(command).startsWith("printf")) return true;
    throw new Error(`no model of ${command}`);
  }

  private async runProvisioner({ name, input }: ProvisionerCall): Promise<boolean> {
    if (CHECKS.includes(name) || CHECK_STEPS.test(name)) return true;
    if (name === "on-node") return this.onNode(input);
    if (name === "remove-volume") return this.removeVolume(input);
    const time = {
      now: () => EPOCH + this.cluster.world.time,
      sleep: (seconds: number) => this.cluster.world.sleep(seconds),
    };
    const run = await runProvisioner(this.launchers, time, (launchers) => {
      if (name in WITH_LAUNCHERS)
        return WITH_LAUNCHERS[name as keyof typeof WITH_LAUNCHERS](launchers, input as never);
      if (name !== "remove-task") throw new Error(`no model of ${name}`);
      return launchers.all("remove-task", {
        ...input,
        successor: successorOf(input.name, input.elsewhere),
      });
    });
    return run.hasSucceeded;
  }

  private async onNode({ access, after }: ProvisionerInputs["on-node"]): Promise<boolean> {
    const master = this.masters[Number(access.machines[0]?.host.split(".")[3]) - 1];
    for (const line of after) await this.remote(line, master);
    return true;
  }

  private removeVolume({ folder, fate, kept }: VolumeRemoval): boolean {
    const name = folder.replace(/.*\//, "");
    if (fate === "delete" && !kept.includes(name)) this.folders.delete(name);
    return true;
  }
}
