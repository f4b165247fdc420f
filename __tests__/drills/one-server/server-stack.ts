import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab, LabMachine } from "../../../simulation/lab";
import { cacheDirectory } from "../../../simulation/lab/cache";
import { bootPlainMachine } from "../../../simulation/lab/plain-machine";
import { debianFiles } from "../../../simulation/lab/programs/package/debian-files";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { Browser } from "../applications/browser";
import type { BuiltImages } from "../applications/images/build-images";
import { Site } from "../applications/site";
import { WORDPRESS } from "../applications/sites/wordpress";
import { changeContext, useProgram } from "../edit-project";
import type { PlainHost } from "../hosts/boot-hosts";
import { changedSince, footprints, takeAddresses } from "../hosts/footprint";
import { LabCluster, mustSucceed, runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { startAuthority, TRUST, TRUSTED } from "../routes/authority";
import { request } from "../routes/request";
import { type Declared, HELLO_URL } from "./declared";

/** Life of certificates, in seconds: none is renewed in a run. */
const CERTIFICATE_SEC = 90 * 86_400;

/** `LabCluster` finds these in the name of a machine. */
type Roles = "agent" | "master-agent";

/** The stack of `main.ts` in a lab. It begins with one host that is master and agent. */
export class ServerStack {
  /** Boots a plain host and an authority for certificates, and copies the blog. Nothing is deployed yet. */
  public static async start(
    { lab, directory, startProject }: LabPlace,
    { builderEnv }: BuiltImages,
    print: (line: string) => void,
  ): Promise<ServerStack> {
    const folder = path.join(directory, "applications");
    const server = await bootHost(lab, 1, "master-agent");
    const ca = await startAuthority(lab, [server.machine], { directory, print }, CERTIFICATE_SEC);
    lab.addName(new URL(WORDPRESS.url).hostname, server.host);
    const browser = new Browser(WORDPRESS.url, (port) => server.machine.connect(port), ca);
    const blog = new Site(WORDPRESS, path.join(folder, "blog"), browser);
    blog.copyProject(builderEnv);
    fs.mkdirSync(path.join(blog.folder, "dumps"));
    await writeImageFolder(path.join(folder, "busybox"));
    const project = await startProject({ folderImages: { build: true, print, env: builderEnv } });
    useProgram(project, "one-server");
    const declared = { masters: [server.host], agents: [server.host], folder };
    const stack = new ServerStack(project, server, blog, declared, print, ca);
    await stack.remember(server);
    return stack;
  }

  public readonly cluster: LabCluster;
  /** All hosts that have booted. */
  public readonly hosts: PlainHost[] = [];
  private readonly before = new Map<string, ReadonlySet<string>>();

  /** @param server the first host */
  private constructor(
    public readonly project: SimulatedProject<Lab>,
    public readonly server: PlainHost,
    public readonly blog: Site,
    public declared: Declared,
    public readonly print: (line: string) => void,
    private readonly ca: string,
  ) {
    this.cluster = new LabCluster(project.account);
  }

  /** Boots another plain host, which the next deploy must declare with these roles. */
  public async addHost(roles: Roles): Promise<PlainHost> {
    const host = await bootHost(this.project.account, this.hosts.length + 1, roles);
    await runScript(host.machine, TRUST, await mustSucceed(this.server.machine, "cat", TRUSTED));
    await this.remember(host);
    return host;
  }

  /**
   * Runs `cdktf-mesos`, and prints and returns its output.
   *
   * @throws Error if it has another exit code
   */
  public async run(args: readonly string[], wantedCode = 0): Promise<string> {
    const { code, output } = await this.project.cdktfMesos(args, {
      env: {
        CDKTF_MESOS_IMAGE_LOOKUP: "off",
        RESTIC_REPOSITORY: path.join(this.declared.folder, "backups"),
        RESTIC_PASSWORD: "of-the-drill",
      },
      onLine: (line) => this.print(`        ${line}`),
    });
    if (code === wantedCode) return output;
    throw new Error(`${args.join(" ")} must exit with ${wantedCode}, got ${code}: ${output.slice(-3000)}`);
  }

  /** Changes the program, without a deploy. */
  public declare(changes: Partial<Declared>): void {
    this.declared = { ...this.declared, ...changes };
    changeContext(this.project, { labOneServer: this.declared });
  }

  /** Changes the program, and deploys it. */
  public async deploy(changes: Partial<Declared> = {}): Promise<string> {
    this.declare(changes);
    const output = await this.run(["deploy", "--auto-approve"]);
    await takeAddresses(this.hosts.filter(({ host }) => this.declared.agents.includes(host)));
    await this.cluster.remember();
    return output;
  }

  /** @throws Error unless all nodes and services are healthy, and the blog has all its posts and takes another */
  public async check(): Promise<void> {
    await this.cluster.untilHealthy();
    await this.blog.use();
    await within(60, HELLO_URL, async () => {
      const { body } = await request(HELLO_URL, { connect: () => this.server.machine.connect(80) });
      requireText("the answer", body, "hello");
    });
  }

  /** Serial number of the blog's certificate at a machine's router. */
  public async certificateAt(machine: LabMachine): Promise<string> {
    const options = { connect: () => machine.connect(443), ca: this.ca };
    return String((await within(60, "the certificate", () => request(WORDPRESS.url, options))).serial);
  }

  /** @throws Error unless the hosts are as they were, apart from the data of volumes */
  public async destroy(): Promise<void> {
    await this.run(["destroy", "--auto-approve"]);
    await changedSince(this.hosts, this.before, /\/var\/lib\/cdktf-mesos-volumes/);
  }

  private async remember(host: PlainHost): Promise<void> {
    this.hosts.push(host);
    for (const [address, lines] of await footprints([host])) this.before.set(address, lines);
  }
}

/** Boots a plain host. A master has 2 GiB. */
export async function bootHost(lab: Lab, number: number, roles: Roles): Promise<PlainHost> {
  const host = `192.168.1.${10 + number}`;
  const machine = await bootPlainMachine(lab, {
    number,
    address: host,
    cidr: "192.168.1.0/24",
    memoryMiB: roles === "agent" ? undefined : 2048,
    name: `home${number}-${roles}-${number}`,
    dnsName: `server-${number}.home.arpa`,
  });
  // sudo notes in a file that somebody has used it
  await machine.run(["su", "--login", "admin", "--command", "sudo true"]);
  return { role: roles === "agent" ? roles : "master", host, machine };
}

/** Writes the folder of an image with busybox, and a page in `/site`. */
export async function writeImageFolder(folder: string): Promise<void> {
  const busybox = await debianFiles("busybox-static", path.join(cacheDirectory(process.env), "files"));
  fs.cpSync(path.join(busybox, "bin/busybox"), path.join(folder, "busybox"));
  fs.writeFileSync(path.join(folder, "index.html"), "hello");
  fs.writeFileSync(
    path.join(folder, "Dockerfile"),
    "FROM scratch\nCOPY busybox /bin/\nCOPY index.html /site/\n",
  );
}
