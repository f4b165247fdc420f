import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab, LabMachine } from "../../../simulation/lab";
import { installPackages } from "../../../simulation/lab/host";
import { RESOLVER } from "../../../simulation/lab/cloud-init-seed";
import { WEB_ADDRESS } from "../../../simulation/lab/vpc-services";
import { within } from "../../../simulation/lab/within";
import { isOnPath } from "../../../client/terminal/find-program";
import { runScript } from "../lab-cluster";

/** The router of the hosts' network, which is the lab itself. */
const [ADDRESS, PORT] = ["192.168.1.1", 3128];

/** The proxy asks the lab's resolver, in mounts of its own. */
const START = 'mount --bind "$1" /etc/resolv.conf && exec tinyproxy -d -c "$2"';

/** A tinyproxy with a password in the lab's network. It ends with the lab. */
export class HttpProxy {
  /** @param directory folder of the lab */
  public static async start(lab: Lab, directory: string, print: (line: string) => void): Promise<HttpProxy> {
    installPackages(isOnPath("tinyproxy") ? [] : ["tinyproxy-bin"], print);
    const proxy = new HttpProxy(lab, path.join(directory, "proxy.log"));
    const [resolver, settings] = [path.join(directory, "proxy.resolver"), path.join(directory, "proxy.conf")];
    fs.writeFileSync(resolver, `nameserver ${RESOLVER}\n`);
    const lines = [`Listen ${ADDRESS}`, `Port ${PORT}`, `BasicAuth lab ${proxy.password}`, "Timeout 600"];
    fs.writeFileSync(settings, [...lines, `LogFile "${proxy.log}"`, "LogLevel Connect", ""].join("\n"));
    lab.network.start(["unshare", "--mount", "bash", "-c", START, "bash", resolver, settings], {
      stdio: "ignore",
    });
    await within(60, "tinyproxy", async () => (await lab.network.connect(ADDRESS, PORT)).destroy());
    return proxy;
  }

  public readonly password = randomBytes(12).toString("hex");

  private constructor(
    private readonly lab: Lab,
    private readonly log: string,
  ) {}

  /** Names the proxy in `/etc/environment` of a machine, without `no_proxy`. */
  public async configure(machine: LabMachine): Promise<void> {
    const script = `printf 'http_proxy="%s"\\nhttps_proxy="%s"\\n' "$1" "$1" >>/etc/environment`;
    await runScript(machine, script, `http://lab:${this.password}@${ADDRESS}:${PORT}`);
  }

  /** Drops the packets that an address sends to the lab's web server without the proxy. */
  public closeWebTo(address: string): Promise<void> {
    return this.lab.network.isolate(address, WEB_ADDRESS, true);
  }

  /** The hosts that were requested through the proxy, sorted. */
  public destinations(): string[] {
    const requests = fs
      .readFileSync(this.log, "utf8")
      .matchAll(/Request \(.*?\): \w+ (?:http:\/\/)?([^\s:/]+)/g);
    return [...new Set([...requests].map(([, host]) => host as string))].sort();
  }
}
