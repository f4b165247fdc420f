import type { TrafficRule } from "../../../lib/contracts/traffic-rules";
import { ALIASES_FOLDER } from "../names/paths";
import { type ForwardedPort, portRules, staleFlows, TABLE, withLocalTargets } from "./port-rules";
import { outputOf, type Router } from "./router";

/** Seconds between two checks that no reload of the host's firewall has removed the rules of published ports. */
const CHECK_SEC = 10;

/** Installs the kernel rules that forward the published ports to their replicas. */
export class PublishedPorts {
  /** The ports that the kernel has, with their rules. */
  private loaded?: string;
  private isCheckDue = false;
  private cancelCheck?: () => void;

  constructor(
    private readonly router: Router,
    private readonly wake: () => void,
  ) {}

  /** @param traffic the blocks and the maintenance that hold now */
  public async forward(ports: readonly ForwardedPort[], traffic: readonly TrafficRule[]): Promise<void> {
    const { files, paths, clock, masters } = this.router;
    if (ports.length === 0 && !files.exists(paths.ports)) return;
    const reached = ports.some((one) => one.keepClientAddress)
      ? withLocalTargets(ports, this.localAddresses())
      : ports;
    const [listed, rules] = [JSON.stringify(ports), portRules(reached, masters, traffic)];
    const text = listed + rules;
    if (text === this.loaded && !this.isCheckDue) return;
    if (text !== this.loaded || !(await this.hasRules())) {
      this.loaded = undefined;
      // Node makes standard input a socket, which nft may refuse to read.
      files.write(`${paths.ports}.nft`, rules);
      await outputOf(this.router, `nft --file ${paths.ports}.nft`);
      files.write(paths.ports, `${listed}\n`);
      await this.forgetFlows(reached);
      this.loaded = text;
    }
    this.isCheckDue = false;
    this.cancelCheck?.();
    if (ports.length === 0) return;
    this.cancelCheck = clock.after(CHECK_SEC, () => {
      this.isCheckDue = true;
      this.wake();
    });
  }

  /** A container is listed there before its task starts. */
  private localAddresses(): string[] {
    const { files, root } = this.router;
    const folder = `${root}${ALIASES_FOLDER}/tasks`;
    return files.list(folder).flatMap((id) => files.read(`${folder}/${id}`)?.split(/\s/)[1] ?? []);
  }

  private async hasRules(): Promise<boolean> {
    return (await this.router.processes.run("nft", ["list", "chain", "ip", TABLE, "leaving"])).code === 0;
  }

  /**
   * The kernel sends a flow to the same place for as long as its packets come. So it must forget those whose replica no longer serves:
   * all of UDP, and those of TCP that are not open yet.
   */
  private async forgetFlows(ports: readonly ForwardedPort[]): Promise<void> {
    const { router } = this;
    const addresses = await outputOf(router, "ip -oneline -4 address");
    for (const protocol of new Set(ports.map((one) => one.protocol))) {
      const flows = await outputOf(
        router,
        `conntrack --dump --proto ${protocol}${protocol === "tcp" ? " --state SYN_SENT" : ""}`,
      );
      // It fails for flows that have ended meanwhile.
      for (const options of staleFlows(ports, flows, addresses))
        await router.processes.run("conntrack", ["--delete", ...options]);
    }
  }
}
