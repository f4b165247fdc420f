import type { HostSettings } from "../../../lib/app/settings/context-objects";
import type { Lab } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { SimulatedProject } from "../../../simulation/project/simulated-project";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { changeContext } from "../edit-project";
import type { RunOptions } from "../harness";
import { bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { type Footprints, footprints } from "../hosts/footprint";
import { LabCluster } from "../lab-cluster";
import { startAuthority } from "../routes/authority";
import { NAMES } from "../routes/declared";
import { request } from "../routes/request";
import { sockShop } from "../sock-shop-command";
import { HttpProxy } from "./http-proxy";
import { allowSudo, giveLogin, type OwnLogin } from "./logins";
import { declareSmallApp, publishNotesImage } from "./small-app";

/** A host with its login, and the address that it has now. */
export interface OfficeHost extends PlainHost {
  readonly login: OwnLogin;
  address: string;
}

/** A master and an agent that only a jump host reaches, and that reach the web only through a proxy. */
export class Office {
  public static async open(place: LabPlace, { print }: RunOptions): Promise<Office> {
    const { lab, directory } = place;
    // The last one is in another network.
    const plain = await bootHosts(lab, { masters: 1, agents: 2 });
    const [master, agent, jump] = (await Promise.all(
      plain.map(async (host, index) => {
        const login = await giveLogin(host.machine, directory, `user${index + 1}`, 2201 + index);
        return { ...host, login, address: host.host };
      }),
    )) as [OfficeHost, OfficeHost, OfficeHost];
    const proxy = await HttpProxy.start(lab, directory, print);
    for (const { machine, login, address } of [master, agent]) {
      await allowSudo(machine, login);
      await proxy.configure(machine);
      await proxy.closeWebTo(address);
    }
    lab.forwardSsh(
      new Map([[`${jump.address}:${jump.login.port}`, { address: jump.address, port: jump.login.port }]]),
    );
    const ca = await startAuthority(lab, [master.machine], { directory, print });
    lab.addName(NAMES.notes, agent.address);
    await publishNotesImage(place);
    const project = await place.startProject({ context: { monitoring: false } });
    declareSmallApp(project.project);
    return new Office(project, proxy, master, agent, jump, ca, await footprints([master, agent]));
  }

  public readonly cluster: LabCluster;
  /** `hosts` in cdktf.json. */
  public hosts: HostSettings;

  private constructor(
    public readonly project: SimulatedProject<Lab>,
    public readonly proxy: HttpProxy,
    public readonly master: OfficeHost,
    public readonly agent: OfficeHost,
    jump: OfficeHost,
    private readonly ca: string,
    /** Master and agent before the deploy. */
    public readonly plain: Footprints,
  ) {
    const lab = project.account;
    this.cluster = new LabCluster({
      ...lab,
      machines: () => lab.machines().filter(({ id }) => id !== jump.machine.id),
    });
    this.hosts = {
      user: "nobody",
      bastion: { host: jump.address, ...jump.login },
      masters: [{ name: "office-master", host: master.address, ...master.login }],
      agents: [{ host: agent.address, ...agent.login }],
    };
  }

  /** Changes keys of `hosts` in cdktf.json. */
  public declare(changed: Partial<HostSettings> = {}): void {
    this.hosts = { ...this.hosts, ...changed };
    changeContext(this.project, { hosts: this.hosts });
  }

  /** Runs `cdktf` for both stacks, and returns its output. */
  public cdktf(command: "deploy" | "destroy"): Promise<string> {
    return cdktf(this.project, [command, ...BOTH_STACKS]);
  }

  /** @throws Error unless the command `sock-shop` succeeds and prints this */
  public async expectOutput(args: readonly string[], text: RegExp): Promise<void> {
    const output = await sockShop(this.project, args);
    if (!text.test(output))
      throw new Error(`sock-shop ${args.join(" ")} must print ${String(text)}, got:\n${output}`);
  }

  /** The page of the task with the volume, over HTTPS. */
  public async notes(): Promise<string> {
    const connect = () => this.project.account.network.connect(this.agent.address, 443);
    const { status, body } = await request(`https://${NAMES.notes}/`, { connect, ca: this.ca });
    if (status !== 200) throw new Error(`the route must answer with 200, got ${status}`);
    return body;
  }
}
