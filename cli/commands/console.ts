import { Command } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { PRIVATE_ADDRESS } from "../../client/cluster/nodes";
import { onMaster } from "../../client/cluster/ssh/run";
import { sshArgs } from "../../client/cluster/ssh/ssh-args";
import { sshUntilInterrupted } from "../../client/cluster/ssh/ssh-until-interrupted";
import { startTlsProxy } from "../../client/cluster/tls-proxy";
import { CLUSTER_HELP } from "../command-line/help";
import { portNumber } from "../command-line/parsers";
import { print } from "../../client/terminal/print";

/** File on a master with curl's settings for Mesos, including the login. */
const LOGIN = "/etc/cdktf-mesos/secrets/curl";

/** Shell command that prints a master's key and certificates, if it has TLS from us. */
const PEM = "{ sudo cat /etc/cdktf-mesos/secrets/tls.pem 2>/dev/null || true; }";

/** Shell command that prints the URL of a master's web UI, and the login for it. */
const PAGES = `echo "$(sudo grep -q https ${LOGIN} && echo https || echo http)://$(${PRIVATE_ADDRESS}):5050" && sudo cat ${LOGIN}`;

const HELP = `
Set the proxy in your browser, and let the browser resolve names through it. If
Mesos uses TLS, the proxy encrypts the connection, so the URL begins with http.
${CLUSTER_HELP}`;

export const command: Command = new Command("console")
  .description("Print the URL and the login of the Mesos web UI, and run a SOCKS proxy for your browser.")
  .option("--port <number>", "local port of the proxy", portNumber, 1080)
  .addHelpText("after", HELP)
  .action(async (options: { port: number }) => openConsole(await cluster(), options.port));

/** Prints the URL of the Mesos web UI, and runs a SOCKS proxy through a master until Ctrl-C. */
async function openConsole(cluster: DeployedCluster, port: number): Promise<void> {
  const { host, stdout } = onMaster(cluster, `${PAGES} && ${PEM}`);
  const [pages = "", ...pem] = stdout.split(/^(?=-----BEGIN )/m);
  using proxy = pem.length === 0 ? undefined : await startTlsProxy(port, pem.join(""));
  print(`${proxy ? withoutTls(pages) : pages.trimEnd()}\nSOCKS proxy: localhost:${port}, until Ctrl-C`);
  const options = ["-N", "-D", proxy?.upstream ?? `localhost:${port}`, "-o", "ExitOnForwardFailure=yes"];
  process.exitCode = await sshUntilInterrupted([...options, ...sshArgs(cluster, host, "own")]);
}

/** The URL and the login for a client of the proxy, which adds TLS. */
function withoutTls(pages: string): string {
  const [url = "", ...settings] = pages.split("\n");
  return [url.replace(/^https/, "http"), ...settings.filter((line) => line.startsWith("user"))].join("\n");
}
