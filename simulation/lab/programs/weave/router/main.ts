import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { API, apiServer } from "./api";
import { Firewall } from "./firewall";
import { routerFlags } from "./flags";
import { Ipam } from "./ipam";
import { Mesh } from "./mesh";
import { checkBridges, hasSwitch, Overlay, peerName } from "./overlay";

/** Time between two heartbeats, in milliseconds, as in the real router. */
const HEARTBEAT_MS = 10_000;

/** Folder in which Mesos looks for CNI plugins, and the folder for the plugins that `weave-net` calls. */
const PLUGINS = "/opt/cni/bin";
/** Among the data, so that they go with the node. */
const OWN_PLUGINS = "/var/lib/weave/plugins";

/** Simulates Weave's router. It runs on the machine itself, started from its unpacked image, or in earlier releases by the container `weave`. */
function main(): void {
  const flags = routerFlags(process.argv.slice(2));
  const { range, subnetText, init, peers, connLimit, mtu, database, name = peerName() } = flags;
  const { WEAVE_PASSWORD: password = "" } = process.env;
  const docker = checkBridges(flags.noFastdp, flags.dockerBridge);
  const overlay = new Overlay(name, mtu, !flags.noFastdp && hasSwitch());
  const firewall = new Firewall({ subnet: subnetText, isEncrypted: password !== "", docker });
  installPlugin();
  fs.mkdirSync(path.dirname(database), { recursive: true });
  const nick = os.hostname();
  const mesh = new Mesh({ name, nick, password, elects: init.kind === "consensus", connLimit });
  mesh.on("linked", (address) => overlay.link(address));
  mesh.on("unlinked", (address) => overlay.unlink(address));
  mesh.on("linked", (address, own) => firewall.link(own, address));
  mesh.on("unlinked", (address) => firewall.unlink(address));
  const ipam = new Ipam(name, range, init, mesh, database);
  for (const peer of peers) mesh.connect(peer);
  setInterval(() => overlay.beat(), HEARTBEAT_MS);
  const view = { name, nick, encrypted: password !== "", mesh, ipam, subnet: subnetText };
  apiServer(view, overlay).listen(API.port, API.host, () =>
    console.log(`INFO: Listening for HTTP control messages on ${API.host}:${API.port}`),
  );
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.on(signal, () => process.exit(0));
}

/** Installs the plugins, as the real router does, so that the agent finds them from the first launch on. */
function installPlugin(): void {
  for (const [directory, names] of [
    [PLUGINS, ["weave-net"]],
    [OWN_PLUGINS, ["bridge", "static"]],
  ] as const) {
    fs.mkdirSync(directory, { recursive: true });
    for (const name of names) {
      const target = path.join(directory, name);
      fs.copyFileSync(path.join(__dirname, name), `${target}.new`);
      fs.chmodSync(`${target}.new`, 0o755);
      fs.renameSync(`${target}.new`, target);
    }
  }
}

try {
  main();
} catch (error) {
  console.error(`FATA: ${(error as Error).message}`);
  process.exit(1);
}
