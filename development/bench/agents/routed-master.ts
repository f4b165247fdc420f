import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { deriveKeys } from "../../../machines/runtime/router/keys";
import { formatCertificates } from "../../../machines/runtime/router/certificates";
import { pathsOf } from "../../../machines/runtime/model/paths";
import type { Policy } from "../../../machines/launcher/protection/policies";
import { share } from "../../../machines/launcher/routes/router";
import { nodeDisk } from "../../../machines/runtime/system/node-disk";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { AmendingMaster } from "../isolation/amending-master";
import { GENERATION, type Labels, PORT } from "../large-cluster";
import { SCRIPTS } from "../launcher/launchers";
import type { MachineFolder } from "../machine-folder";

export const MACHINES = join(__dirname, "../../../machines");
export const ROUTER = "opt/cdktf-mesos/router";
const SECRET = "bench";
const PATHS = /\/(?:opt|etc|run|var\/lib)\/(?:cdktf-mesos|mesos-route)/g;

const hostOf = (name: string): string => `${name}.example.com`;

/** @param labels those of the service's tasks in Mesos */
function specOf(name: string, { names }: Labels, path?: string): TaskSpec {
  const [application, ...aliases] = names?.split(" ") ?? [];
  return {
    name,
    image: `example/${name}:1.0.0`,
    cpus: 0.2,
    memoryMiB: 256,
    killGraceSec: 3,
    ports: [PORT],
    application,
    aliases,
    served: { drainSec: 5, http: [PORT], tcp: [], udp: [] },
    healthCheck: { kind: "http", port: PORT, path: "/health", intervalSec: 5, timeoutSec: 5, graceSec: 60 },
    updateStrategy: "START_FIRST",
    replicas: 1,
    routing: JSON.parse(routesOf(name, path)) as TaskSpec["routing"],
  };
}

function routesOf(name: string, path = ""): string {
  const route = { host: hostOf(name), path, port: PORT, certificate: "automatic", isPublic: true };
  return JSON.stringify({ copies: 1, routes: [route] });
}

export function installRouter(machine: MachineFolder): void {
  cpSync(`${MACHINES}/scripts/router`, machine.path(ROUTER), { recursive: true });
  machine.write("etc/cdktf-mesos/router/secret", `${SECRET}\n`);
  machine.write("etc/cdktf-mesos/router/settings.json", '{"behindHttps":false}');
}

/** A master whose services each have a route with a certificate, an alias, three enforced links and a fixed address. */
export class RoutedMaster extends AmendingMaster {
  readonly host = { files: nodeDisk, paths: pathsOf(this.root, this.folder) };

  launch(names: readonly string[]): void {
    installRouter(this);
    this.write(
      `${ROUTER}/lib/router.sh`,
      this.read(`${ROUTER}/lib/router.sh`).replace(PATHS, `${this.folder}$&`),
    );
    // The real one would install lego on this computer.
    this.write(`${ROUTER}/bin/accept-routes`, '#!/bin/sh\necho "$1 $(cat "$2")"\n');
    for (const name of names) this.write(`${SCRIPTS}/tasks/${name}.routes`, `${name} ${routesOf(name)}\n`);
    this.write(`${SCRIPTS}/applications/group0`, "app0\n");
    const policyOf = (number: number): Policy => ({
      mode: "enforce",
      links: [1, 7, 100].map((increment) => ({
        to: `app${(number + increment) % names.length}`,
        protocol: "tcp",
        port: PORT,
      })),
    });
    this.preset(new Map(names.map((name, number) => [name, policyOf(number)])), { address: { graceSec: 3 } });
    this.shareCertificates(names);
    this.install()();
  }

  /** Deploys the second version of a service. If it has that already, only the path of its route changes. */
  async deploy(name: string, labels: Labels, path?: string): Promise<void> {
    const upload = JSON.stringify({ spec: specOf(name, labels, path) });
    const generation = Number(GENERATION) + 1;
    await this.command(
      "api",
      "install-service",
      `name=${name}`,
      `generation=${generation}`,
      `upload=${upload}`,
    );
  }

  /** All names get the same certificate, which HAProxy loads once for each of them. */
  private shareCertificates(names: readonly string[]): void {
    const { privateKey, keyId } = deriveKeys(SECRET, {});
    this.write("key", privateKey);
    const pem = execFileSync("openssl", [
      "req",
      "-x509",
      "-config",
      "/dev/null",
      "-key",
      this.path("key"),
      "-subj",
      "/CN=any",
    ]);
    const end = Math.floor(Date.now() / 1000) + 86_400;
    const all = names.map((name) => ({
      name: hostOf(name),
      keyId,
      renewAt: end,
      end,
      chain: pem.toString("base64"),
    }));
    this.write("var/lib/cdktf-mesos/router/certificates", formatCertificates(all));
    share(this.host, SECRET, "certificates", formatCertificates(all).trimEnd());
  }
}
